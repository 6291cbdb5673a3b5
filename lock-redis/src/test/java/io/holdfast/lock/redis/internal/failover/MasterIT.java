package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.redis.internal.connection.Endpoint;
import io.holdfast.lock.redis.internal.failover.Route.Destination;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TestServer;
import io.holdfast.lock.redis.testing.TestServer.OnEmbedded;
import io.holdfast.lock.testkit.VirtualRuntime;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.protocol.ProtocolVersion;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Which server a {@link Master} accepts, and when it stops sending requests to one. The test
 * decides where the route leads, so that no second mechanism finds the right server.
 */
@DisplayName("[embedded] Master")
@Tag("ci")
class MasterIT extends ServerFixture implements OnEmbedded {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final ManualRoute route = new ManualRoute();
  private final AtomicInteger subscriptions = new AtomicInteger();
  private RedisClient client;
  private TestServer other;
  private Master master;

  private static final class ManualRoute implements Route {
    volatile CompletableFuture<Destination> destination = new CompletableFuture<>();
    volatile String formerMaster = "";
    volatile Runnable onMoved;
    final AtomicInteger lookups = new AtomicInteger();

    @Override
    public String description() {
      return "the route";
    }

    /** As the address of a load balancer, so the first session may lead to a replica. */
    @Override
    public boolean isFixed() {
      return true;
    }

    @Override
    public CompletionStage<Destination> find() {
      lookups.incrementAndGet();
      return destination;
    }

    @Override
    public boolean leadsTo(String address) {
      return !address.equals(formerMaster);
    }

    @Override
    public void onMoved(Runnable listener) {
      onMoved = listener;
    }
  }

  @BeforeEach
  void connectToTheServer() {
    other = closed(start());
    client = RedisClient.create();
    closed(client::shutdown);
    client.setOptions(ClientOptions.builder().autoReconnect(false).build());
    master =
        closed(new Master(route, new Endpoint("the route", client, TIMEOUT, "holdfast"), TIMEOUT));
    leadTo(at(server));
    master.connect();
  }

  private Route.Destination at(TestServer target) {
    return Route.Destination.at(client, RedisURI.create(target.uri()));
  }

  private void leadTo(Route.Destination destination) {
    route.destination = CompletableFuture.completedFuture(destination);
  }

  /** Makes each lookup wait until the test completes the result. */
  private CompletableFuture<Route.Destination> delayLookups() {
    CompletableFuture<Route.Destination> lookup = new CompletableFuture<>();
    closed(() -> lookup.cancel(false)); // Otherwise closing the master would wait.
    route.destination = lookup;
    return lookup;
  }

  private void announceMove() {
    route.formerMaster = server.uri();
    route.onMoved.run();
  }

  private void listen() {
    master.listen("inbox", message -> {}, subscriptions::incrementAndGet);
  }

  private CompletionStage<List<Long>> write() {
    return master.run(Scripts.HEALTH, new String[] {KEY});
  }

  private void awaitSessionAt(TestServer target) {
    inTime()
        .until(
            master::current, session -> session != null && session.address().equals(target.uri()));
  }

  /** The role and the connections are also checked every 20 seconds, in real time. */
  private static ConditionFactory beforeThePeriodicChecks() {
    return inTime().atMost(Duration.ofSeconds(18));
  }

  private static void demote(TestServer replica, TestServer of, boolean isReadOnly) {
    RawRedis redis = RawRedis.at(replica.port());
    redis.command("CONFIG", "SET", "replica-read-only", isReadOnly ? "yes" : "no");
    redis.command("REPLICAOF", "127.0.0.1", Integer.toString(of.port()));
  }

  private static BackendException failureOf(CompletionStage<?> request) {
    assertThat(request).failsWithin(TIMEOUT.dividedBy(2));
    return (BackendException)
        Stages.unwrap(request.handle((reply, failure) -> failure).toCompletableFuture().join());
  }

  // ---- the next server

  @Test
  void reconnect_toAWritableReplica_isRefused() {
    demote(other, server, /* isReadOnly= */ false);
    leadTo(at(other));

    server.kill();

    inTime().until(() -> master.connectionFailure().contains("is a replica"));
  }

  /** The keys of a lock have other names there, so older clients would not be excluded. */
  @Test
  void reconnect_toACluster_isRefused() {
    leadTo(at(closed(start("--cluster-enabled", "yes"))));

    server.kill();

    inTime().until(() -> master.connectionFailure().contains("has become a cluster"));
  }

  @Test
  void reconnect_whoseSubscriptionReachesAnotherServer_isRefused() {
    listen();
    inTime().until(() -> subscriptions.get() == 1);
    leadTo(new Route.Destination(server.uri(), at(server).commands(), at(other).messages()));

    command("CLIENT", "KILL", "TYPE", "normal");

    inTime().until(() -> master.connectionFailure().contains("two different servers"));
  }

  @Test
  void reconnect_toAServerThatWasReplacedMeanwhile_movesOn() {
    CompletableFuture<Route.Destination> lookup = delayLookups();
    command("CLIENT", "KILL", "TYPE", "normal");
    inTime().until(lookup::getNumberOfDependents, waiting -> waiting > 0);
    leadTo(at(other));
    route.formerMaster = server.uri();

    lookup.complete(at(server));

    awaitSessionAt(other);
  }

