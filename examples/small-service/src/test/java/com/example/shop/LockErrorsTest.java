package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.server.embedded.InMemoryRedis;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

class LockErrorsTest {

  static final String SHIPMENT = "/orders/42/shipment";
  static final String DEPOSIT = "/accounts/1/deposits?amount=10";

  @AutoClose final InMemoryRedis redis = InMemoryRedis.start();

  @Test
  void request_whileTheOrderIsLocked_gets409() throws InterruptedException {
    try (var shop = start();
        var other = shop.getBean(LockClient.class).lock("order:42").acquire()) {
      assertThat(statusOfPost(shop, SHIPMENT)).isEqualTo(409);
      other.ensureHeld();
    }
  }

  @Test
  void request_whileRedisIsDown_gets503() {
    try (var shop = start()) {
      redis.close();
      assertThat(statusOfPost(shop, SHIPMENT)).isEqualTo(503);
    }
  }

  @Test
  void deposit_afterANewerHolder_gets503() {
    try (var shop = start()) {
      assertThat(statusOfPost(shop, DEPOSIT)).isEqualTo(200);
      // A newer holder leaves a greater token in this table.
      shop.getBean(JdbcClient.class).sql("UPDATE holdfast_fence SET token = token * 2").update();

      assertThat(statusOfPost(shop, DEPOSIT)).isEqualTo(503);
    }
  }

  private ConfigurableApplicationContext start() {
    return SpringApplication.run(
        ShopApplication.class, "--server.port=0", "--holdfast.lock.redis.uri=" + redis.uri());
  }

  private static int statusOfPost(ConfigurableApplicationContext shop, String uri) {
    MockMvcTester http = MockMvcTester.from((WebApplicationContext) shop);
    return http.post().uri(uri).exchange().getResponse().getStatus();
  }
}
