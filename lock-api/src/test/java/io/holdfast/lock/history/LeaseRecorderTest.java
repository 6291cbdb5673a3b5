package io.holdfast.lock.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.testkit.DefaultLocale;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LeaseRecorderTest {

  private static final Duration LEASE_TIME = Duration.ofSeconds(1);
  private static final Duration WAIT_TIME = Duration.ofMillis(500);

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final List<String> lines = new ArrayList<>();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  private final LockClient client =
      DefaultLockClient.create(
          new MemoryBackend(store),
          LockOptions.builder().fixedLease(LEASE_TIME).waitTime(WAIT_TIME).build(),
          runtime);
  private final LeaseRecorder recorder = new LeaseRecorder("me", lines::add);
  private final DistributedLock lock = recorder.record(client.lock("job"));

  @Test
  void lostLease_isNotRecordedAsValid() {
    Lease lease = runtime.granted(lock.acquireAsync().toCompletableFuture());
    lines.clear();
    assertThat(lease.state()).isEqualTo(LeaseState.HELD);
    assertThat(lines).hasSize(1);

    runtime.advance(LEASE_TIME);

    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
    assertThat(lines).hasSize(1);
  }

  @Test
  void resumedLeases_areRecordedWithoutAWait() {
    assertThat(lock.tryReserve("ann", LEASE_TIME)).isTrue();
    lock.tryResume("ann").orElseThrow().reserve("ann", LEASE_TIME);
    assertThat(lock.tryReserveAsync("ann", LEASE_TIME)).succeedsWithin(WAIT_TIME).isEqualTo(true);
    Lease second = lock.tryResumeAsync("ann").toCompletableFuture().join().orElseThrow();
    assertThat(second.reserveAsync("ann", LEASE_TIME)).succeedsWithin(WAIT_TIME);
    LeaseHistory history = new LeaseHistory();

    lines.forEach(history::add);

    assertThat(lines).hasSize(4);
    assertThat(history.size()).isEqualTo(2);
  }

  /** In Marathi, {@code %d} writes digits for which a history would ignore the line. */
  @Test
  void recordedLease_reachesAHistory_inAnyLocale() {
    DefaultLocale.withOtherDigits(() -> runtime.granted(lock.acquireAsync().toCompletableFuture()));
    LeaseHistory history = new LeaseHistory();

    lines.forEach(history::add);

    assertThat(history.size()).isEqualTo(1);
  }

  @Test
  void acquireAsync_timesOut_isRecordedWithoutAToken() {
    runtime.granted(lock.acquireAsync().toCompletableFuture());
    lines.clear();
    CompletableFuture<Lease> waiter = lock.acquireAsync().toCompletableFuture();

    runtime.advance(WAIT_TIME);

    assertThat(waiter).isCompletedExceptionally();
    assertThat(lines).singleElement().asString().endsWith("\t0\tjob\tme.%n".formatted());
  }

  @Test
  void leaseOfAMultiLock_hasATokenForEachLock() {
    DistributedLock both = recorder.record(client.multiLock(List.of("a", "b")));

    Lease lease = runtime.granted(both.acquireAsync().toCompletableFuture());

    assertThat(lease.fencingToken("a")).isPositive();
    assertThat(lease.parts()).hasSize(2);
  }

  @Test
  void releaseAfter_endsTheLease_andKeepsTheLock() {
    Lease lease = runtime.granted(lock.acquireAsync().toCompletableFuture());

    lease.releaseAfter(Duration.ofMinutes(1));

    assertThat(lease.state()).isEqualTo(LeaseState.RELEASED);
    assertThat(store.isHeld("job")).isTrue();
  }
}
