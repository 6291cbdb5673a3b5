package io.holdfast.lock.redis.internal.script;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A {@link RedisNode} that a program supplies, as the protocol uses it. Adds a timeout to each
 * request.
 */
public final class RedisNodeAdapter implements ScriptExecutor, Inbox {

  /** The clock samples of one session: after a reconnect another server may reply. */
  private record Clock(long session, ClockStepDetector watch) {}

  private final RedisNode node;
  private final String channel;
  private final TimeSource time;
  private final Duration requestTimeout;
  private volatile Clock clock;
  private volatile boolean isWatching;

  public RedisNodeAdapter(
      RedisNode node, String channel, TimeSource time, Duration requestTimeout) {
    this.node = node;
    this.channel = channel;
    this.time = time;
    this.requestTimeout = requestTimeout;
    this.clock = new Clock(node.session(), new ClockStepDetector(node.address()));
  }

  // ---- the inbox

  @Override
  public String channel() {
    return channel;
  }

  @Override
  public void listen(ServerProfile profile, Consumer<String> onMessage, Runnable onSubscribed) {
    node.listen(channel, onMessage, onSubscribed);
  }

  // ---- the scripts

  @Override
  public String address() {
    return node.address();
  }

  @Override
  public boolean isIoThread() {
    return node.isIoThread();
  }

  @Override
  public long session() {
    return node.session();
  }

  @Override
  public CompletionStage<Long> awaitReplicas(int replicas, Duration timeout) {
    return node.awaitReplicas(replicas, timeout);
  }

  @Override
  public CompletionStage<List<Long>> run(RedisScript script, String[] keys, String... args) {
    CompletableFuture<List<Long>> answer = new CompletableFuture<>();
    TimeSource.Cancellable limit =
        time.schedule(
            requestTimeout,
            () ->
                answer.completeExceptionally(
                    BackendException.transientFailure(
                        "no reply within " + Durations.exact(requestTimeout), null)));
    node.run(script, keys, args)
        .whenComplete((numbers, failure) -> {
          limit.cancel();
          Stages.complete(answer, numbers, failure);
        });
    return answer;
  }

  @Override
  public CompletionStage<List<String>> read(RedisScript script, String[] keys, String... args) {
    return CompletableFuture.failedStage(
        BackendException.permanentFailure(
            node.address() + " runs only scripts that return integers", null));
  }

  @Override
  public ClockStepDetector clock(int slot) {
    long session = node.session();
    Clock present = clock;
    if (present.session() != session) {
      present = new Clock(session, new ClockStepDetector(node.address()));
      clock = present;
    }
    return present.watch();
  }

  @Override
  public boolean watch(KeyListener listener) {
    isWatching =
        node.watch(key -> {
          if (key == null) {
            listener.allChanged();
          } else {
            listener.changed(key);
          }
        });
    return isWatching;
  }

  @Override
  public CompletionStage<Long> track(String... keys) {
    return node.track(keys);
  }

  @Override
  public boolean isWatching() {
    return isWatching;
  }

  /** Has no effect the second time: this object is the inbox, too. */
  @Override
  public void close() {
    node.close();
  }
}
