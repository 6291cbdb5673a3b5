package io.holdfast.examples.executablejar;

import static io.holdfast.examples.executablejar.ConditionalJobs.ANYWHERE;
import static io.holdfast.examples.executablejar.ConditionalJobs.EACH_SECOND;
import static io.holdfast.examples.executablejar.ConditionalJobs.WITH_CATCH_UP;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.executablejar.Journal.Event;
import io.holdfast.server.testing.RealRedis;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/**
 * Two services lead a Kafka listener container. The live one also leads a poller, and runs jobs
 * with a condition. They get SIGTERMs, calls of {@code stepDown()} and switches of the live
 * instance at random moments. {@code -Dholdfast.seed=N} repeats the actions and pauses of a run.
 */
@Tag("slow")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
class HandoverIT {

  private enum Action {
    SIGTERM_TO_LEADER,
    SIGTERM_TO_ANY,
    STEP_DOWN,
    SWITCH
  }

  @Nested
  class OneRedis extends Scenario {
    @Override
    String startRedis() {
      return "--holdfast.lock.redis.uri=" + startServer().uri();
    }
  }

  @Nested
  class Quorum extends Scenario {
    @Override
    String startRedis() {
      return List.of(startServer(), startServer(), startServer()).stream()
          .map(RealRedis::uri)
          .collect(joining(",", "--holdfast.lock.redlock.nodes=", ""));
    }
  }

  /** Plays the actions once. Each test then checks one promise in the journal. */
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  abstract static class Scenario {

    /** Longer than the ten seconds that {@code stop()} waits for a container. */
    private static final String SLOW_RECORD_MILLIS = "15000";

    // The records that the topic has before the services start.
    private static final String BOOKED_EARLIER = "1";
    private static final String WAITING = "2";

    private final long seed = Long.getLong("holdfast.seed", new Random().nextLong());
    private final Random random = new Random(seed);
    private final List<RealRedis> servers = new ArrayList<>();
    private final ScheduledExecutorService traffic = Executors.newSingleThreadScheduledExecutor();
    private final EmbeddedKafkaKraftBroker broker =
        new EmbeddedKafkaKraftBroker(1, 2, LeadingConsumer.TOPIC);
    private KafkaProducer<String, String> producer;
    private List<Event> events;
    private List<String> log;

    /** Returns the setting that names the servers. */
    abstract String startRedis();

    RealRedis startServer() {
      RealRedis server = RealRedis.start();
      servers.add(server);
      return server;
    }

    @BeforeAll
    @Timeout(value = 20, unit = MINUTES) // Services start, perhaps on a busy machine.
    void play(@TempDir Path folder) throws Exception {
      System.out.println("-Dholdfast.seed=" + seed);
      String redis = startRedis();
      startKafka();
      leaveTheStateOfAnEarlierVersion();
      var _ = traffic.scheduleWithFixedDelay(() -> send("50"), 0, 250, MILLISECONDS);
      try (BlueAndGreen services =
          new BlueAndGreen(
              folder,
              "--spring.profiles.active=consumer,jobs,live-leader",
              "--spring.kafka.bootstrap-servers=" + broker.getBrokersAsString(),
              redis)) {
        services.switchLiveInstance();
        services.recover();
        actAtRandom(services);
        stepDownDuringASlowRecord(services);
        events = services.journal.events();
        log = services.log();
      }
    }

    private void startKafka() {
      broker.brokerProperties(Map.of("group.initial.rebalance.delay.ms", "0"));
      broker.setAdminTimeout(90);
      broker.afterPropertiesSet();
      producer =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", broker.getBrokersAsString()),
              new StringSerializer(),
              new StringSerializer());
    }

