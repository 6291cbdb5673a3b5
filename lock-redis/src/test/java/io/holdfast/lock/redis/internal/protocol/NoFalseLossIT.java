package io.holdfast.lock.redis.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.CustomClient;
import io.holdfast.lock.redis.testing.LinkedCluster;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TestServer.OnEmbedded;
import io.holdfast.lock.redis.testing.TestServer.OnReal;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.faults.LinkFault;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A release that runs twice finds no lock the second time, which must not count as a loss. */
@Tag("ci")
class NoFalseLossIT {

  @Nested
  @DisplayName("[embedded]")
  class Embedded extends BreakingConnections implements OnEmbedded {}

  @Nested
  @DisplayName("[real]")
  class Real extends BreakingConnections implements OnReal {

    /** Lettuce itself connects such a client again, and could then send a release again. */
    @Test
    @Tag("slow")
    void tenThousandCalls_withTheClientOfTheApplication_reportNoLoss() throws Exception {
      FaultyRedis link = link();
      CustomClient own = closed(new CustomClient(link.uri()));

      assertNoLoss(RedisContract.patient().client(own), 10_000, breaking(link));
    }

    @Test
    @Tag("slow")
    void tenThousandCalls_onACluster_reportNoLoss() throws Exception {
      LinkedCluster cluster = closed(new LinkedCluster());
      RawRedis master = RawRedis.at(cluster.linked.port());

      assertNoLoss(
          RedisContract.patient().uri(cluster.healthy.uri()).cluster(),
          10_000,
          call -> master.command("CLIENT", "KILL", "TYPE", "normal"));
    }
  }

  abstract static class BreakingConnections extends ServerFixture {

    /** A prime, so that the faults meet each kind of lock and each kind of release. */
    private static final int CALLS_PER_FAULT = 97;

    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final AtomicInteger started = new AtomicInteger();

    @Test
    void calls_reportNoLoss() throws Exception {
      FaultyRedis link = link();

      assertNoLoss(RedisContract.patient().uri(link.uri()), 500, breaking(link));
    }

    @Test
    @Tag("slow")
    void tenThousandCalls_reportNoLoss() throws Exception {
      FaultyRedis link = link();

      assertNoLoss(RedisContract.patient().uri(link.uri()), 10_000, breaking(link));
    }

    static IntConsumer breaking(FaultyRedis link) {
      return call -> link.inject(call % 2 == 0 ? new LinkFault.LoseReply() : new LinkFault.Reset());
    }

    /** Two clients with four threads each compete for all kinds of locks. */
    void assertNoLoss(RedisLocks.Builder builder, int calls, IntConsumer fault) throws Exception {
      builder.meterRegistry(meters);
      List<Future<?>> callers = new ArrayList<>();
      for (LockClient client : List.of(connect(builder), connect(builder))) {
        for (int i = 0; i < 4; i++) {
          callers.add(threads.submit(() -> call(client, calls, fault)));
        }
      }
      for (Future<?> caller : callers) {
        caller.get();
      }

      assertThat(meters.get("holdfast.lock.lost").counters())
          .extracting(Counter::count)
          .containsOnly(0.0);
    }

    private boolean hasUnconfirmedRelease() {
      return meters.get("holdfast.lock.releases").tag("result", "unconfirmed").counter().count()
          > 0;
    }

    private Void call(LockClient client, int calls, IntConsumer fault) throws InterruptedException {
      String name = LinkedCluster.name("order", /* isLinked= */ true);
      List<DistributedLock> locks =
          List.of(
              client.lock(name),
              client.readWriteLock(name).readLock(),
              client.readWriteLock(name).writeLock(),
              client.semaphore(name, 2).permit(),
              client.multiLock(List.of(name, "stock")));
      while (started.get() < calls || !hasUnconfirmedRelease()) {
        int call = started.incrementAndGet();
        try (Lease lease = locks.get(call % locks.size()).acquire()) {
          if (call % CALLS_PER_FAULT == 0) {
            fault.accept(call);
          }
          if (call % (3 * CALLS_PER_FAULT) == 0) { // Rarely, because waiters have to poll for it.
            lease.releaseAfter(Duration.ofMillis(1)).toCompletableFuture().join();
          }
        }
      }
      return null;
    }
  }
}
