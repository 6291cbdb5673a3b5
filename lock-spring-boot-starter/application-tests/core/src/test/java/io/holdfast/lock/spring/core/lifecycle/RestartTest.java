package io.holdfast.lock.spring.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedReadWriteLock;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.Leader;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LeaderElection.Candidate;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.FreePort;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * What an application got from its lock client before its context was stopped and started again, as
 * the test framework does with a context that no test uses.
 */
@Tag("ci")
class RestartTest extends LockFixture {

  /** Records its callbacks. */
  private static class Recorder implements Candidate {

    private final List<String> events = new CopyOnWriteArrayList<>();

    @Override
    public void elected(Lease term) {
      events.add("elected");
    }

    @Override
    public void lost(LeaseLostException loss) {
      events.add("lost");
    }

    void awaitEvents(String... expected) {
      Awaitility.await().untilAsserted(() -> assertThat(events).containsExactly(expected));
    }
  }

  private static void restart(ConfigurableApplicationContext application) {
    application.stop();
    application.start();
  }

  @Test
  void campaign_keepsItsTerm() {
    application()
        .run(context -> {
          Recorder candidate = new Recorder();
          Candidacy candidacy =
              context.getBean(LockClient.class).election("leader").campaign(candidate);
          candidate.awaitEvents("elected");
          Lease term = candidacy.term().orElseThrow();

          restart(context.getSourceApplicationContext());

          assertThat(candidacy.term()).contains(term);
          assertThat(candidate.events).containsExactly("elected");
        });
  }

  @Test
  void tryHoldFor_outlastsARestart() {
    application()
        .run(context -> {
          DistributedLock guard = context.getBean(LockClient.class).lock("restart-guard");
          assertThat(guard.tryHoldFor(LEASE_TIME)).isTrue();

          restart(context.getSourceApplicationContext());

          assertThat(guard.tryHoldFor(LEASE_TIME)).isFalse();
          forceRelease("restart-guard");
        });
  }

  @Test
  void candidateThatResigned_doesNotCampaignAgain() {
    application()
        .run(context -> {
          LeaderElection election = context.getBean(LockClient.class).election("resigned");
          Recorder candidate = new Recorder();
          Candidacy candidacy = election.campaign(candidate);
          candidate.awaitEvents("elected");
          candidacy.resign();
          restart(context.getSourceApplicationContext());
          Recorder next = new Recorder();
          election.campaign(next);
          next.awaitEvents("elected");
          assertThat(candidate.events).containsExactly("elected");
          assertThat(candidacy.term()).isEmpty();
        });
  }

  @Test
  void observerOfAnElection_seesTheNextLeader() {
    application()
        .run(context -> {
          List<Optional<Leader>> seen = new CopyOnWriteArrayList<>();
          LeaderElection election = context.getBean(LockClient.class).election("observed");
          LeaderElection.Observation observation = election.observe(seen::add);
          restart(context.getSourceApplicationContext());
          try (Candidacy candidacy = election.campaign(new Recorder())) {
            Awaitility.await().until(() -> seen.stream().anyMatch(Optional::isPresent));
            assertThat(election.leader()).isPresent();
            // The observer may learn of the term before the candidate does.
            Awaitility.await().until(() -> candidacy.term().isPresent());
          }
          observation.close();
        });
  }

  @Test
  void everyKindOfLock_isUsableAgain() {
    application()
        .run(context -> {
          LockClient client = context.getBean(LockClient.class);
          DistributedLatch latch = client.latch("latch", 2);
          DistributedSemaphore semaphore = client.semaphore("permits", 2);
          DistributedReadWriteLock readWrite = client.readWriteLock("table");
          LockAdmin admin = client.admin();
          restart(context.getSourceApplicationContext());
          assertThat(latch.countDown("one")).isOne();
          try (Lease permit = semaphore.permits(1).acquire();
              Lease write = readWrite.writeLock().acquire()) {
            assertThat(permit.isHeld()).isTrue();
            assertThat(write.isHeld()).isTrue();
            assertThat(admin.localLeases()).hasSize(2);
          }
        });
  }

  @Test
  void campaignBeforeRedisCanBeReached_beginsWhenItCan() {
    int port = FreePort.next();
    bare()
        .withPropertyValues(
            "holdfast.lock.redis.uri=redis://127.0.0.1:" + port, "holdfast.lock.fail-fast=false")
        .run(context -> {
          Recorder candidate = new Recorder();
          Candidacy candidacy =
              context.getBean(LockClient.class).election("early").campaign(candidate);
          try (InMemoryRedis late = InMemoryRedis.builder().port(port).start()) {
            assertThat(late.port()).isEqualTo(port);
            candidate.awaitEvents("elected");
            candidacy.resign(); // Without Redis, the end of the context would wait for this.
          }
        });
  }
}
