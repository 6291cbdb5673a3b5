package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockHolder;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockQuery;
import io.holdfast.lock.LockReport;
import io.holdfast.lock.LockType;
import io.holdfast.lock.contract.ListContractTest;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RespClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The contract of lists on a quorum, and which nodes have to have a lock. */
@DisplayName("[embedded] Lists on a quorum")
@ExtendWith(QuorumWarmUp.class)
@Tag("ci")
class QuorumListIT extends ListContractTest {

  private static List<InMemoryRedis> servers;

  @BeforeAll
  static void start() {
    servers = Stream.generate(InMemoryRedis::start).limit(3).toList();
  }

  @AfterAll
  static void stop() {
    servers.forEach(InMemoryRedis::close);
  }

  @Override
  protected LockClient connect(String keyPrefix, String owner) {
    return connect(servers, keyPrefix, owner);
  }

  private static RedLockClient connect(List<InMemoryRedis> nodes, String keyPrefix, String owner) {
    RedLockClient client =
        RedLocks.builder()
            .uris(nodes.stream().map(InMemoryRedis::uri).toList())
            .keyPrefix(keyPrefix)
            .owner(owner)
            .nodeTimeout(Duration.ofSeconds(5))
            .longestLeaseTime(Duration.ofMinutes(2))
            .delayedRestart(DelayedRestart.NO_NODE)
            .connect();
    await().until(() -> client.status().voting() == 3);
    return client;
  }

  @Override
  protected void set(String key, String value) {
    servers.forEach(server -> set(server, key, value));
  }

  private static void set(InMemoryRedis server, String key, String value) {
    try (RespClient client = RespClient.connect(server.port())) {
      client.command("SET", key, value);
    }
  }

  /** Clients are asked through the first node. */
  @Override
  protected AutoCloseable subscribe(String channel) {
    RespClient frozen = RespClient.connect(servers.get(0).port());
    frozen.command("SUBSCRIBE", channel);
    return frozen;
  }

  @Override
  protected List<LockType> types() {
    return List.of(LockType.MUTEX, LockType.READ_WRITE, LockType.SEMAPHORE);
  }

  @Test
  @Tag("slow")
  void list_whileTheFirstNodeIsFrozen_comesFromTheOthers() {
    try (InMemoryRedis first = InMemoryRedis.start();
        RedLockClient client =
            connect(List.of(first, servers.get(1), servers.get(2)), "frozen", "operator")) {
      set("frozen:{job}", "4f2a");
      first.stop();

      LockList list =
          client.admin().list(LockQuery.of("", 10).withScanTimeout(Duration.ofMinutes(1)));
      first.resume();

      assertThat(list.locks()).map(LockList.Entry::lockName).containsExactly("job");
      assertThat(list.scanFailure()).isNull();
    }
  }

  @Test
  void inspect_ofASemaphore_hasAllHolders() throws InterruptedException {
    try (LockClient billing = connect("permits", "billing");
        LockClient shop = connect("permits", "shop");
        Lease one = billing.semaphore("job", 5).permit().acquire();
        Lease two = shop.semaphore(one.lockName(), 5).permits(2).acquire()) {
      LockReport report = shop.admin().inspect(LockType.SEMAPHORE, "job");

      assertThat(report.holders()).map(LockHolder::permits).containsExactlyInAnyOrder(1, 2);
      assertThat(report.highestFencingToken()).isGreaterThanOrEqualTo(two.fencingToken());
    }
  }

  @Test
  void keyOfAnotherType_isInspectedAsForeign() {
    for (InMemoryRedis server : servers) {
      try (RespClient other = RespClient.connect(server.port())) {
        other.command("HSET", "hash:{job}", "field", "1");
      }
    }
    try (LockClient client = connect("hash", "operator")) {
      assertThat(client.admin().inspect("job").holders())
          .map(LockHolder::state)
          .containsExactly(LockHolder.State.FOREIGN);
    }
  }

  @Test
  void keyOnOneNode_isListedAndInspected_onlyWhileAnotherNodeIsDown() {
    InMemoryRedis first = InMemoryRedis.start();
    try (first;
        RedLockClient client =
            connect(List.of(first, servers.get(1), servers.get(2)), "minority", "operator")) {
      set(servers.get(2), "minority:{job}", "4f2a");
      assertThat(client.admin().list("", 10).locks()).isEmpty();
      assertThat(client.admin().inspect("job").owner()).isNull();

      first.close();
      await().until(() -> client.status().voting() == 2);
      LockList list = client.admin().list("", 10);

      assertThat(list.locks()).map(LockList.Entry::lockName).containsExactly("job");
      assertThat(list.scanFailure()).isNull();
      assertThat(client.admin().inspect("job").owner()).isNotNull();
    }
  }
}
