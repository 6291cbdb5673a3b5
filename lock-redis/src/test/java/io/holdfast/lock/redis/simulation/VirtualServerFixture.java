package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.internal.protocol.RedisBackend;
import io.holdfast.lock.redis.internal.protocol.ReplicaAcknowledger;
import io.holdfast.lock.redis.internal.script.Inbox;
import io.holdfast.lock.redis.internal.script.MasterConnections;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.RedisNodeAdapter;
import io.holdfast.lock.redis.internal.script.ServerProfile;
import io.holdfast.lock.redis.internal.script.ServerProfile.KeyRule;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.server.embedded.VirtualRedis;
import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.simulation.VirtualNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A server and its clients in virtual time, for facts about how fast and how often something
 * happens. All code above the connection is that of production, and so are the scripts.
 */
abstract class VirtualServerFixture {

  static final String NAME = "job";
  static final String KEY = "holdfast:{job}";

  private static final String ADDRESS = "redis";
  static final Duration ONE_WAY = Duration.ofNanos(100_000);
  private static final int STEPS_IN_A_SECOND = 10_000;

  final VirtualNetwork network = new VirtualNetwork(1);
  final VirtualHost serverHost = network.host(ADDRESS);
  final VirtualRedis server = VirtualRedis.start(network, serverHost);

  /** A lease without references would be reported as leaked, and no longer be renewed. */
  private final List<Object> results = new ArrayList<>();

  private int clients;

  VirtualServerFixture() {
    network.delay(ONE_WAY, ONE_WAY);
  }

  /** Connects a client on a host of its own. */
  final LockClient connect() {
    return connect(words -> {});
  }

  /** Connects a client, and passes each command with which it runs a script to the listener. */
  final LockClient connect(Consumer<String[]> onScript) {
    return connect(RedisLocks.builder(), onScript);
  }

  final LockClient connect(RedisLocks.Builder builder, Consumer<String[]> onScript) {
    VirtualMachine machine = new VirtualMachine(network.host("client-" + ++clients));
    VirtualNode node = VirtualNode.withTracking(machine, ADDRESS);
    node.onScript(onScript);
    LockClient client = builder.build(node, machine);
    network.advance(Duration.ofMillis(10));
    return client;
  }

  /** Connects a client that no message reaches, and whose scripts do not run TIME. */
  final LockClient connectPolling(
      LockOptions defaults,
      ReplicaAcknowledger.@Nullable Policy replicas,
      Consumer<String[]> onScript) {
    String name = "polling-" + ++clients;
    VirtualMachine machine = new VirtualMachine(network.host(name));
    VirtualNode node = new VirtualNode(machine, ADDRESS, text -> text);
    node.onScript(onScript);
    Duration timeout = Duration.ofSeconds(2);
    RedisNodeAdapter redis = new RedisNodeAdapter(node, "holdfast:inbox:" + name, machine, timeout);
    RedisKeys keys = new RedisKeys("holdfast", new ServerProfile(KeyRule.DECLARED, false, false));
    RedisBackend backend =
        new RedisBackend(redis, new DeafInbox(redis), keys, machine, name, timeout, () -> {});
    backend.listen();
    if (replicas != null) {
      backend.awaitReplicas(MasterConnections.toOne(redis), replicas);
    }
    network.advance(Duration.ofMillis(10));
    return DefaultLockClient.create(backend, defaults, machine);
  }

  /** Is subscribed, but drops each message. */
  private record DeafInbox(RedisNodeAdapter node) implements Inbox {
    @Override
    public String channel() {
      return node.channel();
    }

    @Override
    public void listen(ServerProfile profile, Consumer<String> onMessage, Runnable onSubscribed) {
      node.listen(profile, message -> {}, onSubscribed);
    }

    @Override
    public void close() {
      node.close();
    }
  }

  /** Advances the time until the stage is complete, which must be within a second. */
  final <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> result = stage.toCompletableFuture();
    for (int step = 0; step < STEPS_IN_A_SECOND && !result.isDone(); step++) {
      network.advance(ONE_WAY);
    }
    assertThat(result).isDone();
    results.add(result);
    return result.join();
  }

  final Lease acquire(DistributedLock lock) {
    return await(lock.acquireAsync());
  }

  final void acquireAndRelease(DistributedLock lock) {
    await(acquire(lock).releaseAsync());
  }

  final String command(String... words) {
    return server.execute(words);
  }

  final void resetCounts() {
    command("CONFIG", "RESETSTAT");
  }

  /** Returns how many scripts clients have run. */
  final long scriptsRun() {
    return calls("eval");
  }

  /** Returns how often a command has run, also within scripts. */
  final long calls(String commandName) {
    return ServerFixture.calls(command("INFO", "commandstats"), commandName);
  }
}
