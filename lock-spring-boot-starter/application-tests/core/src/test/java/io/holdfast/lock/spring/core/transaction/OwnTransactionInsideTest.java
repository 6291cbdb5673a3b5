package io.holdfast.lock.spring.core.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.core.transaction.TransactionScopeTest.Nestable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/**
 * A ported aspect, which locks an item and reserves it in a transaction of its own, and two orders
 * with the same items in opposite orders.
 */
@Tag("ci")
class OwnTransactionInsideTest extends LockFixture {

  private final ExecutorService threads = Executors.newCachedThreadPool();

  /** Lets each order take its second item only after both have their first. */
  private final Phaser bothOrders = new Phaser(2);

  @EnableTransactionManagement
  static class Transactions {}

  static class Stock {
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    @DistributedLock(name = "item", key = "#{#p0}")
    public void reserve(String item) {}
  }

  static class Orders {

    private final Stock stock;

    Orders(Stock stock) {
      this.stock = stock;
    }

    public void withoutTransaction(List<String> items, Runnable between) {
      stock.reserve(items.get(0));
      between.run();
      stock.reserve(items.get(1));
    }

    @Transactional
    public void inTransaction(List<String> items, Runnable between) {
      withoutTransaction(items, between);
    }

    @Transactional
    @DistributedLock(name = "item", key = "#{#p0}")
    public void withAllLocks(List<String> items, Runnable between) {
      withoutTransaction(items, between);
    }
  }

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  private static ApplicationContextRunner shop() {
    return application()
        .withUserConfiguration(Transactions.class)
        .withBean(PlatformTransactionManager.class, Nestable::new)
        .withBean(Stock.class)
        .withBean(Orders.class);
  }

  /** Returns the failures of both orders. */
  private List<Throwable> order(
      ApplicationContextRunner shop, BiConsumer<Orders, List<String>> order) {
    CompletableFuture<List<Throwable>> failures = new CompletableFuture<>();
    shop.run(context -> {
      Orders orders = context.getBean(Orders.class);
      List<CompletableFuture<Stream<Throwable>>> both =
          Stream.of(List.of("a", "b"), List.of("b", "a"))
              .map(items -> CompletableFuture.runAsync(() -> order.accept(orders, items), threads))
              .map(call -> call.handle((none, failure) -> Stream.ofNullable(failure)))
              .toList();
      failures.complete(
          both.stream().flatMap(CompletableFuture::join).map(Throwable::getCause).toList());
    });
    return failures.join();
  }

  @Test
  void multiLockOnTheOuterMethod_preventsTheDeadlock() {
    Runnable holdsBoth = () -> assertThat(isFree("item:a") || isFree("item:b")).isFalse();

    assertThat(order(shop(), (orders, items) -> orders.withAllLocks(items, holdsBoth))).isEmpty();
  }

  @Test
  void callsOutsideATransaction_preventTheDeadlock() {
    assertThat(
            order(
                shop(),
                (orders, items) ->
                    orders.withoutTransaction(items, bothOrders::arriveAndAwaitAdvance)))
        .isEmpty();
  }

  @Test
  void callsInATransaction_releaseAtTheirOwnEnd_andDoNotDeadlock() {
    assertThat(
            order(
                shop(),
                (orders, items) -> orders.inTransaction(items, bothOrders::arriveAndAwaitAdvance)))
        .isEmpty();
  }
}
