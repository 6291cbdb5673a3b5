package io.holdfast.examples.documents.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Java sample of docs/moving.md. */
@Tag("ci")
class MovingSampleIT {

  private static LockClient sample(String oldUri, String newUri) {
    RedisLocks.Builder old = RedisLocks.builder().uri(oldUri).keyPrefix("shop");
    LockClient locks =
        RedisLocks.builder().uri(newUri).keyPrefix("shop2").previous(old::connect).connect();
    return locks;
  }

  @Test
  void movingClient_holdsItsLockOnBothServers() throws InterruptedException {
    try (InMemoryRedis old = InMemoryRedis.start();
        InMemoryRedis next = InMemoryRedis.start();
        LockClient locks = sample(old.uri(), next.uri());
        Lease lease = locks.lock("order:42").acquire()) {
      assertThat(ownerAt(old, "shop", lease)).isNotNull();
      assertThat(ownerAt(next, "shop2", lease)).isNotNull();
    }
  }

  private static String ownerAt(InMemoryRedis server, String keyPrefix, Lease lease) {
    try (LockClient other = RedisLocks.builder().uri(server.uri()).keyPrefix(keyPrefix).connect()) {
      return other.admin().inspect(lease.lockName()).owner();
    }
  }
}
