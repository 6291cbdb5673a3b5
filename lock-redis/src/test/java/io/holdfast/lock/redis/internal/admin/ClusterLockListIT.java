package io.holdfast.lock.redis.internal.admin;

import static io.holdfast.lock.redis.testing.LateReplies.repeatUntil;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockReport;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockType;
import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.testing.RealCluster;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** The list of all locks, and the holder in messages, on a cluster. */
@DisplayName("[real] Locks of a cluster")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Timeout(value = 5, unit = MINUTES)
@ExtendWith(RedisWarmUp.class)
@Tag("ci")
class ClusterLockListIT {

  private RealCluster cluster;
  private LockClient billing;
  private LockClient operator;

  @BeforeEach
  void start() {
    cluster = RealCluster.start(3);
    billing = connectAs("billing");
    operator = connectAs("operator");
  }

  private LockClient connectAs(String owner) {
    return RedisContract.patient()
        .cluster()
        .uri(cluster.nodes().get(0).uri())
        .owner(owner)
        .hazards(HazardPolicy.OFF)
        .defaultOptions(LockOptions.builder().waitTime(Duration.ofMillis(200)).build())
        .connect();
  }

  @AfterEach
  void stop() {
    billing.close();
    operator.close();
    cluster.close();
  }

  @Test
  void locksOfAllMasters_areListed_inspected_andReleased() throws Exception {
    Lease a = billing.lock("a").acquire();
    Lease b = billing.semaphore("b", 2).permit().acquire();
    Lease c = billing.lock("c").acquire();

    LockList list =
        repeatUntil(() -> operator.admin().list("", 10), found -> found.clientsAnswered() >= 2);
    LockReport report =
        repeatUntil(
            () -> operator.admin().inspect(LockType.SEMAPHORE, "b"),
            found -> found.holding() != null);

    assertThat(list.locks()).extracting(LockList.Entry::lockName).containsExactly("a", "b", "c");
    assertThat(list.locks()).allMatch(lock -> lock.holders().get(0).owner().equals("billing"));
    assertThat(list.clientsAnswered()).isEqualTo(2);
    assertThat(report.holders())
        .singleElement()
        .matches(holder -> holder.fencingToken() == b.fencingToken());
    assertThat(operator.admin().forceRelease(LockType.SEMAPHORE, "b", "billing").wasHeld())
        .isTrue();
    assertThat(a.isHeld() && c.isHeld()).isTrue();
  }

  @Test
  void message_hasTheHolderAndItsTime() throws Exception {
    Lease lease = billing.lock("a").acquire();

    LockTimeoutException timeout = HolderInMessageIT.Messages.answeredTimeout(operator.lock("a"));

    assertThat(timeout.holder()).isEqualTo("billing");
    assertThat(lease.isHeld()).isTrue();
  }
}
