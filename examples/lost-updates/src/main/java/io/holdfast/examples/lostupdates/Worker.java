package io.holdfast.examples.lostupdates;

import io.holdfast.examples.launch.RedisProcess;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A Spring Boot application with one thread for each setup, so that each fault hits all libraries
 * alike. It transfers money until its standard input ends.
 */
final class Worker {

  private static final long BETWEEN_ATTEMPTS_MILLIS = 30;

  /** The beans of the process. */
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @Import(Transfers.class)
  static class Application {
    @Bean
    Bank bank(Accounts accounts, @Value("${spring.application.name}") String process) {
      return new Bank(accounts, process);
    }
  }

  private final Bank bank;
  private final JdbcTemplate jdbc;
  private final Transfers transfers;
  private final Rivals rivals;
  private final PlantedBugs bugs;

  private Worker(ApplicationContext beans, List<String> sentinels) {
    bank = beans.getBean(Bank.class);
    jdbc = beans.getBean(JdbcTemplate.class);
    transfers = beans.getBean(Transfers.class);
    TransactionTemplate transaction = beans.getBean(TransactionTemplate.class);
    rivals = new Rivals(bank, jdbc, transaction, sentinels);
    bugs = new PlantedBugs(bank, jdbc, transaction, beans.getBean(LockClient.class));
  }

  /**
   * Runs the process. Each line of its input is a time for which the other service stalls.
   *
   * @param args its name, the address of the database, the Sentinels, and the setups; lists have
   *     commas
   */
  public static void main(String[] args) {
    try {
      run(args);
    } catch (IOException | RuntimeException e) {
      fail(args[0], e);
    }
    Runtime.getRuntime().halt(0); // Even if a library still waits for its lock.
  }

  /** Ends the process, because the lab would not notice the end of a single thread. */
  private static void fail(String process, Throwable cause) {
    System.err.println(process + " has failed: " + cause);
    Runtime.getRuntime().halt(1);
  }

  private static void run(String[] args) throws IOException {
    ApplicationContext beans =
        SpringApplication.run(
            Application.class,
            "--spring.application.name=" + args[0],
            "--spring.datasource.url=" + args[1],
            "--spring.datasource.hikari.maximum-pool-size=" + Setup.values().length,
            "--spring.main.banner-mode=off",
            "--logging.level.root=off",
            "--holdfast.lock.mistakes=fail",
            "--holdfast.lock.lease-time=" + Protection.LEASE_TIME,
            "--holdfast.lock.redis.uri=redis-sentinel://%s#%s"
                .formatted(args[2], RedisProcess.MASTER_NAME));
    Worker worker = new Worker(beans, List.of(args[2].split(",", -1)));
    for (String name : args[3].split(",", -1)) {
      Setup setup = Setup.valueOf(name);
      Protection protection = worker.protection(setup);
      Thread thread = new Thread(() -> worker.repeat(setup, protection), name);
      thread.setUncaughtExceptionHandler((dead, cause) -> fail(args[0], cause));
      thread.start();
    }
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      worker.bank.stall(Duration.parse(line));
    }
  }

  private Protection protection(Setup setup) {
    return switch (setup) {
      case NO_LOCK -> () -> bank.transfer(setup);
      case SHEDLOCK -> rivals.shedLock(setup);
      case SPRING_INTEGRATION -> rivals.springIntegration(setup);
      case REDISSON -> rivals.redisson(setup);
      case REDISSON_CHECKED -> rivals.redissonFenced(setup, false);
      case REDISSON_CLAIMED -> rivals.redissonFenced(setup, true);
      case NO_ROLLBACK -> transfers::withoutRollback;
      case HOLDFAST -> transfers::locked;
      case FENCED -> transfers::fenced;
      case NO_CLAIM -> bugs::withoutClaim;
      case NO_COMPARISON -> bugs::withoutComparison;
    };
  }

  private void repeat(Setup setup, Protection protection) {
    while (true) {
      try {
        Thread.sleep(BETWEEN_ATTEMPTS_MILLIS);
        protection.transfer();
      } catch (StaleFencingTokenException | Protection.RefusedException refused) {
        countRefusal(setup);
      } catch (Exception unavailable) {
        // The next attempt may work. Meanwhile the books show no progress.
      }
    }
  }

  private void countRefusal(Setup setup) {
    try {
      jdbc.update("INSERT INTO refusal VALUES (?)", setup.name());
    } catch (DataAccessException e) {
      System.err.println("A refusal was not counted: " + e);
    }
  }
}
