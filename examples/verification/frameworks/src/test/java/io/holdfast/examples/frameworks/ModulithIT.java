package io.holdfast.examples.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.documents.TwoInstancesFixture;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.spring.DistributedLock;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DeferredImportSelector;
import org.springframework.context.annotation.Import;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.transaction.support.TransactionTemplate;

/** Publishes one event to a locked listener, and then resubmits what is incomplete. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class ModulithIT {

  private static TwoInstancesFixture instances;

  /** Reports an event that can be resubmitted. */
  static final class Incomplete extends Exception {
    private static final long serialVersionUID = 1;
  }

  record OrderPlaced(int order, String id) {}

  static class Listener {
    @Autowired Work work;

    @ApplicationModuleListener
    @DistributedLock(name = "order", key = "#{#event.order}")
    public void on(OrderPlaced event) {
      work.run();
    }
  }

  /** Some of the auto-configurations are not public. */
  static class Modulith implements DeferredImportSelector {
    @Override
    public String[] selectImports(AnnotationMetadata metadata) {
      return new String[] {
        "org.springframework.modulith.events.jackson.JacksonEventSerializationConfiguration",
        "org.springframework.modulith.events.jdbc.JdbcEventPublicationAutoConfiguration",
        "org.springframework.modulith.events.config.EventPublicationAutoConfiguration"
      };
    }
  }

  @Import({Modulith.class, Listener.class})
  static class Application {
    @Bean
    JdbcTemplate jdbcTemplate(DataSource dataSource) {
      return new JdbcTemplate(dataSource);
    }

    /** The listener has its own thread, but the publisher waits for it. */
    @Bean
    Executor taskExecutor() {
      return task -> CompletableFuture.runAsync(task, it -> new Thread(it, "event").start()).join();
    }
  }

  @BeforeAll
  static void start() {
    instances = new TwoInstancesFixture(Application.class);
  }

  @AfterAll
  static void stop() {
    instances.close();
  }

  @ParameterizedTest
  @CsvSource({
    "BUSY           | Incomplete | 1 | 1, 2",
    "REDIS_DOWN     | Incomplete | 0 | 0, 1",
    "LOSS_NOTICED   | Incomplete | 2 | 1, 2",
    "LOSS_UNNOTICED | none       | 2 | 2, 2",
    "THROWS         | Incomplete | 1 | 0, 1",
    "REPEATED       | none       | 2 | 2, 2",
    "STOP           | none       | 1 | 1, 2",
    "CRASH          | none       | 2 | 1, 2"
  })
  void eachEvent_afterAResubmission_isCommittedOnce(String outcome, int events) {
    instances.assertOutcome(ModulithIT::publish, outcome);

    instances
        .second()
        .getBean(IncompleteEventPublications.class)
        .resubmitIncompletePublicationsOlderThan(Duration.ZERO);

    assertThat(instances.commits()).isEqualTo(events);
  }

  private static void publish(ApplicationContext instance) throws Incomplete {
    var event = new OrderPlaced(42, UUID.randomUUID().toString());
    instance
        .getBean(TransactionTemplate.class)
        .executeWithoutResult(status -> instance.publishEvent(event));
    boolean isComplete =
        instances
            .jdbc()
            .sql(
                "SELECT completion_date IS NOT NULL FROM event_publication WHERE serialized_event"
                    + " LIKE ?")
            .param("%" + event.id() + "%")
            .query(Boolean.class)
            .single();
    if (!isComplete) {
      throw new Incomplete();
    }
  }
}
