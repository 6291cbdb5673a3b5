package io.holdfast.lock.engine.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;

/**
 * Signals a fatal error, such as {@link NoClassDefFoundError}, that a publisher throws during its
 * subscribe call. Reactor throws such an error at the thread, and never ends the subscription.
 * After an acquisition, that thread is not the caller's, so the caller would hang and the lock
 * would stay. Cannot be loaded without Reactor.
 */
public final class FatalErrors {

  private FatalErrors() {}

  /** Returns the same value, or the error that subscribing has thrown. */
  public static <T> Mono<T> signal(Mono<T> source) {
    return Mono.fromDirect(signal((Publisher<T>) source));
  }

  /** Returns the same values, and then the error that subscribing has thrown. */
  public static <T> Publisher<T> signal(Publisher<T> source) {
    return subscriber -> {
      // Keeps the first subscription, because Reactor passes an empty one before it rethrows.
      CompletableFuture<Subscription> upstream = new CompletableFuture<>();
      AtomicBoolean hasEnded = new AtomicBoolean();
      try {
        Flux.from(source)
            .doOnSubscribe(upstream::complete)
            .hide()
            .doOnEach(next -> hasEnded.set(source instanceof Mono || !next.isOnNext()))
            .subscribe(subscriber);
      } catch (Throwable e) {
        if (hasEnded.get()) {
          throw e; // The subscriber has thrown it, and accepts no further signal.
        }
        upstream.getNow(Operators.emptySubscription()).cancel();
        Operators.error(subscriber, e);
      }
    };
  }
}
