package io.holdfast.server.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Client-side caching tracks the keys that a script reads for the client that runs it. */
@Tag("ci")
class ScriptTrackingIT {

  /** Tests that run on the embedded and on a real server. */
  abstract static class OnServer {

    private static final String PONG = "+PONG\r\n";

    private RespClient reader;
    private RespClient writer;

    /** Starts a server and returns its port. */
    abstract int start();

    /** Returns whether it tracks what scripts read, as since Redis 7.2. */
    abstract boolean tracksWhatIsRead();

    abstract void stop();

    @BeforeEach
    void track() {
      int port = start();
      reader = RespClient.connect(port);
      writer = RespClient.connect(port);
      assertThat(reader.command("HELLO", "3")).startsWith("%");
      assertThat(reader.command("CLIENT", "TRACKING", "ON", "NOLOOP")).isEqualTo("+OK\r\n");
    }

    @AfterEach
    void disconnect() {
      reader.close();
      writer.close();
      stop();
    }

    private void run(String script) {
      assertThat(reader.command("EVAL", script, "1", "k")).startsWith("_");
      assertThat(writer.command("SET", "k", "2")).isEqualTo("+OK\r\n");
    }

    @Test
    void keyWrittenThenReadByScript_changes_isInvalidated() {
      run("redis.call('SET', KEYS[1], 1) redis.call('GET', KEYS[1])");

      assertThat(reader.command("PING")).startsWith(">2\r\n$10\r\ninvalidate\r\n");
      assertThat(reader.reply()).isEqualTo(PONG);
    }

    @Test
    void scriptThatReadsAnotherKeyThanItDeclares_tracksOneOfThem() {
      run("redis.call('GET', 'other')");

      assertThat(writer.command("SET", "other", "2")).isEqualTo("+OK\r\n");

      assertThat(reader.command("PING"))
          .contains("invalidate")
          .contains(tracksWhatIsRead() ? "$5\r\nother\r\n" : "$1\r\nk\r\n");
      assertThat(reader.reply()).isEqualTo(PONG);
    }

    @Test
    void keyReadThenWrittenByScript_isNotTracked() {
      run("redis.call('GET', KEYS[1]) redis.call('SET', KEYS[1], 1)");

      assertThat(reader.command("PING")).isEqualTo(PONG);
    }
  }

  abstract static class OnEmbeddedServer extends OnServer {

    private final String version;
    private InMemoryRedis server;

    OnEmbeddedServer(String version) {
      this.version = version;
    }

    @Override
    int start() {
      server = InMemoryRedis.builder().config("server-version", version).start();
      return server.port();
    }

    @Override
    void stop() {
      server.close();
    }
  }

  @Nested
  @DisplayName("[embedded] 7.0")
  class Embedded extends OnEmbeddedServer {

    Embedded() {
      super("7.0");
    }

    @Override
    boolean tracksWhatIsRead() {
      return false;
    }
  }

  @Nested
  @DisplayName("[embedded] 7.2")
  class LaterEmbedded extends OnEmbeddedServer {

    LaterEmbedded() {
      super("7.2");
    }

    @Override
    boolean tracksWhatIsRead() {
      return true;
    }
  }

  @Nested
  @DisplayName("[real]")
  @EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
  class Real extends OnServer {

    private RealRedis server;

    @Override
    int start() {
      server = RealRedis.start();
      return server.port();
    }

    @Override
    boolean tracksWhatIsRead() {
      return RealRedis.isAtLeast("7.2");
    }

    @Override
    void stop() {
      server.close();
    }
  }
}
