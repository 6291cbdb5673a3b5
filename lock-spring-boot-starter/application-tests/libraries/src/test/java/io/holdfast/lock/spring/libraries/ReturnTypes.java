package io.holdfast.lock.spring.libraries;

import io.holdfast.lock.spring.coroutines.SuspendingResult;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Maybe;
import io.reactivex.rxjava3.core.Observable;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Supplier;
import kotlinx.coroutines.Deferred;
import org.reactivestreams.Publisher;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A method and a fallback for each return type. A subclass adds the lock annotation. */
@SuppressWarnings("overloads") // No caller passes a lambda.
abstract class ReturnTypes extends SuspendingResult {

  static ReactiveAdapter adapter(Class<?> type) {
    return ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
  }

  @SuppressWarnings("unchecked") // The adapter returns its own type.
  static <T> T convert(Mono<String> result, Class<? super T> type) {
    return (T) adapter(type).fromPublisher(result);
  }

  public String call(Supplier<String> result) {
    return result.get();
  }

  String fallback(Supplier<String> result) {
    return fallbackResult().block();
  }

  public CompletableFuture<String> call(CompletableFuture<String> result) {
    return result;
  }

  CompletableFuture<String> fallback(CompletableFuture<String> result) {
    return convert(fallbackResult(), CompletableFuture.class);
  }

  public CompletionStage<String> call(CompletionStage<String> result) {
    return result;
  }

  CompletionStage<String> fallback(CompletionStage<String> result) {
    return convert(fallbackResult(), CompletionStage.class);
  }

  public Mono<String> call(Mono<String> result) {
    return result;
  }

  Mono<String> fallback(Mono<String> result) {
    return convert(fallbackResult(), Mono.class);
  }

  public Flux<String> call(Flux<String> result) {
    return result;
  }

  Flux<String> fallback(Flux<String> result) {
    return convert(fallbackResult(), Flux.class);
  }

  public Publisher<String> call(Publisher<String> result) {
    return result;
  }

  Publisher<String> fallback(Publisher<String> result) {
    return convert(fallbackResult(), Publisher.class);
  }

  public Flow.Publisher<String> call(Flow.Publisher<String> result) {
    return result;
  }

  Flow.Publisher<String> fallback(Flow.Publisher<String> result) {
    return convert(fallbackResult(), Flow.Publisher.class);
  }

  public kotlinx.coroutines.flow.Flow<String> call(kotlinx.coroutines.flow.Flow<String> result) {
    return result;
  }

  kotlinx.coroutines.flow.Flow<String> fallback(kotlinx.coroutines.flow.Flow<String> result) {
    return convert(fallbackResult(), kotlinx.coroutines.flow.Flow.class);
  }

  public Deferred<String> call(Deferred<String> result) {
    return result;
  }

  Deferred<String> fallback(Deferred<String> result) {
    return convert(fallbackResult(), Deferred.class);
  }

  public Single<String> call(Single<String> result) {
    return result;
  }

  Single<String> fallback(Single<String> result) {
    return convert(fallbackResult(), Single.class);
  }

  public Maybe<String> call(Maybe<String> result) {
    return result;
  }

  Maybe<String> fallback(Maybe<String> result) {
    return convert(fallbackResult(), Maybe.class);
  }

  public Completable call(Completable result) {
    return result;
  }

  Completable fallback(Completable result) {
    return convert(fallbackResult(), Completable.class);
  }

  public Observable<String> call(Observable<String> result) {
    return result;
  }

  Observable<String> fallback(Observable<String> result) {
    return convert(fallbackResult(), Observable.class);
  }

  public Flowable<String> call(Flowable<String> result) {
    return result;
  }

  Flowable<String> fallback(Flowable<String> result) {
    return convert(fallbackResult(), Flowable.class);
  }

  public Uni<String> call(Uni<String> result) {
    return result;
  }

  Uni<String> fallback(Uni<String> result) {
    return convert(fallbackResult(), Uni.class);
  }

  public Multi<String> call(Multi<String> result) {
    return result;
  }

  Multi<String> fallback(Multi<String> result) {
    return convert(fallbackResult(), Multi.class);
  }
}
