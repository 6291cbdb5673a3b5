package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseEnd;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Properties of the deadline. Every case draws lease times, delays and replies from its seed. */
class DeadlineArithmeticTest {

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final ScriptedBackend backend = new ScriptedBackend();
  private final DefaultLockClient client =
      DefaultLockClient.create(backend, LockOptions.defaults(), runtime);

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 200);
  }

  private static Duration leaseTime(SplittableRandom random) {
    // Distributed evenly over the orders of magnitude from 10 ms to 24 h.
    double exponent = 1 + random.nextDouble() * Math.log10(8_640_000);
    return Duration.ofMillis((long) Math.min(86_400_000, Math.pow(10, exponent)));
  }

  private Lease grant(LockOptions options, Duration delay) {
    CompletableFuture<Lease> lease =
        client.lock("job", options).acquireAsync().toCompletableFuture();
    long sentAt = runtime.nanoTime();
    runtime.pause(delay);
    backend.lastRequest().reply().complete(new Granted(1, sentAt));
    return lease.join();
  }

  private static Duration upTo(Duration max, SplittableRandom random) {
    return Duration.ofNanos(random.nextLong(max.toNanos()));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void deadline_isTheSendTimeOfTheLastConfirmedRequest_plusLeaseTime_minusDrift(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Duration leaseTime = leaseTime(random);
    Duration validity = leaseTime.minus(backend.drift(leaseTime));
    LockOptions options =
        LockOptions.builder().leaseTime(leaseTime).waitTime(Duration.ofDays(1)).build();
    long confirmedAt = runtime.nanoTime();
    Lease lease = grant(options, upTo(validity, random));

    for (int i = 0; i < 50 && lease.isHeld(); i++) {
      assertThat(lease.validity().toNanos())
          .isEqualTo(confirmedAt + validity.toNanos() - runtime.nanoTime());
      int before = backend.batches.size();
      runtime.advance(upTo(leaseTime.dividedBy(2), random));
      if (backend.batches.size() > before) {
        // The timer fired while the clock advanced, so the request was sent now or earlier.
        long notBefore = confirmedAt;
        Duration left = lease.validity();
        backend.lastBatch().reply().complete(List.of(RenewalReply.RENEWED));
        long newDeadline = runtime.nanoTime() + lease.validity().toNanos();
        assertThat(newDeadline).isBetween(notBefore + validity.toNanos(), latestDeadline(validity));
        assertThat(lease.validity()).isGreaterThanOrEqualTo(left);
        confirmedAt = newDeadline - validity.toNanos();
      }
    }
  }

  private long latestDeadline(Duration validity) {
    return runtime.nanoTime() + validity.toNanos();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void lease_isValidUntilItsDeadline_andLostAfterwards(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Duration leaseTime = leaseTime(random);
    Lease lease = grant(LockOptions.builder().leaseTime(leaseTime).build(), Duration.ZERO);
    long deadline = runtime.nanoTime() + lease.validity().toNanos();

    while (runtime.nanoTime() - deadline < 0) {
      assertThat(lease.isHeld()).isTrue();
      if (!backend.batches.isEmpty() && random.nextBoolean()) {
        backend
            .lastBatch()
            .reply()
            .completeExceptionally(BackendException.transientFailure("cut", null));
      }
      long left = deadline - runtime.nanoTime();
      runtime.advance(
          Duration.ofNanos(Math.min(left, 1 + random.nextLong(leaseTime.toNanos() / 4))));
    }

    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
    backend.batches.forEach(batch -> batch.reply().complete(List.of(RenewalReply.RENEWED)));
    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void maxHold_endsALeaseExactlyOnTime_despiteRenewals(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Duration leaseTime = leaseTime(random);
    Duration maxHold = Duration.ofMillis(10).plus(upTo(leaseTime.multipliedBy(5), random));
    LockOptions options = LockOptions.builder().leaseTime(leaseTime).maxHold(maxHold).build();
    Lease lease = grant(options, Duration.ZERO);
    long end = runtime.nanoTime() + maxHold.toNanos();
    int replied = 0;

    while (lease.isHeld()) {
      runtime.advance(leaseTime.dividedBy(50).plusNanos(1));
      for (; replied < backend.batches.size(); replied++) {
        backend.batches.get(replied).reply().complete(List.of(RenewalReply.RENEWED));
      }
    }

    assertThat(lease.ended().toCompletableFuture())
        .isCompletedWithValue(new LeaseEnd.Lost(LossReason.MAX_HOLD_REACHED));
    assertThat(runtime.nanoTime() - end).isBetween(0L, leaseTime.dividedBy(50).toNanos());
  }
}
