package io.holdfast.lock.spring.libraries;

import io.holdfast.lock.spring.DistributedLock;
import org.springframework.batch.infrastructure.item.Chunk;
import org.springframework.batch.infrastructure.item.ItemWriter;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;

/**
 * A step of Spring Batch that changes rows under their locks. {@link SpringBatchContract} runs it.
 *
 * <p>Lock the writer, and read the rows that you change inside the writer. A locked processor is
 * not enough, because Batch 6 runs the processors of a multi-threaded step outside the transaction.
 *
 * <h2>Settings</h2>
 *
 * <p>The step begins its transaction before it calls the writer. So the writer needs {@code
 * allowInTransaction}, and the step needs the {@code transactionAttribute} of {@link
 * #readCommitted}.
 *
 * <p>If a lock is busy or lost, the chunk rolls back and the job fails. A restart then continues
 * with that chunk. This needs three settings:
 *
 * <ul>
 *   <li>Give the step your {@code transactionManager}. Without it, Batch 6 rolls nothing back.
 *   <li>Keep the job repository in a database, as {@code spring-boot-starter-batch-jdbc} does. With
 *       Batch 6's default repository, a restart repeats the chunks that were already committed.
 *   <li>Do not let the step skip a {@code LockException}, because that would drop the items.
 * </ul>
 *
 * <p>One call can hold up to 1,000 locks, so choose a chunk size that needs no more locks than
 * that.
 *
 * <h2>Readers</h2>
 *
 * <p>A reader can run in the same transaction as the writer, but before the lock. So two kinds of
 * reader can make the writer see old data, and lose an update:
 *
 * <ul>
 *   <li>A {@code RepositoryItemReader} loads entities with their eager associations into that
 *       transaction, on any database. Use a {@code JpaPagingItemReader} or {@code
 *       JpaCursorItemReader}, and load the entity by its ID in the writer.
 *   <li>On MySQL and MariaDB, a transaction sees all rows as they were at its first read. A paging
 *       reader such as {@code JdbcPagingItemReader} makes that first read, so the writer sees the
 *       rows as they were before the lock. {@link #readCommitted} prevents that. A {@code
 *       JpaPagingItemReader} is not affected, because it reads in a transaction of its own.
 * </ul>
 *
 * <h2>Tasklets</h2>
 *
 * <p>A tasklet runs in a transaction, so its locks need the permission too, and are held until it
 * returns. To avoid both, give its step a transaction attribute with the propagation {@code
 * NOT_SUPPORTED}.
 */
final class BatchExample {

  private BatchExample() {}

  record Payment(long account, int amount) {}

  record Accounts(JdbcTemplate jdbc) {

    int balance(long id) {
      return jdbc.queryForObject("SELECT balance FROM account WHERE id = ?", Integer.class, id);
    }

    void store(long id, int balance) {
      jdbc.update("UPDATE account SET balance = ? WHERE id = ?", balance, id);
    }
  }

  static class PaymentWriter implements ItemWriter<Payment> {

    private final Accounts accounts;

    PaymentWriter(Accounts accounts) {
      this.accounts = accounts;
    }

    /**
     * The key gives one lock for the account of each item. Build it from {@code #chunk.items},
     * because {@code #chunk} alone would name the wrong locks.
     */
    @Override
    @DistributedLock(
        name = "account",
        key = "#{#chunk.items.![account]}",
        allowInTransaction = true)
    public void write(Chunk<? extends Payment> chunk) {
      for (Payment payment : chunk) {
        accounts.store(payment.account(), accounts.balance(payment.account()) + payment.amount());
      }
    }
  }

  /**
   * Returns the writer for the step, which calls the locked bean only if there are items. If the
   * processor filters out all items, the key is an empty list. Holdfast rejects an empty key, which
   * would fail the job.
   */
  static ItemWriter<Payment> skippingEmptyChunks(PaymentWriter lockedWriter) {
    return chunk -> {
      if (!chunk.isEmpty()) {
        lockedWriter.write(chunk);
      }
    };
  }

  static TransactionAttribute readCommitted() {
    var attribute = new DefaultTransactionAttribute();
    attribute.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
    return attribute;
  }
}
