package io.holdfast.lock.redis.internal.script;

import io.holdfast.lock.redis.RedisScript;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Runs the {@link Scripts} on a server whose scripts cannot run TIME or PUBLISH. Each script gets
 * restricted.lua in front of its text. So the scripts themselves have no special case, and other
 * servers pay nothing. Thread-safe.
 *
 * @param redis the connection to the server
 */
public record RestrictedExecutor(ScriptExecutor redis) implements ScriptExecutor {

  @Override
  public CompletionStage<List<Long>> run(RedisScript script, String[] keys, String... args) {
    return redis.run(Scripts.restricted(script), withClockKey(keys), args);
  }

  @Override
  public CompletionStage<List<String>> read(RedisScript script, String[] keys, String... args) {
    return redis.read(Scripts.restricted(script), withClockKey(keys), args);
  }

  /** Adds a key in the slot of the first one, which is its own hash tag if it has none. */
  private static String[] withClockKey(String[] keys) {
    String[] all = Arrays.copyOf(keys, keys.length + 1);
    all[keys.length] = keys[0] + (keys[0].contains("{") ? ":clock" : ":{" + keys[0] + "}:clock");
    return all;
  }

  // ---- unchanged

  @Override
  public String address() {
    return redis.address();
  }

  @Override
  public String location() {
    return redis.location();
  }

  @Override
  public boolean isDatabaseKnown() {
    return redis.isDatabaseKnown();
  }

  @Override
  public long session() {
    return redis.session();
  }

  @Override
  public List<KeyScanner> scanners() {
    return redis.scanners();
  }

  @Override
  public List<CompletableFuture<Long>> subscribersByNode(String channel) {
    return redis.subscribersByNode(channel);
  }

  @Override
  public IntStream sampleSlots() {
    return redis.sampleSlots();
  }

  @Override
  public boolean watch(KeyListener listener) {
    return redis.watch(listener);
  }

  @Override
  public CompletionStage<Long> track(String... keys) {
    return redis.track(keys);
  }

  @Override
  public boolean isWatching() {
    return redis.isWatching();
  }

  @Override
  public boolean isIoThread() {
    return redis.isIoThread();
  }

  @Override
  public Duration pausedTime() {
    return redis.pausedTime();
  }

  @Override
  public ClockStepDetector clock(int slot) {
    return redis.clock(slot);
  }

  @Override
  public void close() {
    redis.close();
  }
}
