package io.holdfast.lock.spring.core.async;

import org.junit.jupiter.api.Tag;
import org.springframework.transaction.ReactiveTransactionManager;
import reactor.core.publisher.Mono;

/** Runs the contract without a database, so that it runs with each version of Spring. */
@Tag("ci")
class CancelledTransactionTest extends CancelledTransactionContract {

  private final MemoryTransactions database =
      new MemoryTransactions(pauseAt(Step.BEGIN), pauseAt(Step.COMMIT));

  @Override
  protected ReactiveTransactionManager startDatabase() {
    return database;
  }

  @Override
  protected void stopDatabase() {}

  @Override
  protected Mono<Integer> read(int account) {
    return database.read(account);
  }

  @Override
  protected Mono<Void> write(int account, int balance) {
    return database.write(account, balance);
  }
}
