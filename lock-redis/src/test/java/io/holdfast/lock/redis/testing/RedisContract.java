package io.holdfast.lock.redis.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockType;
import io.holdfast.lock.contract.Deployment;
import io.holdfast.lock.contract.KindsContractTest;
import io.holdfast.lock.contract.ReservationFaultsContract;
import io.holdfast.lock.contract.RetentionContract;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The contract of all synchronizers on a Redis deployment. */
@ExtendWith(RedisWarmUp.class)
public abstract class RedisContract extends KindsContractTest {

  /** A request timeout that outlasts a pause. */
  private static final Duration PATIENT = Duration.ofSeconds(10);

  @Nested
  class ReservationFaults extends ReservationFaultsContract {
    @Override
    protected Deployment deployment() {
      return RedisContract.this;
    }
  }

  @Nested
  class Retention extends RetentionContract {
    @Override
    protected Deployment deployment() {
      return RedisContract.this;
    }
  }

  /** Returns the URI of a server for raw commands. */
  public abstract String uri();

  @Override
  public LockClient newClient() {
    return patient().uri(uri()).connectTimeout(Duration.ofMinutes(1)).connect();
  }

  @Override
  public void delete(LockType type, String lockName) {
    deleteAt(uri(), type, lockName);
  }

  /**
   * Documented in the README and in {@link RedisLocks}. Also gives each subclass a test that is
   * reported under its own name.
   */
  @Test
  void lock_excludesSetNxOfOtherClients() throws Exception {
    String[] setNx = {"SET", "holdfast:{shared}", "another's", "NX", "PX", "60000"};
    try (LockClient client = newClient()) {
      try (Lease lease = client.lock("shared").acquire()) {
        assertThat(RawRedis.at(uri()).command(setNx)).isEqualTo("$-1\r\n");
        assertThat(lease.isHeld()).isTrue();
      }
      assertThat(RawRedis.at(uri()).command(setNx)).isEqualTo("+OK\r\n");
      assertThat(client.lock("shared").tryAcquire()).isEmpty();
    }
  }

  public static RedisLocks.Builder patient() {
    return RedisLocks.builder().requestTimeout(PATIENT);
  }

  public static LockClient clientOfCluster(List<String> uris) {
    return builderOfCluster(uris).connect();
  }

  public static RedisLocks.Builder builderOfCluster(List<String> uris) {
    RedisLocks.Builder builder = patient().cluster().connectTimeout(Duration.ofMinutes(1));
    uris.forEach(builder::uri);
    return builder;
  }

  public static void deleteAt(String uri, LockType type, String lockName) {
    assertThat(RawRedis.at(uri).command("DEL", keyOf(type, lockName))).startsWith(":");
  }

  /** Returns whether the queue of a lock has a waiter. */
  public static boolean hasWaiterAt(String uri, LockType type, String lockName) {
    String queue = keyOf(type, lockName) + RedisKeys.QUEUE;
    return RawRedis.at(uri).command("EXISTS", queue).startsWith(":1");
  }

  private static String keyOf(LockType type, String lockName) {
    LockKind kind = new LockKind(type, 1, 1);
    return new RedisKeys("holdfast")
        .lock(new LeaseKey(lockName, kind, "any", Duration.ZERO, Duration.ZERO));
  }
}
