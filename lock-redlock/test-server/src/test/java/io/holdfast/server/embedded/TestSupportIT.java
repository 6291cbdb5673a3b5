package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.server.testing.RespClient;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Snapshots, resets and recordings: what a test does with its server apart from sending commands.
 */
@Tag("ci")
class TestSupportIT {

  private static final String LIBRARY =
      "#!lua name=mine\nredis.register_function('one', function() return 1 end)";

  private final InMemoryRedis server = InMemoryRedis.start();
  private final RespClient client = RespClient.connect(server.port());

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  private String digest() {
    return client.command("DEBUG", "DIGEST");
  }

  private void fill() {
    client.command("SET", "text", "a\r\nb");
    client.command("SET", "passing", "v", "EX", "100");
    client.command("ZADD", "sorted", "1.5", "one", "2", "two");
    client.command("XADD", "stream", "1-1", "field", "value");
    client.command("XGROUP", "CREATE", "stream", "group", "0");
    client.command("FUNCTION", "LOAD", LIBRARY);
    client.command("SELECT", "3");
    client.command("RPUSH", "list", "1", "2");
    client.command("SELECT", "0");
  }

  @Test
  void restore_replacesTheDataWithTheSnapshot() {
    fill();
    String digest = digest();
    Snapshot before = server.snapshot();
    client.command("DEL", "text", "stream");
    client.command("SET", "another", "v");
    client.command("FUNCTION", "FLUSH");

    server.restore(before);

    assertThat(digest()).isEqualTo(digest);
    assertThat(client.command("FCALL", "one", "0")).isEqualTo(":1\r\n");
    assertThat(client.command("TTL", "passing")).matches(":(100|9\\d)\r\n");
  }

  @Test
  void snapshot_canBeRestoredOnAnotherServer() {
    fill();
    try (InMemoryRedis other = InMemoryRedis.start();
        RespClient otherClient = RespClient.connect(other.port())) {
      other.restore(server.snapshot());

      assertThat(otherClient.command("DEBUG", "DIGEST")).isEqualTo(digest());
    }
  }

  @Test
  void restore_onServerWithFewerDatabases_reportsTheError() {
    fill();
    try (InMemoryRedis small = InMemoryRedis.builder().config("databases", "1").start()) {
      assertThatThrownBy(() -> small.restore(server.snapshot()))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("DB index is out of range");
    }
  }

  @Test
  void reset_removesAllData_andKeepsConnectionsAndConfiguration() {
    fill();
    client.command("CONFIG", "SET", "maxmemory", "10mb");

    server.reset();

    assertThat(client.command("DBSIZE")).isEqualTo(":0\r\n");
    assertThat(client.command("FUNCTION", "LIST")).isEqualTo("*0\r\n");
    assertThat(client.command("CONFIG", "GET", "maxmemory")).contains("10485760");
  }

  @Test
  void advance_removesAllExpiredKeysBeforeItReturns() {
    for (int i = 0; i < 1_000; i++) {
      client.command("SET", "lasting" + i, "v", "EX", "7200");
    }
    client.command("SET", "second", "v", "EX", "20");
    client.command("SET", "first", "v", "EX", "10");
    client.command("CONFIG", "SET", "notify-keyspace-events", "Ex");
    client.command("SUBSCRIBE", "__keyevent@0__:expired");

    server.advance(Duration.ofHours(1));

    assertThat(server.ask("DBSIZE")).isEqualTo(":1000\r\n");
    assertThat(client.reply()).contains("first");
    assertThat(client.reply()).contains("second");
  }

  @Test
  void recording_containsCommandsSentWhileItRan() {
    client.command("SET", "before", "v");
    Recording recording = server.record();
    client.command("set", "k", "v");
    client.command("EVAL", "return redis.call('GET', 'k')", "0");
    recording.close();
    client.command("SET", "after", "v");

    assertThat(recording.commands())
        .containsExactly(
            List.of("set", "k", "v"), List.of("EVAL", "return redis.call('GET', 'k')", "0"));
  }
}
