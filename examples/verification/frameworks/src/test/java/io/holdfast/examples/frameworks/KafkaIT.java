package io.holdfast.examples.frameworks;

import static io.holdfast.examples.documents.TwoInstancesFixture.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.examples.documents.Document;
import io.holdfast.examples.documents.TwoInstancesFixture;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.HeldLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.integration.autoconfigure.IntegrationAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.cloud.function.cloudevent.CloudEventsFunctionExtensionConfiguration;
import org.springframework.cloud.function.context.config.ContextFunctionCatalogAutoConfiguration;
import org.springframework.cloud.stream.binder.kafka.config.ExtendedBindingHandlerMappingsProviderConfiguration;
import org.springframework.cloud.stream.config.BindingServiceConfiguration;
import org.springframework.cloud.stream.function.FunctionConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.BatchListenerFailedException;
import org.springframework.kafka.listener.ConsumerRecordRecoverer;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.transaction.annotation.Transactional;

/** Each instance consumes one of the two partitions of a topic, on a real broker. */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
@Tag("slow")
class KafkaIT {

  private static final String TOPIC = "payments";
  private static final String GROUP = "ledger";

  /** Kafka's default for max.poll.records. */
  private static final int FULL_POLL = 500;

  private static final String NOTHING_IS_DROPPED =
      """
      event          | exception | runs | commits
      BUSY           | none      | 2    | 2
      REDIS_DOWN     | none      | 1    | 1
      LOSS_NOTICED   | none      | 3    | 2
      LOSS_UNNOTICED | none      | 2    | 2
      THROWS         | none      | 2    | 1
      REPEATED       | none      | 2    | 2
      """;

  private static final String INSTANCE_ENDS =
      """
      event | exception | runs | commits
      STOP  | none      | 2    | 2
      CRASH | none      | 3    | 2
      """;

  private static final String RECORD_IS_DROPPED =
      """
      event          | exception | runs | commits
      BUSY           | none      | 1    | 1
      REDIS_DOWN     | none      | 0    | 0
      """;

  private static EmbeddedKafkaKraftBroker broker;
  private static Admin admin;
  private static KafkaProducer<String, String> producer;

  static class DeadLetters implements ConsumerRecordRecoverer {
    final Set<Long> offsets = ConcurrentHashMap.newKeySet();

    @Override
    public void accept(ConsumerRecord<?, ?> record, Exception failure) {
      offsets.add(record.offset());
    }
  }

  @ImportAutoConfiguration(KafkaAutoConfiguration.class)
  @Import(DeadLetters.class)
  static class Application {
    @Bean
    KafkaCode.Ledger ledger(Work work) {
      return records -> work.run();
    }
  }

  /** A rebalance during the retries of a batch can deliver that batch again after its commit. */
  @Primary
  record LedgerWithIds(JdbcClient jdbc, Work work) implements KafkaCode.Ledger {
    @Override
    public void book(List<ConsumerRecord<String, String>> records) {
      for (ConsumerRecord<String, String> record : records) {
        String id = record.partition() + "-" + record.offset();
        if (jdbc.sql("SELECT id FROM booked WHERE id = ?")
            .param(id)
            .query()
            .listOfRows()
            .isEmpty()) {
          jdbc.sql("INSERT INTO booked VALUES (?)").param(id).update();
          work.run();
        }
      }
    }
  }

  static class WithoutATransaction {
    @Autowired Work work;

    @KafkaListener(topics = TOPIC, batch = "true")
    @DistributedLock(name = "account", key = "#{#records.![key()]}")
    public void onPayments(List<ConsumerRecord<String, String>> records) {
      work.run();
    }
  }

  /** The container begins a transaction of Kafka before it calls the listener. */
  static class InKafkasTransaction {
    @Autowired Work work;
    @Autowired KafkaTemplate<?, ?> kafka;

    @KafkaListener(topics = TOPIC)
    @Transactional("transactionManager")
    @DistributedLock(name = "account", key = "#{#payment.key()}")
    public void onPayment(ConsumerRecord<String, String> payment) {
      assertThat(kafka.inTransaction()).isTrue();
      work.run();
    }
  }

  static class NamingTheRecord {
    @Autowired Work work;

    @KafkaListener(topics = TOPIC, batch = "true")
    @Transactional
    @DistributedLock(name = "account", key = "#{#records.![key()]}")
    public void onPayments(List<ConsumerRecord<String, String>> records) {
      for (ConsumerRecord<String, String> record : records) {
        if (record.key().equals("bad")) {
          throw new BatchListenerFailedException("The record is invalid", record);
        }
        work.run();
      }
    }
  }

