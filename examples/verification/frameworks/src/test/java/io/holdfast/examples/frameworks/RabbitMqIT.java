package io.holdfast.examples.frameworks;

import io.holdfast.examples.documents.TwoInstancesFixture;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.spring.DistributedLock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.annotation.RabbitHandler;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.rabbitmq.autoconfigure.RabbitAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Transactional;

/** Each instance consumes its own queue, on a real RabbitMQ. */
@Tag("slow")
@EnabledIf("io.holdfast.examples.frameworks.RealRabbitMq#isAvailable")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class RabbitMqIT {

  private static final String DEAD_LETTERS = "dead-letters";
  private static final String LISTENER = "spring.rabbitmq.listener.simple.";
  private static final String NO_REQUEUE = LISTENER + "default-requeue-rejected=false";
  private static final String RETRIES = LISTENER + "retry.enabled=true";

  /** By queue, because a queue outlives its instance. */
  private static final Map<String, Semaphore> MARKERS = new ConcurrentHashMap<>();

  private static RealRabbitMq broker;
  private static CachingConnectionFactory connections;

  @RabbitListener(queues = "#{payments.name}")
  static class Listener {
    @Autowired Work work;
    @Autowired Semaphore markers;

    @RabbitHandler
    @Transactional
    @DistributedLock(name = "account", key = "#{#account}")
    public void onPayment(String account) {
      work.run();
    }

    /** With a prefetch of one, a marker arrives once the message before it has left the queue. */
    @RabbitHandler
    public void onMarker(byte[] marker) {
      markers.release();
    }
  }

  @ImportAutoConfiguration(RabbitAutoConfiguration.class)
  @Import(Listener.class)
  static class Application {
    @Bean
    Queue payments(
        @Value("${queue}") String name, @Value("${dead-letters}") boolean hasDeadLetters) {
      QueueBuilder queue = QueueBuilder.durable(name);
      return hasDeadLetters
          ? queue.deadLetterExchange("").deadLetterRoutingKey(DEAD_LETTERS).build()
          : queue.build();
    }

    @Bean
    Queue deadLetters() {
      return new Queue(DEAD_LETTERS);
    }

    @Bean
    Semaphore markers(@Value("${queue}") String queue) {
      return MARKERS.computeIfAbsent(queue, _ -> new Semaphore(0));
    }
  }

  @BeforeAll
  static void startBroker(@TempDir Path folder) throws IOException {
    broker = new RealRabbitMq(folder);
    broker.start();
    connections = new CachingConnectionFactory("127.0.0.1", broker.port());
  }

  @AfterAll
  static void stopBroker() {
    connections.destroy();
    broker.close();
  }

  @Test
  void listener_byDefault_getsTheMessageAgainUntilItSucceeds() {
    try (var instances = start("dead-letters=true")) {
      instances.assertOutcomes(
          RabbitMqIT::pay,
          """
          event          | exception | runs | commits
          BUSY           | none      | 2    | 2
          REDIS_DOWN     | none      | 1    | 1
          LOSS_NOTICED   | none      | 3    | 2
          LOSS_UNNOTICED | none      | 2    | 2
          THROWS         | none      | 2    | 1
          REPEATED       | none      | 2    | 2
          STOP           | none      | 2    | 2
          CRASH          | none      | 3    | 2
          """);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {NO_REQUEUE, RETRIES})
  void listener_thatGivesUp_withoutADeadLetterQueue_dropsTheMessage(String setting) {
    try (var instances = start(setting, "dead-letters=false")) {
      instances.assertOutcomes(
          RabbitMqIT::pay,
          """
          event          | exception | runs | commits
          BUSY           | none      | 1    | 1
          REDIS_DOWN     | none      | 0    | 0
          """);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {NO_REQUEUE, RETRIES})
  void listener_thatGivesUp_withADeadLetterQueue_keepsTheMessage(String setting) {
    try (var instances = start(setting, "dead-letters=true")) {
      instances.assertOutcomes(
          RabbitMqIT::pay,
          """
          event          | exception  | runs | commits
          BUSY           | DeadLetter | 1    | 1
          REDIS_DOWN     | DeadLetter | 0    | 0
          """);
    }
  }

  @Test
  void listener_thatWaits_processesTheMessageOfABusyLock() {
    try (var instances = start(NO_REQUEUE, "dead-letters=true", "holdfast.lock.wait-time=1h")) {
      instances.assertOutcome(RabbitMqIT::pay, "BUSY_BRIEFLY | none | 2 | 2");
    }
  }

  private static TwoInstancesFixture start(String... settings) {
    List<String> properties = new ArrayList<>(List.of(settings));
    properties.addAll(
        List.of(
            "queue=${instance}-" + UUID.randomUUID(),
            "spring.rabbitmq.host=127.0.0.1",
            "spring.rabbitmq.port=" + broker.port(),
            LISTENER + "prefetch=1",
            LISTENER + "retry.initial-interval=1ms"));
    return new TwoInstancesFixture(properties, Application.class);
  }

  private static void pay(ApplicationContext instance) throws InterruptedException, DeadLetter {
    String queue = instance.getBean("payments", Queue.class).getName();
    RabbitTemplate rabbit = new RabbitTemplate(connections);
    Semaphore markers = instance.getBean(Semaphore.class);
    rabbit.invoke(oneChannel -> {
      oneChannel.convertAndSend(queue, "42");
      oneChannel.convertAndSend(queue, new byte[1]);
      return queue;
    });
    markers.acquire();
    if (rabbit.receive(DEAD_LETTERS) != null) {
      throw new DeadLetter();
    }
  }
}
