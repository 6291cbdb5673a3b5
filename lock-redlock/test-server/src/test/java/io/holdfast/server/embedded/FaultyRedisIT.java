package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.server.faults.Fault;
import io.holdfast.server.faults.FaultScript;
import io.holdfast.server.faults.LinkFault;
import io.holdfast.server.faults.ServerFault;
import io.holdfast.server.testing.RespClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The effect of each fault on a client, over sockets. */
@Tag("ci")
class FaultyRedisIT {

  private static final String OK = "+OK\r\n";
  private static final String NO_REPLY = "";

  private final InMemoryRedis server =
      InMemoryRedis.builder().config("appendonly", "yes").config("appendfsync", "no").start();
  private final FaultyRedis redis = FaultyRedis.inFrontOf(server);
  private RespClient client;

  @BeforeEach
  void connect() {
    client = RespClient.connect(redis.port());
    assertThat(client.command("SET", "key", "1")).isEqualTo(OK);
  }

  @AfterEach
  void close() {
    client.close();
    redis.close();
    server.close();
  }

  private static String command(int port, String... args) {
    try (RespClient other = RespClient.connect(port)) {
      return other.command(args);
    }
  }

  private static void request(RespClient client, String line) {
    client.send((line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
  }

  private void inject(String fault) {
    redis.inject(Fault.parse(fault));
  }

  // ---- link faults

  @ParameterizedTest
  @ValueSource(strings = {"cut requests", "cut replies", "stop"})
  void requestDuringFault_receivesItsReplyAfterHealing(String fault) {
    inject(fault);
    request(client, "INCR key");
    // Another connection through the same proxy proves that the request is not merely delayed.
    try (RespClient other = RespClient.connect(redis.port())) {
      request(other, "PING");
      assertThat(other.hasReply()).isFalse();

      redis.heal();

      assertThat(other.reply()).isEqualTo("+PONG\r\n");
    }
    assertThat(client.reply()).isEqualTo(":2\r\n");
  }

  @Test
  void cutReplies_requestsAreStillExecuted() {
    inject("cut replies");

    request(client, "INCR key");

    await().until(() -> command(server.port(), "GET", "key").equals("$1\r\n2\r\n"));
    assertThat(client.hasReply()).isFalse();
  }

  @Test
  void loseReply_executesTheCommandAndClosesTheConnection() {
    inject("lose reply to incr");

    assertThat(client.command("GET", "key")).isEqualTo("$1\r\n1\r\n");
    assertThat(client.command("INCR", "key")).isEqualTo(NO_REPLY);

    assertThat(command(redis.port(), "GET", "key")).isEqualTo("$1\r\n2\r\n");
    assertThat(redis.triggeredFaults()).containsExactly(new LinkFault.LoseReply("incr"));
  }

  @Test
  void duplicate_executesTheCommandTwiceAndRepliesOnce() {
    inject("duplicate request with INCR");

    assertThat(client.command("INCR", "key")).isEqualTo(":2\r\n");
    assertThat(client.command("GET", "key")).isEqualTo("$1\r\n3\r\n");
  }

  @Test
  void leadTo_redirectsOnlyNewConnections() {
    try (InMemoryRedis other = InMemoryRedis.start()) {
      redis.leadTo("127.0.0.1", other.port());

      assertThat(command(redis.port(), "EXISTS", "key")).isEqualTo(":0\r\n");
      assertThat(client.command("EXISTS", "key")).isEqualTo(":1\r\n");
    }
  }

  @Test
  void reset_closesConnectionsAndAcceptsNewOnes() {
    inject("reset connections");

    assertThat(client.reply()).isEqualTo(NO_REPLY);
    assertThat(command(redis.port(), "PING")).isEqualTo("+PONG\r\n");
  }

  @Test
  void refuse_closesNewConnectionsAndKeepsExistingOnes() {
    inject("refuse connections");

    assertThat(command(redis.port(), "PING")).isEqualTo(NO_REPLY);
    assertThat(client.command("PING")).isEqualTo("+PONG\r\n");

    redis.heal();
    assertThat(command(redis.port(), "PING")).isEqualTo("+PONG\r\n");
  }

  @Test
  void drop_silencesConnectionsForeverAndAcceptsNewOnes() {
    inject("drop connections");
    redis.heal();

    request(client, "INCR key");

    assertThat(command(redis.port(), "GET", "key")).isEqualTo("$1\r\n1\r\n");
    assertThat(client.hasReply()).isFalse();
  }

  // ---- server faults

  @Test
  void crash_afterHealing_writtenDataIsRestored() {
    inject("crash");
    assertThat(client.reply()).isEqualTo(NO_REPLY);
    assertThat(command(redis.port(), "PING")).isEqualTo(NO_REPLY);

    redis.heal();

    assertThat(command(redis.port(), "GET", "key")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void losePower_losesUnsyncedData() {
    inject("lose power");
    redis.heal();

    assertThat(command(redis.port(), "GET", "key")).isEqualTo("$-1\r\n");
  }

  @Test
  void losePower_keepsSyncedData() {
    client.command("CONFIG", "SET", "appendfsync", "always");
    client.command("SET", "key", "2");

    inject("lose power");
    redis.heal();

    assertThat(command(redis.port(), "GET", "key")).isEqualTo("$1\r\n2\r\n");
  }

  @Test
  void clockJumps_keysExpire() {
    client.command("SET", "key", "1", "PX", "60000");

    inject("clock jumps 1h");

    assertThat(client.command("GET", "key")).isEqualTo("$-1\r\n");
  }

  @Test
  void clockRunsFast_keysExpireFaster() {
    client.command("SET", "key", "1", "PX", "3600000");
    inject("clock runs at 10");

    long before = timeToLive();
    long start = System.nanoTime();
    await().until(() -> System.nanoTime() - start > 20_000_000);

    assertThat(before - timeToLive()).isGreaterThan(10 * 20 - 2);
  }

  private long timeToLive() {
    return Long.parseLong(client.command("PTTL", "key").substring(1).strip());
  }

  @ParameterizedTest
  @ValueSource(strings = {"disk is full", "disk fails"})
  void diskFault_writesAreRejectedUntilHealed(String fault) {
    inject(fault);
    await().until(() -> client.command("SET", "key", "2").startsWith("-MISCONF"));

    redis.heal();

    await().until(() -> client.command("SET", "key", "3").equals(OK));
  }

  @ParameterizedTest
  @ValueSource(strings = {"return redis.call('set','key','2')", "#!lua\nreturn 1"})
  void diskFault_scriptsThatMayWriteAreRejected(String script) {
    inject("disk fails");
    await().until(() -> client.command("SET", "key", "2").startsWith("-MISCONF"));

    assertThat(client.command("EVAL", script, "0")).startsWith("-MISCONF");
    assertThat(client.command("EVAL", "return redis.call('get','key')", "0"))
        .isEqualTo(client.command("GET", "key"));
  }

  @Test
  void promote_replicaAcceptsWrites() {
    try (Topology topology = Topology.primaryWithReplicas(1)) {
      InMemoryRedis replica = topology.replicas().get(0);
      assertThat(command(replica.port(), "SET", "key", "2")).startsWith("-READONLY");

      replica.inject(new ServerFault.Promote());

      assertThat(command(replica.port(), "SET", "key", "2")).isEqualTo(OK);
    }
  }

  // ---- fault scripts

  @Test
  void play_afterRequests_appliesTheFaultToTheNextOne() {
    redis.play(FaultScript.parse("after 2 requests: lose reply"));

    assertThat(client.command("INCR", "key")).isEqualTo(":2\r\n");
    assertThat(client.command("INCR", "key")).isEqualTo(":3\r\n");
    assertThat(client.command("INCR", "key")).isEqualTo(NO_REPLY);
    assertThat(command(redis.port(), "GET", "key")).isEqualTo("$1\r\n4\r\n");
  }

  @Test
  void play_withDuration_healsAutomatically() {
    redis.play(FaultScript.parse("at 0s, for 50ms: crash"));

    assertThat(client.reply()).isEqualTo(NO_REPLY);

    await().until(() -> command(redis.port(), "GET", "key").equals("$1\r\n1\r\n"));
  }

  @Test
  void play_manyRandomFaults_serverWorksAfterHealing() {
    FaultScript script = FaultScript.parse("30 faults within 500ms, seed 7");
    redis.play(script);

    await()
        .until(() ->
            redis.triggeredFaults().size() >= 25); // Some wait for a request that is never sent.
    redis.heal();

    await() // A late fault may drop the reply to the first request.
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .until(() -> command(redis.port(), "GET", "key").equals("$1\r\n1\r\n"));
  }

  // ---- external servers

  @Test
  void crash_ofExternalServer_isRejected() {
    try (FaultyRedis any = FaultyRedis.inFrontOf("127.0.0.1", server.port())) {
      assertThat(command(any.port(), "GET", "key")).isEqualTo("$1\r\n1\r\n");
      assertThatThrownBy(() -> any.inject(new ServerFault.Crash()))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage(
              "'crash' can only happen to an embedded server, and 127.0.0.1:%d is not known to be"
                  + " one",
              server.port());
    }
  }
}
