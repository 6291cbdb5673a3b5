package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.internal.address.HostNames;
import io.holdfast.lock.redis.internal.address.PinningClient;
import io.holdfast.lock.redis.internal.connection.Endpoint;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TestServer;
import io.holdfast.lock.redis.testing.TestServer.OnEmbedded;
import io.holdfast.server.testing.MovingHost;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * When a {@link Master} follows its host name without a confirmation. The name has the other
 * address in a single answer at most, which confirms nothing.
 */
@DisplayName("[embedded] Host name of a master")
@Tag("ci")
@Execution(ExecutionMode.CONCURRENT) // Each test has its own servers, and mostly waits.
class MasterHostIT extends ServerFixture implements OnEmbedded {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private volatile RedisURI uri = RedisURI.create("redis://" + MovingHost.NAME);
  private TestServer other;
  private MovingHost host;
  private Master master;

  @BeforeEach
  void connectToTheServer() {
    other = closed(start());
    host = closed(new MovingHost(server.port()));
    master = connectByName();
  }

  private Master connectByName() {
    RedisClient client = new PinningClient(host.resources(), uri, new HostNames());
    closed(client::shutdown);
    client.setOptions(ClientOptions.builder().autoReconnect(false).build());
    Master connected =
        closed(
            new Master(
                Route.through(client, () -> uri, "the name"),
                new Endpoint("the name", client, TIMEOUT, "holdfast"),
                TIMEOUT));
    connected.connect();
    return connected;
  }

  private void awaitTheOtherServer() {
    String info = RawRedis.at(other.port()).command("INFO", "server");
    inTime()
        .until(
            master::current,
            session -> session != null && info.contains("run_id:" + session.runId().join() + "\r"));
  }

  private static void demote(TestServer replica, TestServer of) {
    RawRedis.at(replica.port()).command("REPLICAOF", "127.0.0.1", Integer.toString(of.port()));
  }

  @Test
  void demotedMaster_isLeftAtTheFirstAnswer() {
    demote(server, other);

    host.answerOnce(other.port());

    awaitTheOtherServer();
  }

  @Test
  void name_afterAReconnect_isStillChecked() {
    reconnect();

    inTime().until(host.nextCheck());
  }

  /** As when Sentinels report the name of the new master, while the old master is still up. */
  @Test
  void anotherName_doesNotLeadToTheLastGoodAddress() {
    uri = RedisURI.create("redis://" + MovingHost.NAME + ":6380");
    host.pointAt(other.port());

    String runId = reconnect().runId().join();

    assertThat(RawRedis.at(other.port()).command("INFO", "server"))
        .contains("run_id:" + runId + "\r");
  }

  private Session reconnect() {
    Session first = master.current();
    command("CLIENT", "KILL", "TYPE", "normal");
    return inTime().until(master::current, session -> session != null && session != first);
  }

  @Test
  void silentMaster_isLeftAtTheFirstAnswer() {
    master.current().runId().join(); // A probe compares it.
    server.stop();
    closed(server::resume);

    host.answerOnce(other.port());

    awaitTheOtherServer();
  }

  @Test
  void replicaAtTheNewAddress_doesNotEndTheSession() {
    TestServer unknownMaster = closed(start());
    demote(server, unknownMaster);
    demote(other, unknownMaster);
    Session session = master.current();

    host.answerOnce(other.port());

    inTime().until(host.nextCheck());
    assertThat(master.current()).isSameAs(session);
  }

  /** The connection that waits for replicas must reach the master that grants the locks. */
  @Test
  void follow_movesToTheServerOfTheLeader() {
    host.pointAt(other.port());
    Master leader = connectByName();
    host.hang();

    master.follow(leader);

    awaitTheOtherServer();
  }

  @Test
  void formerMaster_isLeftBeforeTheNextSessionIsOpen() {
    host.pointAt(other.port());
    Master leader = connectByName();
    // Only a session has a subscription, so the probe succeeds and no session does.
    AtomicBoolean isSubscribed = new AtomicBoolean();
    master.listen("inbox", message -> {}, () -> isSubscribed.set(true));
    inTime().untilTrue(isSubscribed);
    RawRedis.at(other.port()).command("ACL", "SETUSER", "default", "-subscribe");

    master.follow(leader);

    inTime().until(() -> master.current() == null);
  }
}
