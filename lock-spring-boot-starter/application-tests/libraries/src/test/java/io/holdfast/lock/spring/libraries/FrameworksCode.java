package io.holdfast.lock.spring.libraries;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.springframework.batch.infrastructure.item.Chunk;
import org.springframework.batch.infrastructure.item.ItemWriter;
import org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;

/** Code from docs/frameworks.md about caches, Batch and Modulith. */
final class FrameworksCode {

  private FrameworksCode() {}

  static class Caching {

    @Bean
    RedisCacheManagerBuilderCustomizer immediateWrites(RedisConnectionFactory connections) {
      return cache ->
          cache.cacheWriter(
              RedisCacheWriter.create(connections, writer -> writer.immediateWrites()));
    }
  }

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

    @Override
    @DistributedLock(name = "account", key = "#{#chunk.items.![account]}")
    public void write(Chunk<? extends Payment> chunk) {
      for (Payment payment : chunk) {
        accounts.store(payment.account(), accounts.balance(payment.account()) + payment.amount());
      }
    }
  }

  static ItemWriter<Payment> skippingEmptyChunks(PaymentWriter lockedWriter) {
    ItemWriter<Payment> writer =
        chunk -> {
          if (!chunk.isEmpty()) {
            lockedWriter.write(chunk);
          }
        };
    return writer;
  }

  static TransactionAttribute readCommitted() {
    var attribute = new DefaultTransactionAttribute();
    attribute.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
    return attribute;
  }

  static class Resubmission {

    private final IncompleteEventPublications publications;

    Resubmission(IncompleteEventPublications publications) {
      this.publications = publications;
    }

    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.MINUTES)
    @DistributedJob(name = "resubmit-events", maxHold = "10m")
    public void resubmitEvents() {
      publications.resubmitIncompletePublicationsOlderThan(Duration.ofMinutes(10));
    }
  }
}
