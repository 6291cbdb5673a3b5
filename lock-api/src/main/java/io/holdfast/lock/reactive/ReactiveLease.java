package io.holdfast.lock.reactive;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.engine.runtime.FatalErrors;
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
 * <p>A fatal error of the work, such as {@link NoClassDefFoundError}, fails the publisher if it is
 * thrown while the work is created or subscribed to. If an operator throws one later, Reactor
 * signals nothing, and only {@link io.holdfast.lock.LockOptions.Builder#maxHold maxHold} frees the
 * lock. The same option limits a {@code Flux} that is never cancelled, as behind {@code cache}.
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
    Function<Lease, Mono<T>> start = held -> FatalErrors.signal(Mono.defer(() -> work.apply(held)));
    return lease(lock).mono(lease -> lease.flatMap(start));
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
    Function<Lease, Flux<T>> start = held -> Flux.defer(() -> Flux.from(work.apply(held)));
    return lease(lock).flux(lease -> lease.flatMapMany(start.andThen(FatalErrors::signal)));
  }

  private static ReactiveResource<Lease> lease(DistributedLock lock) {
    return new ReactiveResource<>(lock::acquireAsync, Lease::releaseAsync);
  }
}
