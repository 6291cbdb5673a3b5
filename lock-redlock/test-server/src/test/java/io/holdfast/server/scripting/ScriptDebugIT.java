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

/** Stepping through scripts with SCRIPT DEBUG. */
@Tag("ci")
class ScriptDebugIT {

  /** Tests that run on the embedded and on a real server. */
  abstract static class OnServer {

    private static final String SCRIPT =
        """
        local t = {1, 'x', {k = 2.5}}
        for i = 1, 2 do
          redis.call('INCRBY', 'k', i)
        end
        redis.debug(t)
        return 'done'\
        """;

    private RespClient client;
    private RespClient other;

    /** Starts a server and returns its port. */
    abstract int start();

    abstract void stop();

    @BeforeEach
    void connect() {
      int port = start();
      client = RespClient.connect(port);
      other = RespClient.connect(port);
    }

    @AfterEach
    void disconnect() {
      client.close();
      other.close();
      stop();
    }

    private void debug(String mode) {
      assertThat(client.command("SCRIPT", "DEBUG", mode)).isEqualTo("+OK\r\n");
      assertThat(client.command("EVAL", SCRIPT, "0"))
          .isEqualTo(stopped(1, "step over", "local t = {1, 'x', {k = 2.5}}"));
    }

    private static String stopped(int line, String reason, String source) {
      return "*2\r\n+* Stopped at %d, stop reason = %s\r\n+-> %d   %s\r\n"
          .formatted(line, reason, line, source);
    }

    @Test
    void sync_stepByStep_showsEachLineAndKeepsWrites() {
      debug("SYNC");

      assertThat(client.command("next")).isEqualTo(stopped(2, "step over", "for i = 1, 2 do"));
      client.command("step");
      assertThat(client.command("print", "i")).isEqualTo("*1\r\n+<value> 1\r\n");
      assertThat(client.command("s"))
          .startsWith("*4\r\n+<redis> INCRBY k 1\r\n+<reply> 1\r\n+* Stopped at 2,");
      assertThat(client.command("continue"))
          .isEqualTo("*2\r\n+<debug> line 5: {1; \"x\"; {[\"k\"]=2.5}}\r\n+<endsession>\r\n");
      assertThat(client.reply()).isEqualTo("$4\r\ndone\r\n");
      assertThat(other.command("GET", "k")).isEqualTo("$1\r\n3\r\n");
    }

    @Test
    void yes_afterAbort_rollsBackWrites() {
      other.command("SET", "k", "5");
      debug("YES");

      client.command("break", "6");
      assertThat(client.command("continue")).contains("stop reason = break point");
      assertThat(client.command("redis", "GET", "k")).endsWith("+<reply> \"8\"\r\n");
      assertThat(client.command("abort")).isEqualTo("*1\r\n+<endsession>\r\n");
      assertThat(client.reply()).startsWith("-ERR script aborted for user request");
      assertThat(other.command("GET", "k")).isEqualTo("$1\r\n5\r\n");
    }
  }

  @Nested
  @DisplayName("[embedded]")
  class Embedded extends OnServer {

    private InMemoryRedis server;

    @Override
    int start() {
      server = InMemoryRedis.start();
      return server.port();
    }

    @Override
    void stop() {
      server.close();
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
    void stop() {
      server.close();
    }
  }
}
