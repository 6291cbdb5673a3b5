package io.holdfast.lock.redis.contract;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockType;
import io.holdfast.lock.contract.promises.RealTimePromises;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** Every guarantee of every synchronizer, on a server. */
@ExtendWith(RedisWarmUp.class)
@Tag("ci")
class PromisesIT {

  @Nested
  @DisplayName("[embedded]")
  class Embedded extends OnServer {

    private static InMemoryRedis server;

    @BeforeAll
    static void start() {
      server = InMemoryRedis.start();
    }

    @AfterAll
    static void stop() {
      server.close();
    }

    @Override
    String uri() {
      return server.uri();
    }
  }

  @Nested
  @DisplayName("[real]")
  @EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
  class Real extends OnServer {

    private static RealRedis server;

    @BeforeAll
    static void start() {
      server = RealRedis.start();
    }

    @AfterAll
    static void stop() {
      server.close();
    }

    @Override
    String uri() {
      return server.uri();
    }
  }

  abstract static class OnServer extends RealTimePromises {

    abstract String uri();

    @Override
    protected LockClient newClient() {
      // All cases begin at the same time, in a JVM that has just started.
      return RedisLocks.builder().uri(uri()).requestTimeout(Duration.ofSeconds(20)).connect();
    }

    @Override
    protected void delete(LockType type, String lockName) {
      RedisContract.deleteAt(uri(), type, lockName);
    }

    @Override
    protected boolean hasWaiter(LockType type, String lockName) {
      return RedisContract.hasWaiterAt(uri(), type, lockName);
    }
  }
}