  @ImportAutoConfiguration({
    PropertyPlaceholderAutoConfiguration.class,
    IntegrationAutoConfiguration.class,
    ContextFunctionCatalogAutoConfiguration.class,
    CloudEventsFunctionExtensionConfiguration.class,
    BindingServiceConfiguration.class,
    FunctionConfiguration.class,
    ExtendedBindingHandlerMappingsProviderConfiguration.class
  })
  @Import({Accounts.class, KafkaCode.Errors.class})
  static class CloudStream {
    @Bean
    Consumer<String> payments(Accounts accounts) {
      return accounts::book;
    }
  }

  static class Accounts {
    @Autowired Work work;

    @Transactional
    @DistributedLock(name = "account", key = "#{#account}")
    public void book(String account) {
      work.run();
    }
  }

  @BeforeAll
  static void startBroker() {
    broker = new EmbeddedKafkaKraftBroker(1, 2, TOPIC);
    broker.brokerProperty("transaction.state.log.replication.factor", "1");
    broker.brokerProperty("transaction.state.log.min.isr", "1");
    broker.brokerProperty("transaction.state.log.num.partitions", "1");
    broker.setAdminTimeout(90);
    broker.afterPropertiesSet();
    admin = Admin.create(Map.of("bootstrap.servers", broker.getBrokersAsString()));
    producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", broker.getBrokersAsString(), "linger.ms", 60_000),
            new StringSerializer(),
            new StringSerializer());
  }

  @AfterAll
  static void stopBroker() {
    producer.close();
    admin.close();
    broker.destroy();
  }

  @Test
  void listener_withTheHandler_commitsEachRecordOnce() {
    try (var instances = start(List.of(), KafkaCode.Payments.class, KafkaCode.Errors.class)) {
      instances.assertOutcomes(KafkaIT::pay, NOTHING_IS_DROPPED);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"STOP | none | 2 | 2", "CRASH | none | 3 | 2"})
  void listener_thatStoresIds_commitsEachRecordOnceIfItsInstanceEnds(String outcome) {
    try (var instances =
        start(List.of(), KafkaCode.Payments.class, KafkaCode.Errors.class, LedgerWithIds.class)) {
      instances.jdbc().sql("CREATE TABLE booked (id VARCHAR(80) PRIMARY KEY)").update();

      instances.assertOutcome(KafkaIT::pay, outcome);
    }
  }

  @Test
  void listener_insideATransactionOfKafka_isNotRefused() throws Exception {
    List<String> settings = List.of("spring.kafka.producer.transaction-id-prefix=${instance}-");
    try (var instances = start(settings, InKafkasTransaction.class)) {
      pay(instances.first());

      assertThat(instances.commits()).isOne();
    }
  }

  @Test
  void listener_withoutTheHandler_dropsTheRecord() {
    try (var instances = start(List.of(), KafkaCode.Payments.class)) {
      instances.assertOutcomes(KafkaIT::pay, RECORD_IS_DROPPED);
    }
  }

  @Test
  void listener_withoutATransaction_commitsARecordTwiceOnlyIfItThrows() {
    try (var instances = start(List.of(), WithoutATransaction.class, KafkaCode.Errors.class)) {
      instances.assertOutcomes(
          KafkaIT::pay,
          """
          event          | exception | runs | commits
          LOSS_NOTICED   | none      | 2    | 2
          THROWS         | none      | 2    | 2
          """);
    }
  }

  @Test
  void recordWithoutAKey_sendsItsWholeBatchToTheDeadLetters() {
    try (var instances = start(List.of(), KafkaCode.Payments.class, KafkaCode.Errors.class)) {
      assertThatThrownBy(() -> send(instances.first(), null, "42")).isInstanceOf(DeadLetter.class);

      assertThat(instances.first().getBean(DeadLetters.class).offsets).hasSize(2);
      assertThat(instances.runs()).isZero();
    }
  }

  @Test
  void exceptionThatNamesARecord_dropsTheEarlierRecordsOfItsTransaction() {
    try (var instances = start(List.of(), NamingTheRecord.class, KafkaCode.Errors.class)) {
      assertThatThrownBy(() -> send(instances.first(), "good", "bad"))
          .isInstanceOf(DeadLetter.class);

      assertThat(instances.first().getBean(DeadLetters.class).offsets).hasSize(1);
      assertThat(instances.commits()).isZero();
    }
  }

  @Test
  void fullPoll_isProcessedUnderTheLocksOfAllItsKeys() throws Exception {
    try (var instances = start(List.of(), KafkaCode.Payments.class, KafkaCode.Errors.class)) {
      AtomicInteger held = new AtomicInteger();
      instances.duringNextWork(() -> held.set(HeldLock.current().size()));

      send(
          instances.first(),
          IntStream.range(0, FULL_POLL).mapToObj(String::valueOf).toArray(String[]::new));

      assertThat(held).hasValue(FULL_POLL);
    }
  }

  @Test
  void cloudStream_withTheSettings_commitsEachRecordOnce() {
    String settings = Document.named("docs/frameworks.md").code("properties").get(0);
    try (var instances = start(settings.lines().toList(), CloudStream.class)) {
      instances.assertOutcomes(KafkaIT::pay, NOTHING_IS_DROPPED);
    }
  }

  @Test
  void cloudStream_whoseInstanceEnds_commitsEachRecordOnce() {
    String settings = Document.named("docs/frameworks.md").code("properties").get(0);
    try (var instances = start(settings.lines().toList(), CloudStream.class)) {
      instances.assertOutcomes(KafkaIT::pay, INSTANCE_ENDS);
    }
  }

  @Test
  void cloudStream_withOnlyTheHandlersBean_dropsTheRecord() {
    try (var instances = start(List.of(), CloudStream.class)) {
      instances.assertOutcomes(KafkaIT::pay, RECORD_IS_DROPPED);
    }
  }

  private static TwoInstancesFixture start(List<String> settings, Class<?>... beans) {
    List<String> properties = new ArrayList<>(settings);
    properties.addAll(
        List.of(
            "spring.kafka.bootstrap-servers=" + broker.getBrokersAsString(),
            "spring.kafka.consumer.client-id=${instance}",
            "spring.kafka.consumer.group-id=" + GROUP,
            "spring.kafka.consumer.auto-offset-reset=earliest",
            "spring.kafka.consumer.heartbeat-interval=100ms",
            "spring.kafka.consumer.fetch-max-wait=50ms",
            "spring.cloud.function.definition=payments",
            "spring.cloud.stream.bindings.payments-in-0.destination=" + TOPIC,
            "spring.cloud.stream.bindings.payments-in-0.group=" + GROUP));
    return new TwoInstancesFixture(
        properties,
        Stream.concat(Stream.of(Application.class), Stream.of(beans)).toArray(Class<?>[]::new));
  }

  private static void pay(ApplicationContext instance) throws Exception {
    send(instance, "42");
  }

  /** Sends one batch to the instance, and waits until its offset is committed. */
  private static void send(ApplicationContext instance, @Nullable String... keys) throws Exception {
    DeadLetters deadLetters = instance.getBean(DeadLetters.class);
    TopicPartition partition = partitionOf(instance);
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (String key : keys) {
      sent.add(producer.send(new ProducerRecord<>(TOPIC, partition.partition(), key, "42")));
    }
    producer.flush();
    long offset = sent.get(keys.length - 1).get().offset();
    patiently().until(() -> committedOffset(partition) > offset);
    if (deadLetters.offsets.contains(offset)) {
      throw new DeadLetter();
    }
  }

  private static long committedOffset(TopicPartition partition) throws Exception {
    OffsetAndMetadata committed =
        admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get().get(partition);
    return committed == null ? 0 : committed.offset();
  }

  /** Waits until the two instances have one partition each. */
  private static TopicPartition partitionOf(ApplicationContext instance) {
    String name = instance.getEnvironment().getRequiredProperty("instance");
    ConsumerGroupDescription group =
        patiently()
            .ignoreExceptions() // The group may not exist yet.
            .until(
                () -> admin.describeConsumerGroups(List.of(GROUP)).all().get().get(GROUP),
                KafkaIT::isBalanced);
    return group.members().stream()
        .filter(member -> member.clientId().startsWith(name))
        .flatMap(member -> member.assignment().topicPartitions().stream())
        .findFirst()
        .orElseThrow();
  }

  private static boolean isBalanced(ConsumerGroupDescription group) {
    return group.members().stream()
        .map(member -> member.assignment().topicPartitions().size())
        .toList()
        .equals(List.of(1, 1));
  }
}