  /** The loss of a session that is not in use yet starts no search. */
  @Test
  void reconnect_thatIsLostBeforeItIsUsed_isRepeated() {
    listen();
    inTime().until(() -> subscriptions.get() == 1);
    CompletableFuture<StatefulRedisPubSubConnection<String, String>> messages =
        new CompletableFuture<>();
    StatefulRedisConnection<String, String> commands =
        client.connect(RedisURI.create(server.uri()));
    leadTo(
        new Route.Destination(
            server.uri(), () -> CompletableFuture.completedStage(commands), () -> messages));
    long checks = scriptsRun();
    announceMove();
    route.formerMaster = "";
    inTime().until(() -> scriptsRun() > checks);
    commands.sync().ping(); // The reply to the check of the scripts has arrived.
    leadTo(at(other));

    command("CLIENT", "KILL", "TYPE", "normal");
    inTime().until(() -> !commands.isOpen());
    messages.complete(client.connectPubSub(RedisURI.create(server.uri())));

    awaitSessionAt(other);
  }

  @Test
  void reconnect_reportsThatAnyKeyMayHaveChanged() {
    AtomicBoolean isReported = new AtomicBoolean();
    Session first = master.current();
    master.watch(key -> {
      Session now = master.current();
      isReported.compareAndSet(false, key == null && now != null && now != first);
    });
    // Without tracking, whose start would be reported too.
    client.setOptions(client.getOptions().mutate().protocolVersion(ProtocolVersion.RESP2).build());
    leadTo(at(other));

    server.kill();

    inTime().untilTrue(isReported);
  }

  @Test
  void reconnect_toAServerThatRefusesTracking_isNoLongerWatching() {
    assertThat(master.watch(key -> {})).isTrue();
    RawRedis.at(other.port()).command("ACL", "SETUSER", "default", "-client");
    leadTo(at(other));

    announceMove();

    awaitSessionAt(other);
    inTime().until(() -> !master.isWatching());
  }

  @Test
  void flushAll_afterAReconnect_reportsThatAnyKeyMayHaveChanged() {
    AtomicInteger reports = new AtomicInteger();
    master.watch(key -> reports.incrementAndGet());
    leadTo(at(other));
    announceMove();
    awaitSessionAt(other);
    inTime().ignoreExceptions().until(() -> master.track(KEY).toCompletableFuture().join() == 0);
    int before = reports.get();

    RawRedis.at(other.port()).command("FLUSHALL");

    inTime().until(() -> reports.get() > before);
  }

  // ---- leaving a server

  @Test
  void announcedMove_stopsRequests_beforeTheNextMasterIsFound() {
    var _ = delayLookups();

    announceMove();

    assertThat(failureOf(write()).isWithoutEffect()).isTrue();
  }

  @Test
  void announcedMove_failsTheRequestsInFlight_whichMayHaveRun() {
    var _ = delayLookups();
    server.stop();
    closed(server::resume);
    CompletionStage<List<Long>> request = write();

    announceMove();

    assertThat(request).isCompletedExceptionally();
    assertThat(failureOf(request).isWithoutEffect()).isFalse();
  }

  @Test
  void announcedMove_duringALookupThatHangs_startsAnother() {
    CompletableFuture<Route.Destination> lookup = delayLookups();
    command("CLIENT", "KILL", "TYPE", "normal");
    inTime().until(lookup::getNumberOfDependents, waiting -> waiting > 0);
    CompletableFuture<Route.Destination> next = delayLookups();

    announceMove();

    assertThat(next.getNumberOfDependents()).isPositive();
  }

  @Test
  void writeThatAReplicaRefuses_endsTheSession() {
    demote(server, other, /* isReadOnly= */ true);

    assertThat(failureOf(write())).hasMessageContaining("READONLY");

    beforeThePeriodicChecks().until(() -> master.current() == null);
  }

  @Test
  void demotedMaster_thatAcceptsWrites_isLeftAfterALaterCheckOfItsRole() {
    VirtualRuntime time = new VirtualRuntime();
    master.current().watchRole(time);
    time.advance(Duration.ofMinutes(1));
    assertThat(write()).succeedsWithin(TIMEOUT); // So the checks have their replies.
    demote(server, other, /* isReadOnly= */ false);
    leadTo(at(other));

    time.advance(Duration.ofSeconds(20));

    beforeThePeriodicChecks().until(() -> master.session() == 2);
    awaitSessionAt(other);
  }

  @Test
  void demotedMaster_thatAcceptsWrites_getsNoMoreWrites() {
    VirtualRuntime time = new VirtualRuntime();
    master.current().watchRole(time);
    demote(server, other, /* isReadOnly= */ false);

    time.advance(Duration.ofSeconds(20));

    beforeThePeriodicChecks().until(() -> route.lookups.get() > 2);
    assertThat(failureOf(write())).hasMessageContaining("is a replica");
  }

  // ---- messages

  @Test
  void lostConnectionForMessages_isSubscribedAgain() {
    listen();
    inTime().until(() -> subscriptions.get() == 1);

    command("CLIENT", "KILL", "TYPE", "pubsub");

    inTime().until(() -> subscriptions.get() == 2);
  }

  @Test
  void firstSubscription_thatFails_isRepeated() {
    command("ACL", "SETUSER", "default", "-subscribe");
    leadTo(at(other));

    listen();

    inTime().until(() -> subscriptions.get() == 1);
  }
}
