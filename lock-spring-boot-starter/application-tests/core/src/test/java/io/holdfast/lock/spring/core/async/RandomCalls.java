package io.holdfast.lock.spring.core.async;

import io.holdfast.lock.LockException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A random program of one caller, composed of locked and transactional calls. Each call makes a
 * deposit. The program stays within what the manual promises: each call starts after the previous
 * one, and nested calls lock the accounts in ascending order.
 */
final class RandomCalls {

  /** The number of accounts that a program uses. */
  static final int ACCOUNTS = 3;

  /**
   * What a program runs on.
   *
   * @param deposit reads and then writes an account
   * @param afterSteps completes during the n-th next step of the database
   * @param atBegin completes while the reply to the next BEGIN arrives
   */
  record Parts(
      AccountMethods methods,
      TransactionalOperator operator,
      IntFunction<Mono<Integer>> deposit,
      IntFunction<Mono<Void>> afterSteps,
      Mono<Void> atBegin) {}

  /** A part of a program. */
  record Call(String text, Mono<Integer> work) {

    Call then(String operator, UnaryOperator<Mono<Integer>> change) {
      return new Call(text + "." + operator, change.apply(work));
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private static final class PlannedFailure extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** The refusals of calls, also those that the program has retried or ignored. */
  final Queue<Throwable> refusals = new ConcurrentLinkedQueue<>();

  private final Random random;
  private final Parts parts;
  private final int firstId;

  RandomCalls(long seed, Parts parts, int firstId) {
    // Adjacent seeds would begin with nearly the same numbers.
    this.random = new Random(new Random(seed).nextLong());
    this.parts = parts;
    this.firstId = firstId;
  }

  /** Returns three calls or transactions, each of which begins when the last one has returned. */
  Call program() {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Call call = random.nextBoolean() ? locked(0) : transaction(0);
      calls.add(
          random.nextInt(12) == 0
              ? call.then("cancelAtBegin()", work -> work.takeUntilOther(parts.atBegin()))
              : ignoringFailure(disturbed(call)));
    }
    return inTurn(calls);
  }

  private Call transaction(int lowest) {
    List<Call> calls = new ArrayList<>();
    for (int i = random.nextInt(2, 5); i > 0; i--) {
      Call call = disturbed(locked(lowest));
      calls.add(random.nextBoolean() ? call : ignoringFailure(call));
    }
    if (random.nextInt(3) == 0) {
      return inTurn(calls).then("transactional()", parts.operator()::transactional);
    }
    return new Call(
        "declared" + calls, parts.methods().concurrently(List.of(inTurn(calls).work())));
  }

  private static Call inTurn(List<Call> calls) {
    return new Call("concatMap" + calls, Flux.fromIterable(calls).concatMap(Call::work).last(0));
  }

  private Call locked(int lowest) {
    int account = random.nextInt(lowest, ACCOUNTS);
    int id = firstId + account;
    Call body = new Call("deposit", parts.deposit().apply(id));
    if (account + 1 < ACCOUNTS && random.nextInt(4) == 0) {
      body = inTurn(List.of(body, transaction(account + 1), body));
    }
    if (random.nextInt(8) == 0) {
      body = body.then("fail()", work -> work.then(Mono.error(PlannedFailure::new)));
    }
    Call call = lockedAround(id, body.work());
    return new Call(
        "%s(%s, %s)".formatted(call, account, body),
        call.work().doOnError(LockException.class, refusals::add));
  }

  private Call lockedAround(int id, Mono<Integer> body) {
    AccountMethods methods = parts.methods();
    Flux<Integer> twice = body.repeat(1);
    return switch (random.nextInt(7)) {
      case 0 -> new Call("many", methods.many(id, twice).last(0));
      case 1 -> new Call("takeOfMany", methods.many(id, twice).take(1).last(0));
      case 2 -> new Call("first", methods.first(id, twice));
      case 3 ->
          new Call("next", methods.undeclared(id, parts.operator().transactional(twice).next()));
      case 4 ->
          new Call("undeclared", methods.undeclared(id, parts.operator().transactional(body)));
      default -> new Call("single", methods.single(id, body));
    };
  }

  private Call disturbed(Call call) {
    int steps = random.nextInt(1, 7);
    Mono<Void> expiry = parts.afterSteps().apply(steps);
    Call limited = call.then("timeout(" + steps + ")", work -> work.timeout(expiry));
    return switch (random.nextInt(8)) {
      case 0 -> limited;
      case 1 -> limited.then("retry()", work -> work.retry(1));
      case 2 -> call.then("retry()", work -> work.retry(1));
      case 3 -> call.then("cancel(" + steps + ")", work -> work.takeUntilOther(expiry));
      default -> call;
    };
  }

  private static Call ignoringFailure(Call call) {
    return call.then("ignoreFailure()", work -> work.onErrorComplete(RandomCalls::isPlanned));
  }

  private static boolean isPlanned(Throwable failure) {
    return failure instanceof PlannedFailure
        || failure instanceof TimeoutException
        || failure instanceof UnexpectedRollbackException;
  }
}
