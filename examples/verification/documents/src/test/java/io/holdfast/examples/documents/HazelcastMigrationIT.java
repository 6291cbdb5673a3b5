package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.CPSubsystem;
import com.hazelcast.cp.lock.FencedLock;
import com.hazelcast.map.IMap;
import io.holdfast.lock.ReentrantDistributedLock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the statements of docs/migration/hazelcast.md, with the last version whose free edition has
 * the lock. One member that looks for no others holds the locks.
 */
@Tag("slow")
class HazelcastMigrationIT extends MigrationFixture {

  private static HazelcastInstance hazelcast;

  @BeforeAll
  static void open() {
    Config config = new Config();
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.logging.type", "none");
    config.getNetworkConfig().setPort(0);
    config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
    JoinConfig join = config.getNetworkConfig().getJoin();
    join.getAutoDetectionConfig().setEnabled(false);
    join.getMulticastConfig().setEnabled(false);
    hazelcast = Hazelcast.newHazelcastInstance(config);
  }

  @AfterAll
  static void close() {
    hazelcast.shutdown();
  }

  private static boolean oldCodeGetsTheLock() {
    return isFree(hazelcast.getCPSubsystem().getLock("order:42"));
  }

  @Test
  void transition_excludesOldAndNewCode() {
    List<Boolean> acquired = new ArrayList<>();
    HazelcastCode.FencedShop shop =
        (order, oldToken, newToken) -> {
          acquired.add(oldCodeGetsTheLock());
          acquired.add(newCodeGetsTheLock());
        };
    new HazelcastCode(hazelcast, locks, shop).during();
    assertThat(acquired).containsExactly(false, false);
  }

  @Test
  void transition_isReentrant() {
    List<List<Long>> tokens = new ArrayList<>();
    HazelcastCode inner =
        new HazelcastCode(
            hazelcast,
            locks,
            (order, oldToken, newToken) -> tokens.add(List.of(oldToken, newToken)));
    HazelcastCode.FencedShop callsInner =
        (order, oldToken, newToken) -> {
          tokens.add(List.of(oldToken, newToken));
          inner.during();
        };

    new HazelcastCode(hazelcast, locks, callsInner).during();

    assertThat(tokens).hasSize(2).containsOnly(tokens.get(0));
  }

  @Test
  void oldAndNewCode_doNotExcludeEachOther() {
    List<Boolean> acquired = new ArrayList<>();
    new HazelcastCode(
            hazelcast, locks, (order, oldToken, newToken) -> acquired.add(newCodeGetsTheLock()))
        .before();
    new HazelcastCode(
            hazelcast, locks, (order, oldToken, newToken) -> acquired.add(oldCodeGetsTheLock()))
        .after();
    assertThat(acquired).containsExactly(true, true);
  }

  @Test
  void fencingTokens_ofNewCode_areGreater() {
    List<Long> tokens = new ArrayList<>();
    HazelcastCode code =
        new HazelcastCode(
            hazelcast,
            locks,
            (order, oldToken, newToken) -> tokens.add(Math.max(oldToken, newToken)));
    code.before();
    code.after();
    assertThat(tokens).hasSize(2).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void tokensOfEachKind_increaseThroughBothDeployments() {
    List<Long> oldTokens = new ArrayList<>();
    List<Long> newTokens = new ArrayList<>();
    HazelcastCode code =
        new HazelcastCode(
            hazelcast,
            locks,
            (order, oldToken, newToken) -> {
              oldTokens.add(oldToken);
              newTokens.add(newToken);
            });

    code.during();
    code.before();
    code.during();
    code.after();
    code.during();

    assertThat(List.of(oldTokens, newTokens))
        .allSatisfy(tokens ->
            assertThat(tokens)
                .filteredOn(token -> token != HazelcastCode.NONE)
                .hasSize(4)
                .isSorted()
                .doesNotHaveDuplicates());
  }

  @Test
  void sessionOfACrashedHolder_endsAfterFiveMinutes() {
    assertThat(new Config().getCPSubsystemConfig().getSessionTimeToLiveSeconds()).isEqualTo(300);
  }

  // ---- the table: each row once with Hazelcast and once with Holdfast

  @Test
  void callsOfHazelcast_work() throws Exception {
    CPSubsystem cp = hazelcast.getCPSubsystem();
    FencedLock fenced = cp.getLock("table");
    assertThat(fenced.tryLock(5, TimeUnit.SECONDS)).isTrue();
    assertThat(fenced.tryLockAndGetFence()).isPositive();
    assertThat(otherThread.call(() -> fenced.tryLockAndGetFence())).isZero();
    assertThat(fenced.isLockedByCurrentThread()).isTrue();
    assertThat(fenced.getLockCount()).isEqualTo(2);
    assertThat(otherThread.call(fenced::getLockCount)).isEqualTo(2);
    assertThat(fenced.isLocked()).isTrue();
    assertThat(cp.getSemaphore("permits").init(8)).isTrue();
    assertThat(cp.getCountDownLatch("parties").trySetCount(3)).isTrue();
  }

  @Test
  void callsOfHoldfast_work() throws Exception {
    String name = "table";
    ReentrantDistributedLock lock = locks.lock(name).asReentrantLock();
    assertThat(lock.tryLock(5, TimeUnit.SECONDS)).isTrue();
    assertThat(lock.tryLock() ? lock.lease().fencingToken() : 0).isPositive();
    assertThat(otherThread.call(() -> lock.tryLock())).isFalse();
    assertThat(lock.isHeldByCurrentThread()).isTrue();
    assertThat(lock.getHoldCount()).isEqualTo(2);
    assertThat(otherThread.call(lock::getHoldCount)).isZero();
    assertThat(lock.isLocked()).isTrue();
    lock.unlock();
    lock.unlock();
    locks.semaphore(name, 8).permit().acquire().close();
    locks.latch(name, 3).countDown("orders");
  }

  @Nested
  class Rollout extends RolloutOnRedis {

    private final IMap<String, ?> map = hazelcast.getMap("guards");

    @Override
    Recipe recipe() {
      return new HazelcastCode.Rollout(hazelcast, map, locks);
    }

    @Override
    void expire(String name) {
      map.forceUnlock(name); // A test cannot move Hazelcast's clock.
      super.expire(name);
    }
  }
}
