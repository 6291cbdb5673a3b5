package io.holdfast.examples.orderservice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The web page in a real browser, while another client holds a lock. */
@Tag("slow")
class PageIT {

  @TempDir private static Path dir;
  private static Deployment deployment;
  private static String dom;

  /** Starts two services and a browser. */
  @BeforeAll
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  static void openPage() throws Exception {
    assumeTrue(Chromium.isAvailable(), "chromium is not installed");
    deployment = Deployment.open(null, true);
    URI first = deployment.uris().get(0);
    URI second = deployment.uris().get(1);
    for (int i = 0; i < 3; i++) {
      order(first, "tea");
      order(second, "honey");
    }
    try (LockClient locks =
            RedisLocks.builder()
                .uri(deployment.redisUri())
                .keyPrefix("order-service")
                .owner("stocktaking")
                .requestTimeout(Duration.ofSeconds(30))
                .connectTimeout(Duration.ofMinutes(2))
                .connect();
        Lease lease = locks.lock("stock:tea").acquire()) {
      dom = Chromium.open(first, dir);
      lease.ensureHeld();
    }
  }

  @AfterAll
  static void close() {
    if (deployment != null) {
      deployment.close();
    }
  }

  private static void order(URI service, String article) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(service.resolve("/orders?pieces=2&article=" + article))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    HttpResponse<Void> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding());
    assertThat(response.statusCode()).isEqualTo(201);
  }

  @Test
  void page_isRenderedWithoutErrors() {
    assertThat(dom).contains("data-drawn=\"yes\"").contains("<p id=\"error\" role=\"alert\"></p>");
  }

  @Test
  void page_showsTheStock() {
    assertThat(dom).contains("<td>tea</td><td>50</td><td>6</td><td>44</td>");
  }

  @Test
  void page_showsTheOrdersOfBothProcesses() {
    assertThat(dom)
        .containsPattern("<td>honey</td><td>2</td><td>order-service-2</td><td>\\d{10,}</td>")
        .containsPattern("<td>tea</td><td>2</td><td>order-service-1</td><td>\\d{10,}</td>");
  }

  @Test
  void page_showsTheHolderOfALock() {
    assertThat(dom)
        .containsPattern(
            "<tr class=\"held\"><td>stock:tea</td><td>stocktaking</td><td>\\d+\\.\\d s")
        .contains("<td>stock:rice</td><td>free</td>");
  }

  @Test
  void page_showsTheMetricsOfItsProcess() {
    assertThat(dom)
        .containsPattern("<td>locks acquired</td><td>[1-9]\\d*</td>")
        .contains("<td>leases lost</td><td>0</td>");
  }
}
