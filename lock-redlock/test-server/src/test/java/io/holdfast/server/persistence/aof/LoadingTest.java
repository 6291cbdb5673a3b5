package io.holdfast.server.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.engine.Loading;
import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.testing.VirtualClient;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Replies to clients that connect during loading. */
class LoadingTest {

  private final VirtualHost host = new VirtualHost(1);
  private final DurableServer server;
  private final VirtualClient client;

  LoadingTest() throws IOException {
    host.disk().makeDirectory("/data");
    server = new DurableServer(host);
    client = server.client();
  }

  /** Runs an action when a quarter of a file has been loaded, after ten seconds. */
  private void whileLoading(Runnable assertions) throws IOException {
    Loading loading = server.engine().loading();
    loading.run(() -> {
      loading.addTotalBytes(1_000);
      loading.addLoadedBytes(250);
      host.advance(Duration.ofSeconds(10));
      assertions.run();
      return true;
    });
  }

  @Test
  void command_duringLoading_isRejected() throws IOException {
    whileLoading(() -> {
      assertThat(client.line("GET a"))
          .isEqualTo("-LOADING Redis is loading the dataset in memory\r\n");
      assertThat(client.line("PING")).startsWith("-LOADING");
    });

    assertThat(client.line("GET a")).isEqualTo("$-1\r\n");
  }

  @Test
  void info_duringLoading_reportsProgress() throws IOException {
    whileLoading(() -> {
      assertThat(server.info("loading")).isEqualTo("1");
      assertThat(server.info("loading_total_bytes")).isEqualTo("1000");
      assertThat(server.info("loading_loaded_bytes")).isEqualTo("250");
      assertThat(server.info("loading_loaded_perc")).isEqualTo("25.00");
      assertThat(server.info("loading_eta_seconds")).isEqualTo("30");
    });

    assertThat(server.info("loading")).isEqualTo("0");
    assertThat(server.info("loading_loaded_perc")).isEqualTo("none");
  }
}
