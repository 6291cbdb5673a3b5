package io.holdfast.lock.spring.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;

import io.holdfast.lock.spring.DistributedLock;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.WebApplicationContext;

/**
 * A shop that looks at its stock before it calls a locked method. Another customer buys the last
 * piece between the two.
 */
@SpringBootTest(
    classes = OutdatedEntityTest.Application.class,
    properties = {
      "holdfast.lock.embedded=true",
      "holdfast.lock.redis.request-timeout=30s",
      "holdfast.lock.redis.connect-timeout=2m",
      "spring.main.banner-mode=off"
    })
@Tag("ci")
class OutdatedEntityTest {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @Import({Stock.class, Shop.class})
  static class Application {}

  /** The stock of the only article. */
  @Entity
  static class Article {

    @Id int id = 1;
    int pieces = 1;
  }

  /** Sells a piece, if there is one. */
  static class Stock {

    private final EntityManager entities;

    Stock(EntityManager entities) {
      this.entities = entities;
    }

    @Transactional
    public void deliver() {
      entities.merge(new Article());
    }

    public Article article() {
      return entities.find(Article.class, 1);
    }

    @DistributedLock("stock")
    @Transactional
    public boolean sell() {
      return sell(article());
    }

    @DistributedLock("stock")
    @Transactional
    public boolean refreshAndSell() {
      Article article = article();
      entities.refresh(article, LockModeType.PESSIMISTIC_WRITE);
      return sell(article);
    }

    @DistributedLock("stock")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public boolean sellInNewTransaction() {
      return sell(article());
    }

    @DistributedLock("stock")
    public boolean sellWithoutTransaction() {
      return sell(article());
    }

    private static boolean sell(Article article) {
      if (article.pieces == 0) {
        return false;
      }
      article.pieces--;
      return true;
    }
  }

  @RestController
  static class Shop {

    private final Stock stock;

    Shop(Stock stock) {
      this.stock = stock;
    }

    /** Returns whether the last piece was sold once more. */
    @PostMapping("/{how}")
    public boolean order(@PathVariable("how") String how) {
      assertThat(stock.article().pieces).isEqualTo(1);
      assertThat(CompletableFuture.supplyAsync(stock::sell).join()).isTrue();
      return switch (how) {
        case "refresh" -> stock.refreshAndSell();
        case "new transaction" -> stock.sellInNewTransaction();
        default -> stock.sell();
      };
    }
  }

  @Autowired private WebApplicationContext application;
  @Autowired private Stock stock;
  @Autowired private Shop shop;
  @Autowired private TransactionTemplate transaction;

  @BeforeEach
  void deliver() {
    stock.deliver();
  }

  private static String order(WebApplicationContext application, String how) throws Exception {
    return MockMvcBuilders.webAppContextSetup(application)
        .build()
        .perform(post("/{how}", how))
        .andReturn()
        .getResponse()
        .getContentAsString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"find", "refresh", "new transaction"})
  void openInView_byDefault_sellsOnce(String how) throws Exception {
    assertThat(order(application, how)).isEqualTo("false");
  }

  @Test
  void openInView_switchedOff_sellsOnce() {
    new WebApplicationContextRunner()
        .withPropertyValues(
            "holdfast.lock.embedded=true",
            "holdfast.lock.redis.request-timeout=30s",
            "holdfast.lock.redis.connect-timeout=2m",
            "spring.jpa.open-in-view=false")
        .withUserConfiguration(Application.class)
        .run(context -> {
          context.getBean(Stock.class).deliver();
          assertThat(order(context, "find")).isEqualTo("false");
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"find", "refresh"})
  void transactionThatBeganEarlier_isRefused(String how) {
    assertThatIllegalStateException()
        .isThrownBy(() -> transaction.execute(status -> shop.order(how)))
        .withMessageContaining("requests lock 'stock' inside the transaction");
  }

  @Test
  void newTransaction_insideOneThatBeganEarlier_sellsOnce() {
    Boolean isSoldTwice = transaction.execute(status -> shop.order("new transaction"));
    assertThat(isSoldTwice).isFalse();
  }

  /** The aspect that the annotation replaces may have begun the transaction. */
  @Test
  void lockedMethod_savesItsEntityOnlyIfItIsTransactional() {
    assertThat(stock.sellWithoutTransaction()).isTrue();
    assertThat(stock.article().pieces).isEqualTo(1);

    assertThat(stock.sell()).isTrue();
    assertThat(stock.article().pieces).isZero();
  }
}
