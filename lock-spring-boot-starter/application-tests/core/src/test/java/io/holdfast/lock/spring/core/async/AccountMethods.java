package io.holdfast.lock.spring.core.async;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.coroutines.AccountCalls;
import java.util.List;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Methods that run the given work under the lock of an account, with a wait time of zero. They are
 * permitted inside a transaction.
 */
interface AccountMethods {

  /** Runs the work in a transaction. */
  Mono<Integer> single(int id, Mono<Integer> work);

  /** Runs the work in a transaction. */
  Flux<Integer> many(int id, Flux<Integer> work);

  /** Cancels {@link #many} after its first value. */
  Mono<Integer> first(int id, Flux<Integer> work);

  /** Begins no transaction. */
  Mono<Integer> undeclared(int id, Mono<Integer> work);

  /** Makes the calls at the same time, in one transaction. Has no lock of its own. */
  Mono<Integer> concurrently(List<Mono<Integer>> calls);

  /** Runs the work in a transaction. Unlike the other methods, has no permission. */
  Mono<Integer> strict(int id, Mono<Integer> work);

  /** Makes the calls at the same time, under the lock and in one transaction. */
  Mono<Integer> concurrentlyUnderLock(int id, List<Mono<Integer>> calls);

  /** The bean with publishers. */
  class Publishers {

    @Transactional
    @DistributedLock(name = "account", key = "#{#id}", waitTime = "0s", allowInTransaction = true)
    public Mono<Integer> single(int id, Mono<Integer> work) {
      return work;
    }

    @Transactional
    @DistributedLock(name = "account", key = "#{#id}", waitTime = "0s", allowInTransaction = true)
    public Flux<Integer> many(int id, Flux<Integer> work) {
      return work;
    }

    @DistributedLock(name = "account", key = "#{#id}", waitTime = "0s", allowInTransaction = true)
    public Mono<Integer> undeclared(int id, Mono<Integer> work) {
      return work;
    }

    @Transactional
    @DistributedLock(name = "account", key = "#{#id}", waitTime = "0s")
    public Mono<Integer> strict(int id, Mono<Integer> work) {
      return work;
    }

    @Transactional
    @DistributedLock(name = "account", key = "#{#id}", waitTime = "0s")
    public Mono<Integer> concurrentlyUnderLock(int id, List<Mono<Integer>> calls) {
      return concurrently(calls);
    }

    @Transactional
    public Mono<Integer> concurrently(List<Mono<Integer>> calls) {
      return Flux.fromIterable(calls).flatMap(call -> call).then(Mono.just(calls.size()));
    }
  }

  /** Calls the methods that return publishers. */
  record WithReactor(Publishers bean) implements AccountMethods {

    @Override
    public Mono<Integer> single(int id, Mono<Integer> work) {
      return bean.single(id, work);
    }

    @Override
    public Flux<Integer> many(int id, Flux<Integer> work) {
      return bean.many(id, work);
    }

    @Override
    public Mono<Integer> first(int id, Flux<Integer> work) {
      return bean.many(id, work).next();
    }

    @Override
    public Mono<Integer> undeclared(int id, Mono<Integer> work) {
      return bean.undeclared(id, work);
    }

    @Override
    public Mono<Integer> concurrently(List<Mono<Integer>> calls) {
      return bean.concurrently(calls);
    }

    @Override
    public Mono<Integer> strict(int id, Mono<Integer> work) {
      return bean.strict(id, work);
    }

    @Override
    public Mono<Integer> concurrentlyUnderLock(int id, List<Mono<Integer>> calls) {
      return bean.concurrentlyUnderLock(id, calls);
    }
  }

  /** Calls the suspending functions and flows. */
  record WithCoroutines(AccountCalls bean) implements AccountMethods {

    @Override
    public Mono<Integer> single(int id, Mono<Integer> work) {
      return bean.single(id, work);
    }

    @Override
    public Flux<Integer> many(int id, Flux<Integer> work) {
      return Flux.defer(() -> bean.many(id, work));
    }

    @Override
    public Mono<Integer> first(int id, Flux<Integer> work) {
      return bean.first(id, work);
    }

    @Override
    public Mono<Integer> undeclared(int id, Mono<Integer> work) {
      return bean.undeclared(id, work);
    }

    @Override
    public Mono<Integer> concurrently(List<Mono<Integer>> calls) {
      return bean.concurrently(calls);
    }

    @Override
    public Mono<Integer> strict(int id, Mono<Integer> work) {
      return bean.strict(id, work);
    }

    @Override
    public Mono<Integer> concurrentlyUnderLock(int id, List<Mono<Integer>> calls) {
      return bean.concurrentlyUnderLock(id, calls);
    }
  }
}
