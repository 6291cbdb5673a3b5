package io.holdfast.examples.frameworks;

import static io.holdfast.examples.documents.TwoInstancesFixture.patiently;

import io.holdfast.examples.documents.TwoInstancesFixture;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.spring.DistributedLock;
import jakarta.jms.ConnectionFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.annotation.Transactional;

/** Each instance consumes its own queue, on a real Artemis. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class JmsIT {

  private static final String DEAD_LETTERS = "DLQ";
  private static final String NO_WAIT = "holdfast.lock.wait-time=0s";

  private final EmbeddedActiveMQ broker = new EmbeddedActiveMQ();
  private boolean hasDeadLetterQueue;

  @ImportAutoConfiguration({ArtemisAutoConfiguration.class, JmsAutoConfiguration.class})
  static class Payments {
    @Autowired Work work;

    @JmsListener(destination = "${instance}")
    @Transactional
    @DistributedLock(name = "account", key = "#{#account}")
    public void onPayment(String account) {
      work.run();
    }
  }

  /** Replaces the factory of Spring Boot, whose sessions are transacted. */
  static class OwnFactory {
    @Bean
    DefaultJmsListenerContainerFactory jmsListenerContainerFactory(
        ConnectionFactory connections,
        CompletableFuture<Throwable> failure,
        @Value("${transacted}") boolean isTransacted) {
      var factory = new DefaultJmsListenerContainerFactory();
      factory.setConnectionFactory(connections);
      if (isTransacted) {
        factory.setSessionTransacted(true);
      }
      factory.setErrorHandler(failure::complete);
      return factory;
    }

    @Bean
    CompletableFuture<Throwable> failure() {
      return new CompletableFuture<>();
    }
  }

  @BeforeEach
  void startBroker() throws Exception {
    var configuration = new ConfigurationImpl();
    configuration
        .setPersistenceEnabled(false)
        .setSecurityEnabled(false)
        .setJMXManagementEnabled(false)
        .addAcceptorConfiguration("local", "vm://0");
    for (String name : List.of("first", "second", DEAD_LETTERS)) {
      configuration.addQueueConfiguration(
          QueueConfiguration.of(name).setRoutingType(RoutingType.ANYCAST));
    }
    broker.setConfiguration(configuration).start();
  }

  @AfterEach
  void stopBroker() throws Exception {
    broker.stop();
  }

  @Test
  void listener_withADeadLetterQueue_losesNoMessage() {
    useDeadLetterQueue();
    try (var instances = start(NO_WAIT, Payments.class)) {
      instances.assertOutcomes(
          this::pay,
          """
          event          | exception  | runs | commits
          BUSY           | DeadLetter | 1    | 1
          REDIS_DOWN     | DeadLetter | 0    | 0
          LOSS_NOTICED   | none       | 3    | 2
          LOSS_UNNOTICED | none       | 2    | 2
          THROWS         | none       | 2    | 1
          REPEATED       | none       | 2    | 2
          STOP           | none       | 1    | 1
          CRASH          | none       | 3    | 2
          """);
    }
  }

  @Test
  void listener_thatWaits_processesTheMessageOfABusyLock() {
    try (var instances = start("holdfast.lock.wait-time=1h", Payments.class)) {
      instances.assertOutcome(this::pay, "BUSY_BRIEFLY | none | 2 | 2");
    }
  }

  @Test
  void listener_withoutADeadLetterQueue_dropsTheMessage() {
    try (var instances = start(NO_WAIT, Payments.class)) {
      instances.assertOutcomes(
          this::pay,
          """
          event          | exception | runs | commits
          BUSY           | none      | 1    | 1
          REDIS_DOWN     | none      | 0    | 0
          """);
    }
  }

  @Test
  void ownFactory_byDefault_dropsTheMessageDespiteTheDeadLetterQueue() {
    useDeadLetterQueue();
    try (var instances = start("transacted=false", OwnFactory.class, Payments.class)) {
      instances.assertOutcome(
          instance -> {
            pay(instance);
            instance.getBean(CompletableFuture.class).join(); // The acknowledgement comes first.
          },
          "REDIS_DOWN | none | 0 | 0");
    }
  }

  @Test
  void ownFactory_withTransactedSessions_keepsTheMessage() {
    useDeadLetterQueue();
    try (var instances = start("transacted=true", OwnFactory.class, Payments.class)) {
      instances.assertOutcome(this::pay, "REDIS_DOWN | DeadLetter | 0 | 0");
    }
  }

  private void useDeadLetterQueue() {
    hasDeadLetterQueue = true;
    broker
        .getActiveMQServer()
        .getAddressSettingsRepository()
        .addMatch("#", new AddressSettings().setDeadLetterAddress(SimpleString.of(DEAD_LETTERS)));
  }

  private static TwoInstancesFixture start(String setting, Class<?>... beans) {
    return new TwoInstancesFixture(
        List.of("spring.artemis.mode=native", "spring.artemis.broker-url=vm://0", setting), beans);
  }

  private void pay(ApplicationContext instance) throws DeadLetter {
    String name = instance.getEnvironment().getRequiredProperty("instance");
    Queue queue = broker.getActiveMQServer().locateQueue(name);
    Queue deadLetters = broker.getActiveMQServer().locateQueue(DEAD_LETTERS);
    long removed = removed(queue);
    long rejected = queue.getMessagesKilled();
    long dead = deadLetters.getMessageCount();

    instance.getBean(JmsTemplate.class).convertAndSend(name, "42");

    patiently().until(() -> removed(queue) > removed && queue.getMessageCount() == 0);
    if (queue.getMessagesKilled() > rejected && hasDeadLetterQueue) {
      patiently().until(() -> deadLetters.getMessageCount() > dead);
      throw new DeadLetter();
    }
  }

  private static long removed(Queue queue) {
    return queue.getMessagesAcknowledged() + queue.getMessagesKilled();
  }
}
