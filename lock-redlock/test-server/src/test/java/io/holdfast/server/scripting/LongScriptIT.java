package io.holdfast.server.scripting;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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

/** Endless scripts: the replies to other clients, and how the scripts are killed. */
@Tag("ci")
class LongScriptIT {

  /** Tests that run on the embedded and on a real server. */
  abstract static class OnServer {

    private static final String BUSY =
        "-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE."
            + "\r\n";

    private RespClient scriptClient;
    private RespClient otherClient;

    /** Starts a server and returns its port. */
    abstract int start();

    abstract void stop();

    @BeforeEach
    void connect() {
      int port = start();
      scriptClient = RespClient.connect(port);
      otherClient = RespClient.connect(port);
      assertThat(otherClient.command("CONFIG", "SET", "busy-reply-threshold", "20"))
          .isEqualTo("+OK\r\n");
    }

    @AfterEach
    void disconnect() {
      scriptClient.close();
      otherClient.close();
      stop();
    }

    private void startScript(String script) {
      String request =
          "*3\r\n$4\r\nEVAL\r\n$%d\r\n%s\r\n$1\r\n0\r\n".formatted(script.length(), script);
      scriptClient.send(request.getBytes(ISO_8859_1));
      await().until(() -> otherClient.command("GET", "any").equals(BUSY));
    }

    @Test
    void otherCommands_duringLongScript_failWithBusyError() {
      startScript("while true do end");

      assertThat(otherClient.command("SET", "a", "1")).isEqualTo(BUSY);
      assertThat(otherClient.command("PING")).isEqualTo(BUSY);
      assertThat(otherClient.command("SHUTDOWN")).isEqualTo(BUSY);
      assertThat(otherClient.command("SHUTDOWN", "nonsense")).isEqualTo("-ERR syntax error\r\n");
      assertThat(otherClient.command("FUNCTION", "STATS")).isEqualTo(BUSY);

      assertThat(otherClient.command("SCRIPT", "KILL")).isEqualTo("+OK\r\n");
      assertThat(scriptClient.reply()).startsWith("-ERR").contains("Script killed by user");
      assertThat(otherClient.command("INFO", "commandstats"))
          .containsPattern("cmdstat_shutdown:calls=2,.*rejected_calls=0,failed_calls=2")
          .containsPattern("cmdstat_function[|]stats:calls=1,.*rejected_calls=0,failed_calls=1");
    }

    @Test
    void scriptKill_terminatesAScriptThatCatchesAllErrors() {
      startScript("while true do pcall(function() while true do end end) end");

      assertThat(otherClient.command("SCRIPT", "KILL")).isEqualTo("+OK\r\n");

      assertThat(scriptClient.reply()).contains("Script killed by user with SCRIPT KILL.");
      assertThat(scriptClient.command("PING")).isEqualTo("+PONG\r\n");
    }

    @Test
    void scriptKill_afterAWrite_isRejected() {
      startScript("redis.call('SET', 'n', 0) while true do end");

      assertThat(otherClient.command("SCRIPT", "KILL"))
          .startsWith("-UNKILLABLE Sorry the script already executed write commands");
    }

    @Test
    void functionKill_ofScript_isRejected() {
      startScript("while true do end");

      assertThat(otherClient.command("FUNCTION", "KILL")).isEqualTo(BUSY);
    }

    @Test
    void shutdownAndFunctionStats_duringLongScript_failWithBusyError() {
      startScript("while true do end");

      assertThat(otherClient.command("SHUTDOWN")).isEqualTo(BUSY);
      assertThat(otherClient.command("FUNCTION", "STATS")).isEqualTo(BUSY);
    }

    @Test
    void endlessLibrary_isNotLoaded() {
      assertThat(otherClient.command("FUNCTION", "LOAD", "#!lua name=a\nwhile true do end"))
          .isEqualTo("-ERR Error registering functions: ERR FUNCTION LOAD timeout\r\n");
    }

    @Test
    void scriptKill_withoutRunningScript_isRejected() {
      assertThat(otherClient.command("SCRIPT", "KILL"))
          .isEqualTo("-NOTBUSY No scripts in execution right now.\r\n");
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
  @Tag("slow")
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
