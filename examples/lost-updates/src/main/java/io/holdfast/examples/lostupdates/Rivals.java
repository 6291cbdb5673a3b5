package io.holdfast.examples.lostupdates;

import io.holdfast.examples.launch.RedisProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.transaction.support.TransactionTemplate;

/** Transfers under the locks of other libraries. Their clients end with the process. */
final class Rivals {

  private final Bank bank;
  private final JdbcTemplate jdbc;
  private final TransactionTemplate transaction;
  private final RedissonClient redisson;
  private final LettuceConnectionFactory lettuce;

  Rivals(Bank bank, JdbcTemplate jdbc, TransactionTemplate transaction, List<String> sentinels) {
    this.bank = bank;
    this.jdbc = jdbc;
    this.transaction = transaction;
    Config config = new Config();
    config.setLockWatchdogTimeout(Protection.LEASE_TIME.toMillis());
    config
        .useSentinelServers()
        .setMasterName(RedisProcess.MASTER_NAME)
        .addSentinelAddress(
            sentinels.stream().map(address -> "redis://" + address).toArray(String[]::new));
    redisson = Redisson.create(config);
    lettuce =
        new LettuceConnectionFactory(
            new RedisSentinelConfiguration(RedisProcess.MASTER_NAME, Set.copyOf(sentinels)));
    lettuce.afterPropertiesSet();
    lettuce.start();
  }

  /** Returns Redisson's lock, which its watchdog renews. */
  Protection redisson(Setup setup) {
    return Protection.under(redisson.getLock(setup.name()), () -> bank.transfer(setup));
  }

  /**
   * Returns Redisson's fenced lock, which leaves the check of its token to the application.
   *
   * @param beforeRead whether the token is also stored before the first read, as Holdfast does
   */
  Protection redissonFenced(Setup setup, boolean beforeRead) {
    RFencedLock lock = redisson.getFencedLock(setup.name());
    return () -> {
      long token = lock.lockAndGetToken();
      AutoCloseable held = lock::unlock;
      try (held) {
        if (beforeRead) {
          check(setup, token);
        }
        List<Account> changed = bank.prepare(setup);
        transaction.executeWithoutResult(status -> {
          check(setup, token);
          bank.save(changed);
        });
      }
    };
  }

  /** Returns the key of the counter from which a fenced lock of Redisson takes its tokens. */
  static String redissonCounter(Setup setup) {
    return "redisson_lock_token:{" + setup + "}";
  }

  private void check(Setup setup, long token) {
    String sql = "UPDATE fence SET token = ? WHERE setup = ? AND token <= ?";
    if (jdbc.update(sql, token, setup.name(), token) == 0) {
      throw new Protection.RefusedException();
    }
  }

  /** Returns a lock of {@code RedisLockRegistry}, with a scheduler that renews it. */
  Protection springIntegration(Setup setup) {
    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
    scheduler.initialize();
    RedisLockRegistry registry =
        new RedisLockRegistry(lettuce, "lost-updates", Protection.LEASE_TIME);
    registry.setRenewalTaskScheduler(scheduler);
    return Protection.under(registry.obtain(setup.name()), () -> bank.transfer(setup));
  }

  /**
   * Returns ShedLock's lock, which only its holder can release. It is made for scheduled tasks and
   * does not wait, so an attempt is skipped while another process holds it.
   */
  Protection shedLock(Setup setup) {
    RedisLockProvider provider = new RedisLockProvider.Builder(lettuce).safeUpdate(true).build();
    return () -> {
      Optional<SimpleLock> lock =
          provider.lock(
              new LockConfiguration(
                  Instant.now(), setup.name(), Protection.LEASE_TIME, Duration.ZERO));
      if (lock.isPresent()) {
        AutoCloseable held = lock.get()::unlock;
        try (held) {
          bank.transfer(setup);
        }
      }
    };
  }
}
