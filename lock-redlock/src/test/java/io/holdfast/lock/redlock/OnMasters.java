package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.contract.SharedKindsContractTest;
import io.holdfast.lock.engine.locks.JobRecords;
import io.holdfast.lock.spi.JobUpdate;
import io.holdfast.lock.testkit.RealTime;
import io.holdfast.server.testing.RespClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The contracts of all kinds of locks that a quorum of masters has. */
abstract class OnMasters extends SharedKindsContractTest {

  private final Set<LockClient> impatientClients = ConcurrentHashMap.newKeySet();

  abstract List<String> uris();

  /** The timeout outlasts a pause. It can be at most half of the lease time. */
  @Override
  public LockClient newClient() {
    return connect(RealTime.RENEWED.leaseTime().dividedBy(2));
  }

  @Override
  public LockClient clientForShortLeases() {
    LockClient client = connect(Duration.ofSeconds(1));
    impatientClients.add(client);
    return client;
  }

  @Override
  public void takeBack(LockClient client) {
    if (impatientClients.remove(client)) {
      client.close();
    } else {
      super.takeBack(client);
    }
  }

  private LockClient connect(Duration nodeTimeout) {
    return RedLocks.builder()
        .uris(uris())
        .nodeTimeout(nodeTimeout)
        .longestLeaseTime(RealTime.OUTLASTS_WAITS)
        .connectTimeout(Duration.ofMinutes(1))
        // The masters have just been started, and no lock was granted before.
        .delayedRestart(DelayedRestart.NO_NODE)
        .connect();
  }

  @Test
  void synchronizersThatNeedOneServer_areRejected() {
    try (LockClient client = newClient()) {
      List<ThrowingCallable> rejected =
          List.of(
              () -> client.semaphore("x", 2).changeCapacity(3),
              () -> client.election("x").observe(leader -> {}),
              () -> assertThat(client.lock("x").tryReserve("ann", Duration.ofHours(1))).isTrue(),
              () -> client.lock("x").tryResume("ann").orElseThrow(),
              () -> client.latch("x", 2),
              () -> client.latch("x", 2, Duration.ofHours(1)),
              () -> client.election("x").leader());
      for (ThrowingCallable kind : rejected) {
        assertThatThrownBy(kind)
            .isInstanceOf(UnsupportedOperationException.class)
            .hasMessageMatching("The backend at .* does not support .*\\. Use .*");
      }
    }
  }

  @Test
  void jobRecord_isChangedOnlyIfItIsTheExpectedOne() {
    assertThat(changeJobRecord("", "Zürich\n1")).isEqualTo("Zürich\n1");
    assertThat(changeJobRecord("", "2")).isEqualTo("Zürich\n1");
    assertThat(changeJobRecord("Zürich\n1", "3")).isEqualTo("3");
  }

  private String changeJobRecord(String expected, String replacement) {
    LockClient client = client();
    try {
      JobUpdate update = new JobUpdate(expected, replacement, Duration.ofHours(1));
      return JobRecords.of(client)
          .orElseThrow()
          .send("job", update, (first, second, now) -> second)
          .toCompletableFuture()
          .join()
          .record();
    } finally {
      takeBack(client);
    }
  }

  @Test
  void retainedLocks_areRejected() {
    LockOptions retained = LockOptions.builder().retain(Duration.ofMinutes(1)).build();
    RedLocks.Builder byDefault = RedLocks.builder().uris(uris()).defaultOptions(retained);

    assertThatThrownBy(byDefault::connect).hasMessageContaining("a quorum cannot retain locks");
    try (LockClient client = newClient()) {
      assertThatThrownBy(() -> client.lock("x", retained))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageMatching("Locks at .* cannot be retained .* Remove retain from the options");
    }
  }

  @Override
  public void delete(LockType type, String lockName) {
    String suffix =
        switch (type) {
          case READ_WRITE -> ":rw";
          case SEMAPHORE -> ":permits";
          default -> "";
        };
    for (String uri : uris()) {
      try (RespClient client = RespClient.connect(URI.create(uri).getPort())) {
        client.command("DEL", "holdfast:{" + lockName + "}" + suffix);
      }
    }
  }
}
