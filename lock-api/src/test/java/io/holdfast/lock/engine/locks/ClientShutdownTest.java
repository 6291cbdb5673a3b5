package io.holdfast.lock.engine.locks;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.StopFixture;
import io.holdfast.lock.engine.lease.NamedLocks;
import io.holdfast.lock.engine.runtime.EngineSettings;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.testkit.LeaderWork;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** The cases of a shutdown and of a close that do not depend on the backend. */
class ClientShutdownTest extends StopFixture {

  /** Returns when the shutdown is waiting for holders. */
  private Future<?> beginShutdown() {
    return beginShutdown(client);
  }

  private static Future<?> beginShutdown(LockClient client) {
    FutureTask<?> shutdown = new FutureTask<>(() -> client.shutdown(HOUR), null);
    Thread thread = new Thread(shutdown);
    thread.start();
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return shutdown;
  }

  private Lease acquireWithoutThread() {
    return client.lock(name).acquireAsync().toCompletableFuture().join();
  }

  @Test
  void shutdown_byAHolder_warnsAndLeavesItsLockToExpire() throws Exception {
    try (Lease own = client.lock(name).acquire()) {
      client.shutdown(HOUR);
      assertThat(own.isHeld()).isFalse();
    }

    assertThat(other.lock(name).tryAcquire()).isEmpty();
    assertThat(warnings).anyMatch(each -> each.contains("They are not released"));
  }

  @Test
  void shutdown_refusesAsynchronousCallers_althoughOneHoldsALease() {
    Lease held = acquireWithoutThread();
    CompletionStage<Lease> waiter = client.lock(name).acquireAsync();
    Future<?> shutdown = beginShutdown();

    for (CompletionStage<Lease> call : List.of(waiter, client.lock("free").acquireAsync())) {
      assertThatThrownBy(() -> call.toCompletableFuture().get(1, MINUTES))
          .hasCauseInstanceOf(LockUnavailableException.class);
    }
    held.close();
    assertThat(shutdown).succeedsWithin(PATIENCE);
  }

  @Test
  void shutdown_thatHasClosedTheClient_refusesEachKindOfCallAlike() {
    DistributedLock single = client.lock(name);
    DistributedLock multi = client.multiLock(List.of("a", "b"));

    client.shutdown(HOUR);

    for (DistributedLock lock : List.of(single, multi)) {
      assertThatThrownBy(lock::acquire).isInstanceOf(LockUnavailableException.class);
      assertThatThrownBy(lock::tryAcquire).isInstanceOf(LockUnavailableException.class);
      assertThatThrownBy(() -> lock.tryReserve("booking", HOUR))
          .isInstanceOf(LockUnavailableException.class);
      assertThatThrownBy(() -> lock.tryResume("booking"))
          .isInstanceOf(LockUnavailableException.class);
    }
  }

  @Test
  void shutdown_admitsAThreadUntilItReleasesItsLastLease() throws Exception {
    Lease ofAnother = acquireWithoutThread();
    Lease first = client.semaphore("first", 2).permit().acquire();
    Future<?> shutdown = beginShutdown();

    Lease second = client.multiLock(List.of("a", "b")).acquire();
    first.close();
    client.readWriteLock("third").readLock().acquire().close();
    second.close();

    assertThatThrownBy(client.reentrantLock("fourth")::lock)
        .isInstanceOf(LockUnavailableException.class);
    ofAnother.close();
    assertThat(shutdown).succeedsWithin(PATIENCE);
  }

  @Test
  void shutdown_awaitsALeaseThatBeginsDuringItsWait() throws Exception {
    Lease first = client.lock("first").acquire();
    Future<?> shutdown = beginShutdown();

    try (Lease later = client.lock(name).acquire()) {
      first.close();

      await().during(Duration.ofMillis(200)).until(later::isHeld);
    }
    assertThat(shutdown).succeedsWithin(PATIENCE);
  }

  @Test
  void caller_thatIsAdmittedJustBeforeTheShutdown_doesNotWait() {
    Lease held = acquireWithoutThread();
    NamedLocks locks = LockFactory.of(client).orElseThrow().named;
    locks.mayAcquire = threadId -> !beginShutdown().isDone();

    assertThatThrownBy(() -> client.lock(name).tryAcquire(PATIENCE))
        .isInstanceOf(LockUnavailableException.class);
    held.close();
  }

