package io.holdfast.server.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RespClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Some services refuse a command in scripts that Redis allows there. */
@Tag("ci")
class RefusedCommandIT {

  @Test
  void commandRefusedInScripts_runsOnlyOutsideOfThem() {
    try (InMemoryRedis redis =
            InMemoryRedis.builder().config("holdfast-script-refuses", "time").start();
        RespClient client = RespClient.connect(redis.port())) {
      assertThat(client.command("EVAL", "return redis.call('TIME')", "0"))
          .startsWith("-ERR This Redis command is not allowed from script");
      assertThat(client.command("TIME")).startsWith("*2");
    }
  }
}
