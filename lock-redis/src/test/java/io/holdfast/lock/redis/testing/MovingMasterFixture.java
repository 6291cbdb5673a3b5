package io.holdfast.lock.redis.testing;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.FaultyRedis;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A master and its replica, one address that leads to the master until a test changes it, and the
 * clients of the test.
 */
@ExtendWith(RedisWarmUp.class)
public abstract class MovingMasterFixture {

  public static final String NAME = "job";
  public static final LockOptions PATIENT =
      LockOptions.builder().leaseTime(Duration.ofHours(1)).waitTime(Duration.ofMinutes(1)).build();

  private final Deque<AutoCloseable> toClose = new ArrayDeque<>();
  public ReplicatedServers servers;
  public FaultyRedis address;

  @BeforeEach
  void start() {
    servers = closed(ReplicatedServers.start());
    address = closed(FaultyRedis.inFrontOf("127.0.0.1", servers.master().port()));
  }

  @AfterEach
  void stop() throws Exception {
    while (!toClose.isEmpty()) {
      toClose.pop().close();
    }
  }

  /** Registers a resource to be closed after the test. */
  public final <T extends AutoCloseable> T closed(T closeable) {
    toClose.push(closeable);
    return closeable;
  }

  public final LockClient connect(String uri) {
    return connect(RedisLocks.builder().uri(uri));
  }

  public final LockClient connect(RedisLocks.Builder builder) {
    return connect(builder, Duration.ofSeconds(5));
  }

  /** Connects to the address with a short request timeout, for a test that waits for it. */
  public final LockClient connectImpatiently() {
    return connect(RedisLocks.builder().uri(address.uri()), Duration.ofMillis(500));
  }

  private LockClient connect(RedisLocks.Builder builder, Duration requestTimeout) {
    return closed(
        builder
            .requestTimeout(requestTimeout)
            .hazards(HazardPolicy.OFF)
            .defaultOptions(PATIENT)
            .connect());
  }

  /** Returns whether the client gets a lock now. That of an earlier attempt may still be held. */
  public static boolean canAcquire(LockClient client) {
    return canAcquire(client.lock("probe"), Duration.ofMillis(200));
  }

  /** Returns whether the lock is granted in the wait time, and releases it. */
  public static boolean canAcquire(DistributedLock lock, Duration waitTime) {
    try {
      Optional<Lease> lease = lock.tryAcquire(waitTime);
      lease.ifPresent(Lease::release);
      return lease.isPresent();
    } catch (LockException unavailable) {
      return false;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Redirects the address to the current master. */
  public final void moveAddress() {
    address.leadTo("127.0.0.1", servers.master().port());
  }
}