  @Test
  void shutdown_keepsAHolderWaitingForItsNextLock() throws Exception {
    Lease busy = other.lock(name).acquire();
    Future<Boolean> call =
        threads.submit(() ->
            client
                .lock("outer")
                .callWithLease(outer -> client.lock(name).callWithLease(Lease::isHeld)));
    await().until(() -> store.waiting() == 1);
    Future<?> shutdown = beginShutdown();

    busy.close();

    assertThat(call.get()).isTrue();
    assertThat(shutdown).succeedsWithin(PATIENCE);
  }

  @Test
  void shutdown_freesThePartsOfAWaitingMultiLock() throws Exception {
    try (Lease busy = other.lock("b").acquire()) {
      Future<Lease> call = threads.submit(client.multiLock(List.of("a", busy.lockName()))::acquire);
      await().until(() -> store.waiting() == 1);

      client.shutdown(HOUR);

      assertThatThrownBy(call::get).hasCauseInstanceOf(LockUnavailableException.class);
      other.lock("a").tryAcquire().orElseThrow().close();
    }
  }

  @Test
  void secondShutdown_withAShorterTimeout_endsBoth() {
    EngineFixture withoutTimers = new EngineFixture();
    Lease held = withoutTimers.acquire();
    Future<?> first = beginShutdown(withoutTimers.client);

    withoutTimers.client.shutdown(Duration.ZERO);

    assertThat(first).succeedsWithin(PATIENCE);
    assertThat(held.state()).isEqualTo(LeaseState.LOST);
  }

  @Test
  void shutdown_leavesTheTermOfACampaignToExpire() {
    Candidacy leader = client.election(name).campaign(term -> {});
    await().until(() -> leader.term().isPresent());

    client.shutdown(HOUR);

    assertThat(leader.term()).isEmpty();
    assertThat(other.election(name).leader()).isPresent();
  }

  @Test
  void shutdown_ofWaitingCandidates_logsNoWarning() throws Exception {
    Candidacy leader = other.election(name).campaign(term -> {});
    await().until(() -> leader.term().isPresent());
    client.election(name).campaign(term -> {});
    client.election(name).lead(term -> {});
    await().until(() -> client.admin().localWaiters().get(0).count() == 2);
    Lease held = client.lock("held").acquire();

    Future<?> shutdown = beginShutdown();
    held.close();
    shutdown.get();

    assertThat(warnings).isEmpty();
  }

  @Test
  void close_withLeasesOfOtherThreads_leavesThemToExpireAndWarnsOnce() throws Exception {
    List<Lease> leases =
        List.of(acquireWithoutThread(), threads.submit(client.lock(name + 2)::acquire).get());

    client.close();
    client.close();

    assertThat(leases).extracting(Lease::state).containsOnly(LeaseState.LOST);
    assertThat(leases)
        .allSatisfy(lease -> assertThat(other.lock(lease.lockName()).tryAcquire()).isEmpty());
    assertThat(warnings).filteredOn(each -> each.contains("Call shutdown(timeout)")).hasSize(1);
  }

  @Test
  void close_withItsCallersLeaseAndALeaderThatReturns_releasesWithoutAWarning() throws Exception {
    Lease own = client.lock(name).acquire();
    Candidacy leader = client.election(name + 2).lead(LeaderWork.prompt());
    await().until(() -> leader.term().isPresent());

    client.close();

    assertThat(own.state()).isEqualTo(LeaseState.RELEASED);
    assertThat(warnings).noneMatch(each -> each.contains("Call shutdown(timeout)"));
  }

  @Test
  void subclassWhoseCloseShutsDown_closes() {
    VirtualRuntime runtime = new VirtualRuntime();
    MemoryBackend backend = new MemoryBackend(new MemoryBackend.Store(runtime));
    LockClient graceful =
        new DefaultLockClient(
            backend, runtime, EngineSettings.of(LockOptions.defaults(), LockEvents.NONE)) {
          @Override
          public void close() {
            shutdown(Duration.ZERO);
          }
        };

    graceful.close();

    assertThatThrownBy(graceful.lock(name)::acquire).isInstanceOf(LockUnavailableException.class);
  }
}