    /** The service's consumer group has booked one record, and another one is waiting. */
    private void leaveTheStateOfAnEarlierVersion() throws Exception {
      for (String record : List.of(BOOKED_EARLIER, WAITING)) {
        producer.send(new ProducerRecord<>(LeadingConsumer.TOPIC, 0, null, record)).get();
      }
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.getBrokersAsString()))) {
        TopicPartition partition = new TopicPartition(LeadingConsumer.TOPIC, 0);
        admin
            .alterConsumerGroupOffsets("shop", Map.of(partition, new OffsetAndMetadata(1)))
            .all()
            .get();
      }
    }

    private void send(String millis) {
      var _ = producer.send(new ProducerRecord<>(LeadingConsumer.TOPIC, millis));
    }

    /** The actions come in pairs, so that the second may hit the handover that the first causes. */
    private void actAtRandom(BlueAndGreen services) throws Exception {
      List<Action> actions = new ArrayList<>(List.of(Action.SIGTERM_TO_ANY));
      actions.addAll(Collections.nCopies(3, Action.SIGTERM_TO_LEADER));
      actions.addAll(Collections.nCopies(8, Action.STEP_DOWN));
      actions.addAll(Collections.nCopies(8, Action.SWITCH));
      Collections.shuffle(actions, random);
      for (int i = 0; i < actions.size(); i++) {
        MILLISECONDS.sleep(random.nextInt(1_500));
        switch (actions.get(i)) {
          case SIGTERM_TO_LEADER -> services.terminate(services.leader());
          case SIGTERM_TO_ANY -> services.terminate(BlueAndGreen.NAMES.get(random.nextInt(2)));
          case STEP_DOWN -> services.stepDown(services.leader());
          case SWITCH -> services.switchLiveInstance();
        }
        if (i % 2 == 1) {
          services.recover();
        }
      }
    }

    private void stepDownDuringASlowRecord(BlueAndGreen services) throws Exception {
      int seen = services.journal.events().size();
      send(SLOW_RECORD_MILLIS);
      services.awaitAfter(
          seen, "the slow record", event -> event.detail().equals(SLOW_RECORD_MILLIS));
      String leader = services.leader();
      String follower = BlueAndGreen.otherThan(leader);
      seen = services.journal.events().size();

      services.stepDown(leader);

      services.awaitAfter(
          seen,
          "a record on " + follower,
          event ->
              event.type().equals(LeadingConsumer.RECORD) && event.instance().equals(follower));
    }

    @AfterAll
    void stop() {
      traffic.shutdownNow();
      if (producer != null) {
        producer.close();
      }
      broker.destroy();
      servers.forEach(RealRedis::close);
    }

    @Test
    void containers_neverRunAtOnce() {
      Set<String> running = new HashSet<>();
      for (Event event : events) {
        switch (event.type()) {
          case LeadingConsumer.STARTS -> {
            assertThat(running).as("consumers at %s, seed %s", event, seed).isEmpty();
            running.add(event.instance());
          }
          case LeadingConsumer.RECORD ->
              assertThat(running).as("consumers at %s", event).containsExactly(event.instance());
          case LeadingConsumer.STOPPED -> running.remove(event.instance());
          // A shutdown waits only for a limited time, and then leaves the term to expire.
          case BlueAndGreen.EXITED -> running.remove(event.detail());
          default -> {}
        }
      }
    }

    @Test
    void listener_continuesAtTheOffsetsOfTheApplicationsConsumerGroup() {
      assertThat(events)
          .filteredOn(event -> event.type().equals(LeadingConsumer.RECORD))
          .extracting(Event::detail)
          .contains(WAITING)
          .doesNotContain(BOOKED_EARLIER);
    }

    /** After each pair of actions, the play has also waited until the live instance polls. */
    @Test
    void pollers_neverRunAtOnce() {
      Set<String> polling = new HashSet<>();
      for (Event event : events) {
        if (event.type().equals(LiveLeader.BEGINS)) {
          assertThat(polling).as("pollers at %s, seed %s", event, seed).isEmpty();
          polling.add(event.instance());
        } else if (event.type().equals(LiveLeader.ENDS)) {
          polling.remove(event.instance());
        }
      }
    }

    @Test
    void leaderOfTheLiveInstance_causesNoWarning() {
      assertThat(log)
          .filteredOn(line -> line.contains("'poller'"))
          .isNotEmpty()
          .allMatch(line -> line.contains(" INFO "));
    }

    @Test
    void scheduledTimes_runAtMostOnce() {
      for (String job : List.of(EACH_SECOND, WITH_CATCH_UP, ANYWHERE)) {
        assertThat(events)
            .filteredOn(event -> event.type().equals(job))
            .extracting(Event::detail)
            .as("%s, seed %s", job, seed)
            .isNotEmpty()
            .doesNotHaveDuplicates();
      }
    }

    /**
     * A call that has passed its condition just before a switch still runs. So after a switch, a
     * job may have one more run on the former instance, for a time before that switch.
     */
    @Test
    void jobsWithACondition_neverRunOnAStandby() {
      for (String job : List.of(EACH_SECOND, WITH_CATCH_UP)) {
        Map<String, Instant> latestAllowed = new HashMap<>();
        for (Event event : events) {
          if (event.type().equals(Deployment.LIVE)) {
            latestAllowed.remove(event.detail());
          } else if (event.type().equals(BlueAndGreen.STANDBY)) {
            latestAllowed.put(event.detail(), event.time());
          } else if (event.type().equals(job) && latestAllowed.containsKey(event.instance())) {
            assertThat(Instant.parse(event.detail()))
                .as("%s on a standby, seed %s", event, seed)
                .isBefore(latestAllowed.put(event.instance(), Instant.EPOCH));
          }
        }
      }
    }
  }
}
