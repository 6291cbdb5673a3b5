package io.holdfast.lock.spring.core.async;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Runs the contract without a database, so that it runs with each version of Spring. */
@Tag("ci")
class ConcurrentCallsTest extends ConcurrentCallsContract {

  /** Ends on one thread, which executes the statements in their order, as a connection does. */
  private static final Mono<Void> ROUND_TRIP =
      Mono.defer(() -> Mono.delay(Duration.ofMillis(1), Schedulers.single())).then();

  private final MemoryTransactions database =
      new MemoryTransactions(ROUND_TRIP, ROUND_TRIP, ROUND_TRIP) {
        private static final long serialVersionUID = 1;

        @Override
        protected Mono<Void> doBegin(
            TransactionSynchronizationManager current,
            Object transaction,
            TransactionDefinition any) {
          return crossable(super.doBegin(current, transaction, any), current);
        }
      };

  @Override
  protected AbstractReactiveTransactionManager startDatabase() {
    return database;
  }

  @Override
  protected void stopDatabase() {}

  @Override
  protected String redisUri() {
    return redis().uri();
  }

  @Override
  protected Mono<Integer> read(int account) {
    return ROUND_TRIP.then(database.read(account)).delayUntil(balance -> ROUND_TRIP);
  }

  @Override
  protected Mono<Void> write(int account, int balance) {
    return ROUND_TRIP.then(database.write(account, balance));
  }

  @Override
  protected int writeCount(int account) {
    return database.writeCount(account);
  }
}
