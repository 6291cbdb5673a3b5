package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.core.LockFixture;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetCommitCallback;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.listener.ConsumerRecordRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.messaging.MessagingException;

/** Runs the manual's batch listener and error handler in a container of Spring Kafka. */
class KafkaListenerTest extends LockFixture {

  /** Kafka's default for max.poll.records. */
  private static final int RECORDS = 500;

  private static final TopicPartition PARTITION = new TopicPartition("payments", 0);

  /** One partition with a backlog. Each record has its own key. */
  static final class Backlog extends MockConsumer<String, String> {

    final AtomicInteger deliveries = new AtomicInteger();
    volatile long committed;

    Backlog() {
      super("earliest");
      updateBeginningOffsets(Map.of(PARTITION, 0L));
    }

    @Override
    public synchronized void subscribe(Collection<String> topics, ConsumerRebalanceListener any) {
      super.subscribe(topics, any);
      rebalance(List.of(PARTITION));
    }

    @Override
    public synchronized ConsumerRecords<String, String> poll(Duration timeout) {
      if (paused().isEmpty() && position(PARTITION) == 0) {
        deliveries.incrementAndGet();
        for (int i = 0; i < RECORDS; i++) {
          addRecord(new ConsumerRecord<>("payments", 0, i, "key" + i, "paid"));
        }
      } else {
        LockSupport.parkNanos(1_000_000); // A real consumer would wait for records.
      }
      return super.poll(timeout);
    }

    @Override
    public synchronized void commitAsync(
        Map<TopicPartition, OffsetAndMetadata> offsets, OffsetCommitCallback callback) {
      offsets.values().forEach(offset -> committed = offset.offset());
      super.commitAsync(offsets, callback);
    }
  }

  /** Passes the error handler to the containers, as Spring Boot does. */
  @EnableKafka
  static class Containers {

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(
        Backlog backlog, DefaultErrorHandler errorHandler) {
      var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
      factory.setCommonErrorHandler(errorHandler);
      factory.getContainerProperties().setGroupId("ledger");
      factory.setConsumerFactory(
          new ConsumerFactory<String, String>() {
            @Override
            public Consumer<String, String> createConsumer(
                String group, String prefix, String suffix, Properties properties) {
              return backlog;
            }

            @Override
            public boolean isAutoCommit() {
              return false;
            }

            @Override
            public Map<String, Object> getConfigurationProperties() {
              return Map.of();
            }
          });
      return factory;
    }
  }

  private final Backlog backlog = new Backlog();
  private final List<Object> booked = new CopyOnWriteArrayList<>();
  private final List<Object> deadLetters = new CopyOnWriteArrayList<>();

  private ApplicationContextRunner listening(KafkaCode.Ledger ledger) {
    return application()
        .withPropertyValues("holdfast.lock.wait-time=0s")
        .withBean(Backlog.class, () -> backlog, bean -> bean.setDestroyMethodName(""))
        .withBean(KafkaCode.Ledger.class, () -> ledger)
        .withBean(ConsumerRecordRecoverer.class, () -> (record, failure) -> deadLetters.add(record))
        .withUserConfiguration(Containers.class, KafkaCode.Errors.class, KafkaCode.Payments.class);
  }

  private void awaitCommit() {
    await().until(() -> backlog.committed == RECORDS);
  }

  @Test
  void fullPoll_isProcessedUnderTheLocksOfAllItsKeys() {
    listening(records -> booked.addAll(HeldLock.current())).run(context -> awaitCommit());

    assertThat(booked).hasSize(RECORDS);
  }

  @Test
  void lockThatOutlastsTheRetries_losesNoRecord() {
    try (Lease elsewhere = holdElsewhere("account:key0")) {
      listening(booked::addAll)
          .run(
              context -> {
                await().until(() -> backlog.deliveries.get() > 1);
                assertThat(backlog.committed).isZero();
                elsewhere.release();
                awaitCommit();
              });
    }

    assertThat(booked).hasSize(RECORDS);
    assertThat(deadLetters).isEmpty();
  }

  /** Spring Cloud Stream wraps the exception of a function in that way. */
  @Test
  void lockFailure_insideOtherExceptions_losesNoRecord() {
    LockTimeoutException busy = timeoutOf("account:key0");

    listening(
            records -> {
              if (backlog.deliveries.get() == 1) {
                throw new MessagingException("in a handler", busy);
              }
              booked.addAll(records);
            })
        .run(context -> awaitCommit());

    assertThat(booked).hasSize(RECORDS);
    assertThat(deadLetters).isEmpty();
  }

  private static LockTimeoutException timeoutOf(String name) {
    LockOptions once = LockOptions.builder().waitTime(Duration.ZERO).build();
    try (Lease elsewhere = holdElsewhere(name)) {
      assertThat(elsewhere.isHeld()).isTrue();
      return catchThrowableOfType(
          LockTimeoutException.class, () -> rival().lock(name, once).acquire());
    }
  }

  @Test
  void lostLease_deliversProcessedRecordsAgain() {
    listening(
            records -> {
              if (booked.isEmpty()) {
                forceRelease("account:key0");
                awaitLoss();
              }
              booked.addAll(records);
            })
        .withPropertyValues("holdfast.lock.fail-on-loss=true")
        .run(context -> awaitCommit());

    assertThat(booked).hasSize(2 * RECORDS);
    assertThat(deadLetters).isEmpty();
  }

  private static void awaitLoss() {
    await()
        .pollInSameThread()
        .until(() -> catchThrowable(LockAssert::assertHeld) instanceof LeaseLostException);
  }

  @Test
  void otherFailure_endsInTheDeadLetters() {
    listening(
            records -> {
              throw new IllegalStateException("the ledger is closed");
            })
        .run(context -> awaitCommit());

    assertThat(deadLetters).hasSize(RECORDS);
  }
}
