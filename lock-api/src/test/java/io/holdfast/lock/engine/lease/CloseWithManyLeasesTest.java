package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Closing a client paces its releases, so that they do not use up their timeout on the connection.
 */
@Tag("ci")
class CloseWithManyLeasesTest {

  private static final Duration LEASE_TIME = Duration.ofHours(1);

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final Server server = new Server();
  private final Engine engine = new Engine(server.backend(), runtime, LockEvents.NONE);
  private final NamedLocks locks = new NamedLocks(engine);
  private final List<Lease> leases = new ArrayList<>();

  /**
   * Runs one script after another. A request that waits for longer than the request timeout fails.
   */
  private final class Server {
    private final LockBackend others = new ScriptedBackend();
    private long busyUntil;

    final Set<String> released = new HashSet<>();
    Duration timeOfAScript = Duration.ofMillis(1);
    Duration roundTrip = Duration.ZERO;
    Predicate<String> isOnASilentMaster = name -> false;
    boolean isDisconnected;
    int scripts;

    LockBackend backend() {
      return (LockBackend)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {LockBackend.class},
              (proxy, method, arguments) -> call(method, arguments));
    }

    private Object call(Method method, Object[] arguments) throws ReflectiveOperationException {
      return switch (method.getName()) {
        case "release" -> run(List.of(arguments[0])).get(0);
        case "releaseAll" -> run((List<?>) arguments[0]);
        default -> method.invoke(others, arguments);
      };
    }

    private List<CompletionStage<ReleaseReply>> run(List<?> keys) {
      scripts++;
      CompletionStage<ReleaseReply> reply = nextReply();
      List<CompletionStage<ReleaseReply>> replies = new ArrayList<>();
      for (Object key : keys) {
        String name = ((LeaseKey) key).lockName();
        released.add(name);
        replies.add(isOnASilentMaster.test(name) ? new CompletableFuture<>() : reply);
      }
      return replies;
    }

    private CompletionStage<ReleaseReply> nextReply() {
      if (isDisconnected) {
        return CompletableFuture.failedStage(
            BackendException.transientFailure("no connection", null));
      }
      busyUntil = Math.max(busyUntil, runtime.nanoTime()) + timeOfAScript.toNanos();
      Duration latency = Duration.ofNanos(busyUntil - runtime.nanoTime()).plus(roundTrip);
      CompletableFuture<ReleaseReply> reply = new CompletableFuture<>();
      if (latency.compareTo(others.requestTimeout()) > 0) {
        runtime.schedule(
            others.requestTimeout(),
            () -> reply.completeExceptionally(BackendException.transientFailure("no reply", null)));
      } else {
        runtime.schedule(latency, () -> reply.complete(ReleaseReply.RELEASED));
      }
      return reply;
    }
  }

  private void hold(int count) {
    LockOptions options = LockOptions.builder().leaseTime(LEASE_TIME).build();
    for (int i = 0; i < count; i++) {
      LeaseKey key = new LeaseKey("job:" + i, "token", LEASE_TIME, Duration.ZERO);
      leases.add(
          locks.lease(
              key,
              options,
              Thread.currentThread(),
              new AcquireReply.Granted(1, runtime.nanoTime())));
    }
  }

  private int batchesFor(int count) {
    return count / engine.backend.renewalBatchSize();
  }

  /** The request timeout is 100 ms. */
  @ParameterizedTest
  @ValueSource(ints = {50, 1_000, 9_000})
  void close_onAStarvedMachine_sendsAsManyScriptsAsOnAnIdleMachine(int microsOfAScript) {
    hold(100_000);
    server.timeOfAScript = Duration.ofNanos(1_000L * microsOfAScript);

    locks.close(Thread.currentThread());
    runtime.advance(server.timeOfAScript.multipliedBy(batchesFor(100_000)));

    assertThat(server.scripts).isEqualTo(batchesFor(100_000));
    assertThat(engine.cleanup.awaitPendingReleases()).isTrue();
  }

  /** The server alone needs ten round trips for the scripts. */
  @Test
  void close_onAFarServer_needsFewRoundTrips_andNoFurtherScripts() {
    hold(100_000);
    server.roundTrip = Duration.ofMillis(20);
    server.timeOfAScript = Duration.ofNanos(200_000);

    locks.close(Thread.currentThread());
    runtime.advance(server.roundTrip.multipliedBy(15));

    assertThat(server.scripts).isEqualTo(batchesFor(100_000));
    assertThat(engine.cleanup.awaitPendingReleases()).isTrue();
  }

  @Test
  void close_withOneSilentMasterInACluster_doesNotDelayTheOtherMasters() {
    hold(5_000);
    server.isOnASilentMaster = name -> name.hashCode() % 3 == 0;

    locks.close(Thread.currentThread());
    runtime.advance(server.timeOfAScript.multipliedBy(batchesFor(5_000)));

    assertThat(server.released).hasSameSizeAs(leases);
  }

  /** A paused server runs the releases when it resumes. */
  @Test
  void close_withoutAnyReply_sendsAllReleasesBeforeItGivesUp() {
    hold(5_000);
    server.isOnASilentMaster = name -> true;

    locks.close(Thread.currentThread());
    assertThat(engine.cleanup.awaitPendingReleases()).isFalse();

    assertThat(server.released).hasSameSizeAs(leases);
  }

  @Test
  void close_withoutAConnection_triesEachReleaseAtOnce() {
    hold(5_000);
    server.isDisconnected = true;

    locks.close(Thread.currentThread());

    assertThat(server.released).hasSameSizeAs(leases);
  }
}
