package io.holdfast.lock.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A command line that runs in this JVM, which costs a hundredth of starting one. */
final class Command implements AutoCloseable {

  /** What a finished command has left. */
  record Result(int status, String output, String errors) {}

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
  private final CompletableFuture<Consumer<Signal>> listener = new CompletableFuture<>();
  private final CompletableFuture<Integer> status;

  private Command(Map<String, String> variables, String... arguments) {
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("PATH", System.getenv("PATH"));
    status =
        CompletableFuture.supplyAsync(
            () ->
                Main.execute(
                    arguments, environment, new Output(output, errors), listener::complete),
            task -> new Thread(task, "command").start());
  }

  /** Connects the client of another process, which waits for a server on a busy machine. */
  static LockClient connect(String uri) {
    return RedisLocks.builder()
        .uri(uri)
        .owner("shop@node-1:7")
        .requestTimeout(Duration.ofSeconds(20))
        .connectTimeout(Duration.ofMinutes(1))
        .connect();
  }

  /** Returns a wait that is long enough for a busy machine. */
  static ConditionFactory eventually() {
    return Awaitility.await().pollInterval(Duration.ofMillis(20)).atMost(Duration.ofMinutes(2));
  }

  /** Starts a command line. A program that it runs shares the input and outputs of this JVM. */
  static Command start(Map<String, String> environment, String... arguments) {
    return new Command(environment, arguments);
  }

  /** Runs a command line to its end. */
  static Result call(Map<String, String> environment, String... arguments) {
    return start(environment, arguments).await();
  }

  /** Delivers a signal to the command alone, as {@code kill} does. */
  void signal(Signal signal) {
    listener.orTimeout(1, TimeUnit.MINUTES).join().accept(signal);
  }

  String errors() {
    return errors.toString(UTF_8);
  }

  /** Waits until the command has ended. */
  Result await() {
    int ended = status.orTimeout(3, TimeUnit.MINUTES).join();
    return new Result(ended, output.toString(UTF_8), errors());
  }

  @Override
  public void close() {
    if (!status.isDone()) {
      signal(Signal.TERM);
    }
    await();
  }
}
