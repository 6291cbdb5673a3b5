package io.holdfast.lock.spring.actuate;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.locks.HealthCheck;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.engine.moving.MovingBackend;
import io.holdfast.lock.redlock.NodeStatus;
import io.holdfast.lock.redlock.QuorumStatus;
import io.holdfast.lock.redlock.RedLockClient;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/**
 * Reports whether locks can be acquired now. A quorum is up while a majority of its nodes would
 * grant a lock. Any other deployment is up while all of its masters would.
 */
final class LockHealthIndicator implements HealthIndicator {

  private static final String PROBE = "health";

  private final Supplier<LockClient> bean;

  /** Gets the client later, because a lazy application creates all indicators at its start. */
  LockHealthIndicator(Supplier<LockClient> bean) {
    this.bean = bean;
  }

  @Override
  public Health health() {
    Health.Builder health = new Health.Builder();
    try {
      health.status(check(bean.get(), health));
    } catch (LockUnavailableException e) {
      // If Redis has replied, but does not permit the check, it may still grant locks.
      boolean isRefused = e.getCause() instanceof BackendException cause && !cause.isRetryable();
      Throwable reason = e.getCause() == null ? e : e.getCause();
      health.status(isRefused ? Status.UNKNOWN : Status.DOWN);
      health.withDetail("error", "" + reason.getMessage());
    } catch (RuntimeException e) {
      health.down().withDetail("error", "" + e.getMessage());
    }
    return health.build();
  }

  private static Status check(LockClient client, Health.Builder health) {
    ifVisible(client)
        .flatMap(MovingBackend::previousAddressOf)
        .ifPresent(address -> health.withDetail("movingFrom", address));
    if (client instanceof RedLockClient quorum) {
      QuorumStatus status = quorum.status();
      describe(status, health);
      if (!status.isServing()) {
        return Status.DOWN;
      }
      checkOf(client).ifPresent(HealthCheck::run);
    } else {
      checkOf(client).ifPresentOrElse(HealthCheck::run, () -> client.admin().inspect(PROBE));
    }
    return Status.UP;
  }

  private static Optional<HealthCheck> checkOf(LockClient client) {
    return ifVisible(client).flatMap(HealthCheck::of);
  }

  /** Returns empty for a wrapper that hides the admin of its target. */
  private static Optional<LockClient> ifVisible(LockClient client) {
    try {
      return LockFactory.of(client).map(locks -> client);
    } catch (UnsupportedOperationException hidden) {
      return Optional.empty();
    }
  }

  private static void describe(QuorumStatus status, Health.Builder health) {
    health.withDetail("voting", status.voting());
    health.withDetail("quorum", status.quorum());
    Map<String, String> nodes = new LinkedHashMap<>();
    for (NodeStatus node : status.nodes()) {
      nodes.put(
          node.address(),
          node.detail().isEmpty() ? node.state().name() : node.state() + ": " + node.detail());
    }
    health.withDetail("nodes", nodes);
  }
}
