package io.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A lock inherits the options that it does not set from its client. */
class InheritedOptionsTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final LockOptions ONLY_WAIT_TIME = options().waitTime(MINUTE).build();

  private final VirtualRuntime runtime = new VirtualRuntime();

  static List<Named<Function<LockClient, DistributedLock>>> locks() {
    return List.of(
        Named.of("mutex", client -> client.lock("a", ONLY_WAIT_TIME)),
        Named.of("multi-lock", client -> client.multiLock(List.of("a", "b"), ONLY_WAIT_TIME)),
        Named.of("write lock", client -> client.readWriteLock("a", ONLY_WAIT_TIME).writeLock()),
        Named.of("permit", client -> client.semaphore("a", 2, ONLY_WAIT_TIME).permit()));
  }

  @ParameterizedTest
  @MethodSource("locks")
  void lock_thatSetsOnlyItsWaitTime_hasTheLeaseTimeOfTheClient(
      Function<LockClient, DistributedLock> lock) {
    Lease lease = acquire(lock.apply(client(options().leaseTime(Duration.ofMinutes(2)))));

    assertThat(lease.validity()).isBetween(Duration.ofSeconds(110), Duration.ofMinutes(2));
  }

  @Test
  void lock_thatSetsOnlyItsWaitTime_hasTheMaxHoldOfTheClient() {
    Lease lease = acquire(client(options().maxHold(MINUTE)).lock("a", ONLY_WAIT_TIME));

    runtime.advance(MINUTE);

    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void lock_withAMaxHoldOfZero_outlastsTheMaxHoldOfTheClient() {
    LockOptions unlimited = options().maxHold(Duration.ZERO).build();
    Lease lease = acquire(client(options().maxHold(MINUTE)).lock("a", unlimited));

    runtime.advance(MINUTE.multipliedBy(2));

    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void lock_thatSetsItsLeaseTime_isRenewedAlthoughTheClientHasAFixedLease() {
    LockOptions own = options().leaseTime(Duration.ofSeconds(5)).build();
    Lease lease = acquire(client(options().fixedLease(MINUTE)).lock("a", own));

    runtime.advance(MINUTE.multipliedBy(2));

    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void semaphore_ofAClientThatRetainsLocks_isNotRejected() {
    LockClient client = client(options().retain(MINUTE));

    assertThat(acquire(client.semaphore("a", 2, ONLY_WAIT_TIME).permit()).isHeld()).isTrue();
  }

  private static LockOptions.Builder options() {
    return LockOptions.builder();
  }

  private LockClient client(LockOptions.Builder defaults) {
    MemoryBackend backend = new MemoryBackend(new MemoryBackend.Store(runtime));
    return DefaultLockClient.create(backend, defaults.build(), runtime);
  }

  private Lease acquire(DistributedLock lock) {
    return runtime.granted(lock.acquireAsync().toCompletableFuture());
  }
}
