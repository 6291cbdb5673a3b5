package io.holdfast.lock.engine.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock.LeaseAction;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.StopFixture;
import io.holdfast.lock.engine.locks.ClientShutdown;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockEvents.Holding;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.testkit.LeaderWork;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The cases of {@code lead} that do not depend on the backend. */
class LeadershipTest extends StopFixture {

  /** Enough for a candidate that wrongly campaigns to be elected. */
  private static final Duration A_WHILE = Duration.ofMillis(300);

  private final LeaderWork slow = new LeaderWork();
  private final LeaderWork next = LeaderWork.prompt();

  @AfterEach
  void finish() {
    slow.finish();
  }

  @Test
  void work_isInterruptedOnceInATerm() {
    Candidacy leader = client.election(name).lead(slow);
    slow.awaitTerm(1).release();
    slow.awaitInterrupt();

    leader.resign();

    await().during(A_WHILE).until(() -> slow.interrupts.get() == 1);
  }

  @Test
  void secondCandidateOfAClient_waitsForWorkWhoseTermHasEnded() {
    Candidacy leader = client.election(name).lead(slow);
    slow.awaitTerm(1).release();
    leader.resign();

    client.election(name).lead(next);

    await().during(A_WHILE).until(next.terms::isEmpty);
    slow.finish();
    next.awaitTerm(1);
  }

  @Test
  void maxHoldOfTheElection_doesNotEndATerm() {
    client.election(name, LockOptions.builder().maxHold(Duration.ofMillis(50)).build()).lead(next);

    await().during(A_WHILE).until(next.awaitTerm(1)::isHeld);
  }

  @Test
  void workThatReturnsInterrupted_runsAgainAfterASecond() throws Exception {
    BlockingQueue<Long> starts = new LinkedBlockingQueue<>();
    client
        .election(name)
        .lead(term -> {
          starts.add(System.nanoTime());
          Thread.currentThread().interrupt();
        });

    long first = starts.take();

    assertThat(Duration.ofNanos(starts.take() - first))
        .isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    assertThat(warnings).isEmpty();
  }

  @Test
  void resign_whileAnotherLeads_leavesTheQueue() {
    other.election(name).lead(next);
    next.awaitTerm(1);
    Candidacy waiting = client.election(name).lead(slow);
    await().until(() -> store.waiting() == 1);

    waiting.resign();

    await().until(() -> store.waiting() == 0);
    assertThat(slow.terms).isEmpty();
  }

  @Test
  void resign_justAfterTheGrant_startsNoWork() {
    CompletableFuture<Candidacy> candidate = new CompletableFuture<>();
    LockEvents resignsAtTheGrant =
        new LockEvents() {
          @Override
          public Holding holding(String group, LockKind kind, String lockName, long token) {
            candidate.join().resign();
            return Holding.UNHEARD;
          }
        };
    VirtualRuntime runtime = new VirtualRuntime();
    MemoryBackend immediate = new MemoryBackend(new MemoryBackend.Store(runtime));
    try (LockClient locks =
        DefaultLockClient.create(immediate, LockOptions.defaults(), runtime, resignsAtTheGrant)) {
      candidate.complete(locks.election(name).lead(next));

      await().until(ClientShutdown.of(locks).orElseThrow().leaders().all::isEmpty);
      assertThat(next.terms).isEmpty();
      assertThat(locks.admin().localLeases()).isEmpty();
    }
  }

  @Test
  void stepDown_ofAFollower_keepsItsPlaceInTheQueue() {
    // Its timers never fire, so only its first request can be granted.
    EngineFixture virtual = new EngineFixture();
    virtual.other.election(name).campaign(term -> {});
    try (Candidacy follower = virtual.client.election(name).lead(next)) {
      await().until(() -> virtual.store.waiting() == 1);

      follower.stepDown();

      await().during(A_WHILE).until(() -> virtual.store.waiting() == 1);
      assertThat(virtual.backend.requests()).isOne();
    }
  }

