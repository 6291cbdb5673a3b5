package io.holdfast.lock.redis.internal.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockType;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedisKeysTest {

  private static LeaseKey mutex(String name) {
    return new LeaseKey(name, LockKind.MUTEX, "t0ken", Duration.ofSeconds(30), Duration.ZERO);
  }

  @Test
  void keys_startWithPrefix_andShareOneFencingCounter() {
    RedisKeys keys = new RedisKeys("app");

    assertThat(keys.mutex("order:42")).containsExactly("app:{order:42}");
    assertThat(keys.fencingCounterOf("order:42")).isEqualTo("app:fence");
    assertThat(keys.fencingCounterOf("other")).isEqualTo("app:fence");
  }

  @Test
  void keys_ofMutexInCluster_includeQueueAndFencingCounter() {
    RedisKeys keys = new RedisKeys("app", ServerProfile.CLUSTER);

    String fence = keys.fencingCounterOf("a");
    assertThat(keys.mutex("a")).containsExactly("app:{a}", "app:{a}:queue", fence);
    assertThat(keys.mutexes(List.of(mutex("a"), mutex("a"))))
        .containsExactly("app:{a}", "app:{a}", "app:{a}:queue", "app:{a}:queue", fence);
  }

  @Test
  void locksOfDifferentTypes_withSameName_shareOnlyFencingCounter() {
    RedisKeys keys = new RedisKeys("app", ServerProfile.CLUSTER);

    String fence = keys.fencingCounterOf("x");
    assertThat(keys.shared(LockType.READ_WRITE, "x"))
        .containsExactly("app:{x}:rw", "app:{x}:rw:queue", fence, "app:{x}:rw:capacity");
    assertThat(keys.shared(LockType.SEMAPHORE, "x")[0]).isEqualTo("app:{x}:permits");
    assertThat(keys.shared(LockType.ELECTION, "x")[0]).isEqualTo("app:{x}:leader");
    assertThat(keys.shared(LockType.ELECTION, "x")[4]).isEqualTo("app:{x}:leader:watchers");
  }

  /** With client tracking, a server remembers each key that a script declares. */
  @Test
  void scriptsOutsideCluster_declareNoKeysOfSharedLocks() {
    RedisKeys keys = new RedisKeys("app");

    assertThat(keys.shared(LockType.READ_WRITE, "x")).isEmpty();
    assertThat(keys.latch("x")).isEmpty();
    assertThat(keys.mutexes(List.of(mutex("x")))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"order:42", "a}b", "x}:rw", "{"})
  void key_mapsBackToItsLockOnly(String name) {
    RedisKeys keys = new RedisKeys("app");

    for (LockType type : LockType.values()) {
      String key = keys.holders(type, name);
      for (LockType other : LockType.values()) {
        assertThat(keys.lockName(other, key)).isEqualTo(other == type ? name : null);
      }
    }
    assertThat(keys.lockName(LockType.MUTEX, "app:fence")).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"order:42", "a{b}c", "{", "größe", "a}b", "{}", "{{x}}", "x}:queue{"})
  void keysOfLock_inCluster_shareOneSlot(String name) {
    RedisKeys keys = new RedisKeys("holdfast", ServerProfile.CLUSTER);

    for (String[] all :
        List.of(
            keys.mutex(name),
            keys.shared(LockType.READ_WRITE, name),
            keys.shared(LockType.ELECTION, name))) {
      assertThat(Arrays.stream(all).map(ClusterSlots::of).distinct()).hasSize(1);
    }
  }

  @Test
  void fencingCounters_inCluster_areAtMostOnePerSlot() {
    RedisKeys keys = new RedisKeys("holdfast", ServerProfile.CLUSTER);
    Set<String> counters = new HashSet<>();

    for (int i = 0; i < 200_000; i++) {
      counters.add(keys.fencingCounterOf("lock-" + i));
    }

    assertThat(counters).hasSizeLessThanOrEqualTo(ClusterSlots.COUNT);
  }
}
