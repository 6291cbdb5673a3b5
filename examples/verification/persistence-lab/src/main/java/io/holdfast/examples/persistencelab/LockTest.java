package io.holdfast.examples.persistencelab;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Tests a lock with a persistence policy: a client acquires it, the server is killed and restarted,
 * and a second client tries to acquire it long before the first client's lease ends.
 */
final class LockTest {

  private static final Duration LEASE_TIME = Duration.ofSeconds(30);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private LockTest() {}

  /** Whether the second client got the lock. */
  static boolean isGrantedTwice(Policy policy, Path dir) throws InterruptedException {
    LockOptions options = LockOptions.builder().leaseTime(LEASE_TIME).build();
    try (ServerProcess server = new ServerProcess(dir, policy.directives());
        LockClient first = connect(server)) {
      Optional<Lease> held = first.lock("order:42", options).tryAcquire(Duration.ZERO);
      if (held.isEmpty()) {
        throw new LabException("the lock is already taken on a new server");
      }
      server.kill();
      server.restart();
      try (LockClient second = connect(server)) {
        return second.lock("order:42", options).tryAcquire(Duration.ZERO).isPresent();
      }
    }
  }

  private static LockClient connect(ServerProcess server) {
    return RedisLocks.builder()
        .uri("redis://127.0.0.1:" + server.port())
        .requestTimeout(TIMEOUT)
        .connect();
  }
}