  @Test
  void candidate_afterAFailedAcquisition_campaignsAgain() {
    EngineFixture virtual = new EngineFixture();
    virtual.backend.inject(MemoryBackend.Fault.FAILS_PERMANENTLY);
    Candidacy candidate = virtual.client.election(name).lead(next);
    await().until(() -> !warnings.isEmpty());

    virtual.backend.inject(MemoryBackend.Fault.NONE);

    next.awaitTerm(1);
    candidate.resign();
  }

  @Test
  void workThatKeepsReturningAtOnce_isReportedOnce() {
    AtomicInteger terms = new AtomicInteger();
    // In virtual time, so that a pause of this process does not lengthen a term.
    Candidacy leader =
        new EngineFixture().client.election(name).lead(term -> terms.incrementAndGet());

    try (leader) {
      await().until(() -> terms.get() >= 5);
    }

    assertThat(warnings).singleElement().asString().contains("run without a term");
  }

  @Test
  void workThatSometimesLastsASecond_isNotReported() {
    EngineFixture virtual = new EngineFixture();
    AtomicInteger terms = new AtomicInteger();
    LeaseAction<RuntimeException> work =
        term ->
            virtual.runtime.advance(Duration.ofSeconds(terms.incrementAndGet() % 3 == 0 ? 1 : 0));

    Candidacy leader = virtual.client.election(name).lead(work);
    try (leader) {
      await().until(() -> terms.get() >= 5);
    }

    assertThat(warnings).isEmpty();
  }

  @Test
  void work_hasTheContextClassLoaderOfTheCaller() {
    ClassLoader callers = new ClassLoader(getClass().getClassLoader()) {};

    assertThat(loaderOfWorkStartedWith(callers)).isSameAs(callers);
  }

  @Test
  void work_whoseClassTheCallersLoaderCannotSee_hasTheLoaderOfThatClass() {
    assertThat(loaderOfWorkStartedWith(ClassLoader.getPlatformClassLoader()))
        .isSameAs(getClass().getClassLoader());
  }

  private ClassLoader loaderOfWorkStartedWith(ClassLoader callers) {
    CompletableFuture<ClassLoader> found = new CompletableFuture<>();
    threads.execute(() -> {
      Thread.currentThread().setContextClassLoader(callers);
      client
          .election(name)
          .lead(term -> found.complete(Thread.currentThread().getContextClassLoader()));
    });
    return found.join();
  }

  @Test
  void pause_keepsTheCandidateOutUntilItIsResumed() {
    Leaders leaders = ClientShutdown.of(client).orElseThrow().leaders();
    leaders.pause(List.of()).join();

    client.election(name).lead(next);

    await().during(A_WHILE).until(next.terms::isEmpty);
    leaders.resume();
    next.awaitTerm(1);
  }

  @Test
  void pause_byTheWorkItself_neitherInterruptsNorAwaitsIt() {
    Leaders leaders = ClientShutdown.of(client).orElseThrow().leaders();
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

    client
        .election(name)
        .lead(term -> {
          leaders.pause(ClientShutdown.stoppingThreads()).join();
          interrupted.complete(Thread.interrupted());
        });

    assertThat(interrupted).succeedsWithin(PATIENCE).isEqualTo(false);
  }

  @Test
  void close_endsTheThread() {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    client.election(name).lead(term -> thread.complete(Thread.currentThread()));
    assertThat(thread.join().getName()).isEqualTo("lock-leader-" + name);

    client.close();

    await().until(() -> !thread.join().isAlive());
  }

  @Test
  void lead_onAClosedClient_throws() {
    client.close();

    assertThatThrownBy(() -> client.election(name).lead(next)).hasMessageContaining("closed");
  }

  @Test
  void workThatIgnoresItsInterrupt_isReportedAfterTenSeconds() {
    EngineFixture virtual = new EngineFixture();
    Candidacy leader = virtual.client.election(name).lead(slow);
    slow.awaitTerm(1);
    leader.resign();

    virtual.runtime.advance(Duration.ofMillis(9_900));
    assertThat(warnings).isEmpty();
    virtual.runtime.advance(Duration.ofMillis(200));

    assertThat(warnings).singleElement().asString().contains("is still running");
  }
}
