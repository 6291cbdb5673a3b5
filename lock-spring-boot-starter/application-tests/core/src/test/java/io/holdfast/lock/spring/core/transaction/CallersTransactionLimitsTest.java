package io.holdfast.lock.spring.core.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.core.transaction.TransactionScopeTest.Nestable;
import io.lettuce.core.RedisClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The work of a caller's transaction that comes after the release, and how to protect it. */
@Tag("ci")
class CallersTransactionLimitsTest extends LockFixture {

  private static final String LOCK = "stock";

  @EnableTransactionManagement
  static class Transactions {}

  record Changed(Runnable reaction) {}

  static class Listener {
    @TransactionalEventListener
    public void on(Changed event) {
      event.reaction().run();
    }
  }

  static class Stock {
    @DistributedLock(name = LOCK, allowInTransaction = true)
    public void locked(Runnable work) {
      work.run();
    }
  }

  private final TransactionTemplate first = new TransactionTemplate(new Nestable());
  private final TransactionTemplate second = new TransactionTemplate(new Nestable());
  private final List<String> seen = new ArrayList<>();

  private static ApplicationContextRunner shop() {
    return application()
        .withUserConfiguration(Transactions.class)
        .withBean(Stock.class)
        .withBean(Listener.class);
  }

  private static void run(ApplicationContextRunner application, Consumer<ApplicationContext> test) {
    application.run(test::accept);
    assertThat(isFree(LOCK)).isTrue();
  }

  private static void locked(ApplicationContext context, Runnable work) {
    context.getBean(Stock.class).locked(work);
  }

  private static void in(TransactionTemplate transaction, Runnable work) {
    transaction.executeWithoutResult(status -> work.run());
  }

  private void look() {
    seen.add(isFree(LOCK) ? "free" : "held");
  }

  private Runnable publish(ApplicationContext context) {
    return () -> context.publishEvent(new Changed(this::look));
  }

  @Test
  void listener_inACallersTransaction_runsAfterTheRelease() {
    run(shop(), context -> in(first, () -> locked(context, publish(context))));

    assertThat(seen).containsExactly("free");
  }

  @Test
  void listener_withTheLockAroundTheTransaction_runsUnderTheLock() {
    run(shop(), context -> locked(context, () -> in(first, publish(context))));

    assertThat(seen).containsExactly("held");
  }

  @Test
  void afterCommit_inACallersTransaction_runsUnderTheLock() {
    Runnable register =
        () ->
            TransactionSynchronizationManager.registerSynchronization(
                new TransactionSynchronization() {
                  @Override
                  public void afterCommit() {
                    look();
                  }
                });

    run(shop(), context -> in(first, () -> locked(context, register)));

    assertThat(seen).containsExactly("held");
  }

  /** Writes with a transactional template, and looks just before and after Spring sends that. */
  private Runnable write(ApplicationContext context, String key) {
    RedisConnectionFactory connections = context.getBean(RedisConnectionFactory.class);
    StringRedisTemplate template = new StringRedisTemplate(connections);
    template.setEnableTransactionSupport(true);
    return () -> {
      lookAfterCompletion(key);
      template.opsForValue().set(key, "new");
      lookAfterCompletion(key);
    };
  }

  private void lookAfterCompletion(String key) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCompletion(int status) {
            look();
            seen.add(exists(key) ? "written" : "not written");
          }
        });
  }

  private static boolean exists(String key) {
    try (RedisClient client = RedisClient.create(redis().uri())) {
      return client.connect().sync().exists(key) == 1;
    }
  }

  @Test
  void transactionalTemplate_inACallersTransaction_writesAfterTheRelease() {
    run(
        withRedisOfBoot(shop(), redis().port()),
        context -> in(first, () -> locked(context, write(context, "inside"))));

    assertThat(seen).containsExactly("free", "not written", "free", "written");
  }

  @Test
  void transactionalTemplate_withTheLockAroundTheTransaction_writesUnderTheLock() {
    run(
        withRedisOfBoot(shop(), redis().port()),
        context -> locked(context, () -> in(first, write(context, "around"))));

    assertThat(seen).containsExactly("held", "not written", "held", "written");
  }

  /** Runs the work in both transactions, and looks between their commits. */
  private void inBoth(Runnable work) {
    in(
        first,
        () -> {
          in(second, work);
          look();
        });
  }

  @Test
  void twoManagers_releaseTheLockWithTheInnerTransaction() {
    run(shop(), context -> inBoth(() -> locked(context, () -> {})));

    assertThat(seen).containsExactly("free");
  }

  @Test
  void twoManagers_withTheLockAroundBoth_keepTheLock() {
    run(shop(), context -> locked(context, () -> inBoth(() -> locked(context, () -> {}))));

    assertThat(seen).containsExactly("held");
  }
}
