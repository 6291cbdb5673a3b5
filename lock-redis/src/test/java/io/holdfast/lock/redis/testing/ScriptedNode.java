package io.holdfast.lock.redis.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.internal.script.ClockStepDetector;
import io.holdfast.lock.redis.internal.script.KeyListener;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Records each script call. The test supplies the replies. */
public class ScriptedNode implements ScriptExecutor {

  public record Run(
      RedisScript script,
      List<String> keys,
      List<String> args,
      CompletableFuture<List<Long>> reply) {}

  /** A request to track keys. Its reply is the number of those that exist. */
  public record Track(List<String> keys, CompletableFuture<Long> reply) {}

  public final List<Run> runs = new ArrayList<>();
  public final List<Track> tracks = new ArrayList<>();
  final List<String> closed;
  private final ClockStepDetector clock = new ClockStepDetector("script");
  public RuntimeException failureToClose;
  public KeyListener keyListener = KeyListener.NONE;
  public boolean isWatching = true;

  public ScriptedNode(List<String> closed) {
    this.closed = closed;
  }

  public Run last() {
    assertThat(runs).as("scripts that the client has run").isNotEmpty();
    return runs.get(runs.size() - 1);
  }

  @Override
  public String address() {
    return "script";
  }

  @Override
  public long session() {
    return 1;
  }

  @Override
  public CompletionStage<List<Long>> run(RedisScript script, String[] keys, String... args) {
    runs.add(new Run(script, List.of(keys), List.of(args), new CompletableFuture<>()));
    return last().reply();
  }

  @Override
  public CompletionStage<List<String>> read(RedisScript script, String[] keys, String... args) {
    return run(script, keys, args)
        .thenApply(numbers -> numbers.stream().map(String::valueOf).toList());
  }

  @Override
  public ClockStepDetector clock(int slot) {
    return clock;
  }

  @Override
  public boolean watch(KeyListener listener) {
    keyListener = listener;
    return isWatching;
  }

  @Override
  public CompletionStage<Long> track(String... keys) {
    tracks.add(new Track(List.of(keys), new CompletableFuture<>()));
    return tracks.get(tracks.size() - 1).reply();
  }

  @Override
  public boolean isWatching() {
    return isWatching;
  }

  @Override
  public void close() {
    closed.add("node");
    if (failureToClose != null) {
      throw failureToClose;
    }
  }
}
