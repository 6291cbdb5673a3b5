package io.holdfast.lock.reactive;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Publishers that run while a lease is held. Each subscription acquires the lock, and releases the
 * lock before the publisher signals completion, an error or cancellation. Cancelling a subscription
 * that still waits for the lock cancels the acquisition. No thread is blocked, and the subscription
 * may use any threads.
 *
 * <p>The loss of the lease does not stop the work. Call {@link Lease#ensureHeld()} in the work, or
 * stop the work when {@link Lease#ended()} completes.
 *
 * <p>This class needs {@code reactor-core}, which is an optional dependency of {@code lock-api} and
 * comes with Lettuce.
 */
public final class ReactiveLease {

  private ReactiveLease() {}

  /**
   * Returns a value that is computed while the lock is held.
   *
   * @param lock the lock
   * @param work computes the value; receives the lease
   * @param <T> the type of the value
   */
  public static <T> Mono<T> mono(
      DistributedLock lock, Function<? super Lease, ? extends Mono<? extends T>> work) {
    return lease(lock).mono(lease -> lease.flatMap(work));
  }

  /**
   * Returns values that are computed while the lock is held. The lock is released after the last
   * value.
   *
   * @param lock the lock
   * @param work computes the values; receives the lease
   * @param <T> the type of the values
   */
  public static <T> Flux<T> flux(
      DistributedLock lock, Function<? super Lease, ? extends Publisher<? extends T>> work) {
    return lease(lock).flux(lease -> lease.flatMapMany(work));
  }

  private static ReactiveResource<Lease> lease(DistributedLock lock) {
    return new ReactiveResource<>(lock::acquireAsync, Lease::releaseAsync);
  }
}
