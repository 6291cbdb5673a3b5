package io.holdfast.lock.spring.shedlock;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.lease.TimedLease;
import io.holdfast.lock.engine.locks.LockNames;
import io.holdfast.lock.spring.HeldLock;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ShedLock provider that uses the locks of a {@link LockClient}. A lock has the same name for
 * both, so a task with {@code @SchedulerLock(name = "report")} and a method with
 * {@code @DistributedLock(name = "report")} exclude each other.
 *
 * <p>As in ShedLock, a lock lasts for {@code lockAtMostFor} and then expires. To keep the lock for
 * as long as the task runs, wrap this provider in a {@link
 * net.javacrumbs.shedlock.support.KeepAliveLockProvider}.
 *
 * <p>{@link #lock} throws {@link LockException} if Redis is unavailable for 15 seconds or the
 * thread is interrupted. Thread-safe. This class does not close the client.
 */
public final class HoldfastLockProvider implements ExtensibleLockProvider {

  private static final Logger LOG = LoggerFactory.getLogger(HoldfastLockProvider.class);

  /**
   * A job that is skipped now may not be due again for a day, so a stalled Redis is retried. Only
   * {@code lockAtMostFor} ends a lock, and it interrupts no task, whatever the client's defaults
   * are.
   */
  private static final LockOptions OPTIONS =
      LockOptions.builder()
          .group("shedlock")
          .retryTime(Duration.ofSeconds(15))
          .maxHold(Duration.ZERO)
          .interruptOnLoss(false)
          .build();

  private final LockClient client;

  /** Creates a provider that uses the locks of the client. */
  public HoldfastLockProvider(LockClient client) {
    this.client = client;
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    String name = LockNames.of(configuration.getName());
    if (HeldLock.current().stream().anyMatch(held -> held.name().equals(name))) {
      LOG.warn(
          "The task with @SchedulerLock '{}' is skipped, because the calling method holds the lock"
              + " of that name. Remove one of the two annotations",
          name);
    }
    try {
      return TimedLease.tryAcquire(
              client, name, OPTIONS, Duration.ZERO, configuration.getLockAtMostFor())
          .map(lease -> new LeasedLock(configuration, lease));
    } catch (LockUnavailableException e) {
      throw new LockException(String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LockException(
          "Interrupted while acquiring lock '%s'".formatted(configuration.getName()), e);
    }
  }
}
