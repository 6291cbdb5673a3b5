package io.holdfast.lock.redis.internal.startup;

import static io.holdfast.lock.testkit.RealTime.awaitRenewal;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.lock.redis.testing.ShardProxy;
import io.holdfast.lock.testkit.RealTime;
import io.holdfast.server.testing.RealRedisCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** Several shards behind one address, which says in HELLO that it is a single server. */
@DisplayName("[real] shards behind one address")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Timeout(value = 5, unit = MINUTES)
@ExtendWith(RedisWarmUp.class)
@Tag("ci")
class ShardedServiceIT {

  private static final int ENOUGH_LOCKS_FOR_ALL_SHARDS = 10;

  private RealRedisCluster shards;
  private ShardProxy address;
  private LockClient one;
  private LockClient other;

  @BeforeEach
  void start() {
    shards = RealRedisCluster.start(2);
    address = ShardProxy.inFrontOf(shards);
    one = connect();
    other = connect();
  }

  private LockClient connect() {
    return RedisContract.patient().uri(address.uri()).hazards(HazardPolicy.OFF).connect();
  }

  @AfterEach
  void stop() throws Exception {
    one.close();
    other.close();
    address.close();
    shards.close();
  }

  @Test
  void locksOfAllShards_areRenewedTogether() throws Exception {
    List<Lease> leases = new ArrayList<>();
    for (int i = 0; i < ENOUGH_LOCKS_FOR_ALL_SHARDS; i++) {
      leases.add(one.lock("job-" + i, RealTime.RENEWED).acquire());
    }

    awaitRenewal(leases.toArray(Lease[]::new));
  }

  @Test
  void writeLock_excludesOtherClients_andIsHandedOver() throws Exception {
    for (int i = 0; i < ENOUGH_LOCKS_FOR_ALL_SHARDS; i++) {
      Lease held = one.readWriteLock("job-" + i).writeLock().acquire();
      assertThat(other.readWriteLock("job-" + i).writeLock().tryAcquire()).isEmpty();

      CompletableFuture<Lease> waiting =
          other.readWriteLock("job-" + i).writeLock().acquireAsync().toCompletableFuture();
      held.release();

      assertThat(waiting.get(30, SECONDS).isHeld()).isTrue();
    }
  }
}
