package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.StandIn;
import io.holdfast.lock.redis.testing.TestServer;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import io.holdfast.server.faults.ServerFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One moving client, the canary, runs beside old clients while its new Redis grants no locks. */
@DisplayName("[embedded]")
@Tag("ci")
class MoveOutageIT {

  private static final String NAME = "order";
  private static final Duration HOUR = Duration.ofHours(1);
  private static final LockOptions OUTLASTS_THE_TEST =
      LockOptions.builder().leaseTime(HOUR).waitTime(HOUR).build();

  private final InMemoryRedis oldRedis = InMemoryRedis.start();
  private final List<InMemoryRedis> newServers = new ArrayList<>();
  private final List<LockClient> clients = new ArrayList<>();

  enum Outage {
    DOWN,
    FROZEN,
    FULL,
    QUARANTINE
  }

  @AfterEach
  void stop() {
    clients.forEach(LockClient::close);
    newServers.forEach(InMemoryRedis::close);
    oldRedis.close();
  }

  private static RedisLocks.Builder redis(InMemoryRedis server) {
    return RedisContract.patient()
        .uri(server.uri())
        .connectTimeout(Duration.ofMinutes(1))
        .defaultOptions(OUTLASTS_THE_TEST);
  }

  private LockClient closedLater(LockClient client) {
    clients.add(client);
    return client;
  }

  private LockClient oldClient() {
    return closedLater(redis(oldRedis).connect());
  }

  private LockClient canary(Outage outage) {
    Stream.generate(InMemoryRedis::start)
        .limit(outage == Outage.QUARANTINE ? 3 : 1)
        .forEach(newServers::add);
    if (outage == Outage.QUARANTINE) {
      return closedLater(
          RedLocks.builder()
              .uris(newServers.stream().map(InMemoryRedis::uri).toList())
              .connectTimeout(Duration.ofMinutes(1))
              .longestLeaseTime(HOUR)
              .defaultOptions(OUTLASTS_THE_TEST)
              .previous(redis(oldRedis)::connect)
              .connect());
    }
    InMemoryRedis newRedis = newServers.get(0);
    LockClient canary =
        redis(newRedis)
            .requestTimeout(Duration.ofSeconds(3))
            .previous(redis(oldRedis)::connect)
            .connect();
    switch (outage) {
      case DOWN -> newRedis.inject(new ServerFault.Crash());
      case FROZEN -> newRedis.stop();
      default -> limitMemory(newRedis, "1");
    }
    return closedLater(canary);
  }

  private static void limitMemory(InMemoryRedis server, String bytes) {
    assertThat(RawRedis.at(server.uri()).command("CONFIG", "SET", "maxmemory", bytes))
        .startsWith("+OK");
  }

  private void end(Outage outage) {
    switch (outage) {
      case DOWN -> newServers.get(0).heal(new ServerFault.Crash());
      case FROZEN -> newServers.get(0).resume();
      default -> limitMemory(newServers.get(0), "0");
    }
  }

  private void awaitWaiter(LockType type) {
    await().until(() -> RedisContract.hasWaiterAt(oldRedis.uri(), type, NAME));
  }

  /** Returns the call of the canary, after the previous half was handed over to that call. */
  private CompletableFuture<Lease> handOverTo(LockClient canary) throws InterruptedException {
    Lease holder = oldClient().lock(NAME).acquire();
    CompletableFuture<Lease> call = canary.lock(NAME).acquireAsync().toCompletableFuture();
    awaitWaiter(LockType.MUTEX);
    holder.release();
    return call;
  }

  @ParameterizedTest
  @EnumSource
  void oldClient_queuedBehindTheCanary_getsTheLock(Outage outage) throws InterruptedException {
    CompletableFuture<Lease> ofCanary = handOverTo(canary(outage));

    CompletableFuture<Lease> ofOld = oldClient().lock(NAME).acquireAsync().toCompletableFuture();

    await().until(ofOld::isDone);
    assertThat(ofOld).isCompleted();
    assertThat(ofCanary).isNotDone();
  }

  @ParameterizedTest
  @EnumSource
  void oldCandidate_queuedBehindTheCanary_leads(Outage outage) {
    Candidacy leader = oldClient().election(NAME).campaign(term -> {});
    await().until(() -> leader.term().isPresent());
    canary(outage).election(NAME).campaign(term -> {});
    awaitWaiter(LockType.ELECTION);
    Candidacy next = oldClient().election(NAME).campaign(term -> {});

    leader.resign();

    await().until(() -> next.term().isPresent());
  }

  @ParameterizedTest
  @EnumSource(names = {"DOWN", "FROZEN", "FULL"})
  void canary_newRedisIsBack_getsTheLock(Outage outage) throws InterruptedException {
    CompletableFuture<Lease> ofCanary = handOverTo(canary(outage));
    CompletableFuture<Lease> ofOld = oldClient().lock(NAME).acquireAsync().toCompletableFuture();
    await().until(ofOld::isDone);
    ofOld.join().release();

    end(outage);

    await().until(ofCanary::isDone);
    assertThat(ofCanary).isCompleted();
  }

  @Test
  void canary_oneMasterOfTheNewClusterIsFull_getsTheLocksOfTheOtherMasters() throws Exception {
    try (ClusterTopology cluster = Topology.cluster(3, 0)) {
      RedisLocks.Builder builder = RedisContract.patient().cluster();
      cluster.uris().forEach(builder::uri);
      InMemoryRedis full = cluster.masterOf(NAME);
      String otherName =
          Stream.of("a", "b", "c")
              .filter(name -> cluster.masterOf(name).port() != full.port())
              .findFirst()
              .orElseThrow();
      try (LockClient canary =
          builder
              .connectTimeout(Duration.ofMinutes(1))
              .previous(redis(oldRedis)::connect)
              .connect()) {
        limitMemory(full, "1");
        assertThatThrownBy(canary.lock(NAME)::tryAcquire).hasMessageContaining("OOM");

        assertThat(canary.lock(otherName).tryAcquire()).isPresent();
      }
    }
  }

  /** The proxy has a hash function of its own, so one slot can have locks on different shards. */
  @Test
  void canary_oneHiddenShardIsFull_getsTheLocksOfTheOtherShards() throws Exception {
    try (StandIn proxy = StandIn.Service.SHARDING_PROXY.start(TestServer::embedded);
        LockClient newClient = proxy.client().connect();
        LockClient canary = proxy.client().previous(redis(oldRedis)::connect).connect()) {
      RawRedis.at(proxy.servers().get(0).port()).command("CONFIG", "SET", "maxmemory", "1");
      List<String> names = IntStream.range(0, 40).mapToObj(i -> NAME + i).toList();
      List<String> available = grantedLocks(newClient, names);

      assertThat(available).isNotEmpty().hasSizeLessThan(names.size());
      assertThat(grantedLocks(canary, names)).isEqualTo(available);
    }
  }

  private static List<String> grantedLocks(LockClient client, List<String> names)
      throws InterruptedException {
    List<String> granted = new ArrayList<>();
    for (String name : names) {
      try {
        client.lock(name).tryAcquire().orElseThrow().release();
        granted.add(name);
      } catch (LockUnavailableException e) {
        assertThat(e).hasMessageContaining("OOM");
      }
    }
    return granted;
  }
}
