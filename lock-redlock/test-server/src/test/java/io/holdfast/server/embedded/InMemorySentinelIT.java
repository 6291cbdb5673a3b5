package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class InMemorySentinelIT {

  private static final String[] GET_MASTER = {"SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main"};

  @Test
  void announceHostnames_selectsHostNameOrAddressInReplies() {
    try (InMemorySentinel sentinel =
        InMemorySentinel.builder()
            .config("resolve-hostnames yes")
            .config("monitor main localhost 1 1")
            .start()) {
      assertThat(sentinel.ask(GET_MASTER)).doesNotContain("localhost");

      sentinel.ask("SENTINEL", "CONFIG", "SET", "announce-hostnames", "yes");

      assertThat(sentinel.ask(GET_MASTER)).contains("localhost");
    }
  }
}
