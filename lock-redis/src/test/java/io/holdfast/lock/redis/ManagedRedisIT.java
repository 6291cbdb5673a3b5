package io.holdfast.lock.redis;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.testing.ManagedRedis;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All kinds of locks on servers that refuse what managed services refuse. */
@DisplayName("[real] Managed Redis")
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion7") // Redis 6 cannot refuse subcommands.
@Timeout(value = 5, unit = MINUTES)
@Tag("ci")
class ManagedRedisIT {

  @ParameterizedTest
  @EnumSource
  void allKindsOfLocks_workOnEachService(ManagedRedis service) throws Exception {
    try (ManagedRedis.Model redis = service.start();
        LockClient one = redis.client().connect();
        LockClient other = redis.client().connect()) {
      Lease held = one.lock("job").acquire();
      CompletableFuture<Lease> next = other.lock("job").acquireAsync().toCompletableFuture();
      held.release();
      next.get(20, SECONDS).release();

      one.multiLock(List.of("a", "b", "c")).acquire().release();
      one.semaphore("pool", 2).permits(2).acquire().release();
      one.readWriteLock("file").writeLock().acquire().release();
      one.latch("start", 1).countDown("party");
      assertThat(other.latch("start", 1).await(Duration.ofSeconds(20))).isTrue();
    }
  }
}
