package io.holdfast.lock.redis.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.ServerProfile;
import io.holdfast.lock.redis.internal.script.ServerProfile.KeyRule;
import io.holdfast.lock.redis.testing.ScriptedInbox;
import io.holdfast.lock.redis.testing.ScriptedNode;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which releases share a command. In the wrong one, a lock would stay held. */
class BatchReleaseTest {

  private final ScriptedNode node = new ScriptedNode(new ArrayList<>());
  private final List<String> sentAlone = new ArrayList<>();

  private void release(ServerProfile profile, LockKind kind, String... names) {
    RedisKeys keys = new RedisKeys("holdfast", profile);
    Duration time = Duration.ofSeconds(1);
    ScriptArguments arguments =
        new ScriptArguments(
            "app", new ScriptedInbox(new ArrayList<>()), keys, new VirtualRuntime(), time);
    BatchRelease batch =
        new BatchRelease(
            node,
            keys,
            arguments,
            key -> {
              sentAlone.add(key.lockName());
              return new CompletableFuture<>();
            });
    batch.of(
        Stream.of(names).map(name -> new LeaseKey(name, kind, "t-" + name, time, time)).toList());
  }

  @Test
  void mutexes_inACluster_shareACommandOnlyWithinASlot() {
    release(ServerProfile.CLUSTER, LockKind.MUTEX, "x", "y", "x}z");

    assertThat(node.last().keys()).contains("holdfast:{x}", "holdfast:{x}z}");
    assertThat(sentAlone).containsExactly("y");
  }

  @Test
  void mutexes_behindAShardingProxy_areSentAlone() {
    release(new ServerProfile(KeyRule.FIRST_KEY, true, true), LockKind.MUTEX, "x", "x}z");

    assertThat(sentAlone).containsExactly("x", "x}z");
  }

  @Test
  void otherKinds_areSentAlone() {
    release(ServerProfile.STANDALONE, LockKind.WRITE, "x", "y");

    assertThat(sentAlone).containsExactly("x", "y");
  }
}
