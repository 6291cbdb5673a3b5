package io.holdfast.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.testing.VirtualClient;
import io.holdfast.server.testing.VirtualServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiryTest {

  @Test
  void expiredKey_isNeverReturned() {
    VirtualServer server = new VirtualServer();
    VirtualClient client = server.client();
    client.line("SET k v PX 100");

    server.advance(Duration.ofMillis(100));
    assertThat(client.line("PTTL k")).isEqualTo(":0\r\n");
    server.advance(Duration.ofMillis(1));

    assertThat(client.line("GET k")).isEqualTo("$-1\r\n");
  }

  @Test
  void periodicExpiry_removesKeysWithoutAccess() {
    VirtualServer server = new VirtualServer();
    VirtualClient client = server.client();
    for (int i = 0; i < 1_000; i++) {
      client.line("SET k" + i + " v PX 10");
    }

    server.advance(Duration.ofSeconds(1));

    assertThat(client.line("DBSIZE")).isEqualTo(":0\r\n");
    assertThat(server.engine().stats().expiredKeys()).isEqualTo(1_000);
  }

  @Test
  void expiry_ofSeveralKeysAtOnce_propagatesThemSeparately() {
    VirtualServer server = new VirtualServer();
    VirtualClient client = server.client();
    client.line("MSET a 1 b 2");
    client.line("PEXPIRE a 10");
    client.line("PEXPIRE b 10");
    List<Integer> unitSizes = new ArrayList<>();
    server.engine().unit().sink(commands -> unitSizes.add(commands.size()));

    server.advance(Duration.ofSeconds(1));

    assertThat(unitSizes).containsExactly(1, 1);
  }

  @Test
  void expiry_ofKeysInManyDatabases_removesAll() {
    VirtualServer server = new VirtualServer();
    VirtualClient client = server.client();
    for (int i = 0; i < 16; i++) {
      client.line("SELECT " + i);
      client.line("SET k v PX 10");
    }

    server.advance(Duration.ofSeconds(1));

    assertThat(client.line("INFO keyspace")).doesNotContain("keys=");
  }

  @Test
  void expiry_withNotificationsFromConfig_notifiesSubscribers() {
    VirtualServer server = new VirtualServer("notify-keyspace-events", "Ex");
    VirtualClient subscriber = server.client();
    subscriber.line("SUBSCRIBE __keyevent@0__:expired");
    server.client().line("SET k v PX 10");

    server.advance(Duration.ofSeconds(1));

    assertThat(subscriber.read()).endsWith("__keyevent@0__:expired\r\n$1\r\nk\r\n");
  }

  @Test
  void periodicExpiry_withoutVolatileKeys_schedulesNoTimer() {
    VirtualServer server = new VirtualServer();
    server.client().line("SET k v PX 10");

    server.advance(Duration.ofSeconds(1));

    assertThat(server.host().pendingTimers()).isZero();
  }

  @Test
  void timedExpiry_removesEachKeyOnTime() {
    VirtualServer server = new VirtualServer("holdfast-expiry", "timed");
    VirtualClient client = server.client();
    client.line("SET a v PX 1000");
    client.line("SET b v PX 1010");

    server.advance(Duration.ofMillis(1_001));

    assertThat(client.line("DBSIZE")).isEqualTo(":1\r\n");
  }

  @Test
  void timedExpiry_atTheLastPossibleTime_isAccepted() {
    VirtualClient client = new VirtualServer("holdfast-expiry", "timed").client();
    client.line("SET k v");

    assertThat(client.line("PEXPIREAT k " + Long.MAX_VALUE)).isEqualTo(":1\r\n");
  }

  @Test
  void timedExpiry_changedTtl_isRespected() {
    VirtualServer server = new VirtualServer("holdfast-expiry", "timed");
    VirtualClient client = server.client();
    client.line("SET k v PX 10");
    client.line("PEXPIRE k 1000");

    server.advance(Duration.ofMillis(900));
    assertThat(client.line("DBSIZE")).isEqualTo(":1\r\n");
    server.advance(Duration.ofMillis(101));

    assertThat(client.line("DBSIZE")).isEqualTo(":0\r\n");
  }

  @Test
  void expiry_overManyDays_removesAllKeys() {
    VirtualServer server = new VirtualServer();
    VirtualClient client = server.client();
    for (int i = 0; i < 24; i++) {
      client.line("SET hour" + i + " v EX " + i * 3_600 + 1);
    }

    server.advance(Duration.ofDays(10));

    assertThat(client.line("DBSIZE")).isEqualTo(":0\r\n");
  }

  @Test
  void wallClock_jumpsForward_keysExpire() {
    VirtualServer server = new VirtualServer();
    VirtualClient client = server.client();
    client.line("SET k v EX 60");

    server.host().jump(Duration.ofMinutes(2));

    assertThat(client.line("GET k")).isEqualTo("$-1\r\n");
  }
}
