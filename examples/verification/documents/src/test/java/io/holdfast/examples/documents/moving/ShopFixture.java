package io.holdfast.examples.documents.moving;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.CurrentJob;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * An application that uses every kind of lock all the time, and prints each {@link Hold} and each
 * run of a job. It uses only what the previous release has too.
 */
@EnableAutoConfiguration
@EnableScheduling
@EnableTransactionManagement(proxyTargetClass = true)
class ShopFixture {

  static final int PERMITS = 2;

  private static final Duration WORK = Duration.ofMillis(300);
  private static final Duration REST = Duration.ofMillis(200);

  public static void main(String[] arguments) {
    SpringApplication application = new SpringApplication(ShopFixture.class);
    application.setWebApplicationType(WebApplicationType.NONE);
    application.setKeepAlive(true);
    ApplicationContext context = application.run(arguments);
    LockClient locks = context.getBean(LockClient.class);
    print("uses " + LockClient.class.getProtectionDomain().getCodeSource().getLocation());
    repeat(context.getBean(Counter.class)::increment);
    repeat(() -> locks.lock("order").callWithLease(lease -> work("mutex", lease)));
    repeat(
        () -> locks.readWriteLock("prices").readLock().callWithLease(lease -> work("read", lease)));
    repeat(() ->
        locks.readWriteLock("prices").writeLock().callWithLease(lease -> work("write", lease)));
    for (int i = 0; i < PERMITS; i++) {
      repeat(() ->
          locks.semaphore("exports", PERMITS).permit().callWithLease(one -> work("permit", one)));
    }
    locks.election("feed").lead(ShopFixture::lead);
  }

  private static void repeat(Callable<?> call) {
    Thread thread = new Thread(() -> callForever(call), "work");
    thread.setDaemon(true);
    thread.start();
  }

  private static void callForever(Callable<?> call) {
    while (true) {
      try {
        call.call();
      } catch (LockUnavailableException e) {
        print("unavailable " + e.getMessage());
      } catch (LockException e) {
        print("refused");
      } catch (Exception e) {
        print("failed " + e);
      }
      LockSupport.parkNanos(REST.toNanos());
    }
  }

  private static void lead(Lease term) {
    while (!Thread.currentThread().isInterrupted() && work("leader", term)) {
      LockSupport.parkNanos(REST.toNanos());
    }
  }

  /** Prints a time throughout which the lease was valid. Returns false if it was not valid. */
  private static boolean work(String kind, Lease lease) {
    long from = System.nanoTime();
    LockSupport.parkNanos(WORK.toNanos());
    long to = System.nanoTime();
    boolean isHeld = lease.isHeld();
    if (isHeld) {
      print(new Hold(kind, lease.fencingToken(), from, to).toString());
    }
    return isHeld;
  }

  private static void print(String event) {
    System.out.println("> " + event);
  }

  @Bean
  DataSource dataSource(@Value("${shop.database}") String url) {
    return JdbcConnectionPool.create(url, "sa", "");
  }

  @Bean
  JdbcTransactionManager transactionManager(DataSource database) {
    return new JdbcTransactionManager(database);
  }

  @Bean
  Counter counter(DataSource database) {
    return new Counter(new JdbcTemplate(database));
  }

  @Bean
  Jobs jobs() {
    return new Jobs();
  }

  /** A counter that loses an update if two calls overlap. Its second column cannot lose one. */
  static class Counter {

    private final JdbcTemplate jdbc;

    Counter(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
    }

    @DistributedLock(name = "counter", fenced = true)
    @Transactional
    public long increment() {
      long next = 1 + jdbc.queryForObject("SELECT total FROM counter", Long.class);
      LockSupport.parkNanos(WORK.toNanos());
      jdbc.update("UPDATE counter SET total = ?, calls = calls + 1", next);
      print("counted");
      return next;
    }
  }

  static class Jobs {

    @Scheduled(cron = "${shop.daily}", zone = "UTC")
    @DistributedJob(name = "daily", catchUp = "6h")
    public void daily() {
      print("ran daily " + CurrentJob.scheduledTime().orElseThrow());
    }

    @Scheduled(cron = "* * * * * *")
    @DistributedJob(name = "tick")
    public void eachSecond() {
      print("ran tick " + CurrentJob.scheduledTime().orElseThrow());
    }
  }
}
