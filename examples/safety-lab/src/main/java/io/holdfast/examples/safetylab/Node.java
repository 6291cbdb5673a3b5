package io.holdfast.examples.safetylab;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.ServerFacts;
import io.holdfast.server.protocol.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A worker's connections to one master. Lost connections are reopened to the current address of the
 * master, as reported by the Sentinels.
 */
final class Node implements RedisNode {

  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  private final SimulatedProcess process;
  private final String name;
  private final Supplier<String> address;
  private final List<Runnable> onConnected = new ArrayList<>();
  private Connection connection;
  private long session;

  Node(SimulatedProcess process, String name, Supplier<String> address) {
    this.process = process;
    this.name = name;
    this.address = address;
    this.connection = dial();
  }

  private Connection dial() {
    Connection next =
        new Connection(
            process,
            () -> List.copyOf(onConnected).forEach(Runnable::run),
            unasked -> {},
            () -> {
              session++;
              process.schedule(RETRY_DELAY, () -> connection = dial());
            });
    next.dial(address.get());
    return next;
  }

  /** Sends any command. */
  CompletionStage<Reply> request(String... words) {
    return connection.request(words);
  }

  @Override
  public String address() {
    return name;
  }

  @Override
  public CompletionStage<List<Long>> run(RedisScript script, String[] keys, String... args) {
    String[] words =
        Stream.of(
                Stream.of("EVAL", script.text(), Integer.toString(keys.length)),
                Stream.of(keys),
                Stream.of(args))
            .flatMap(part -> part)
            .toArray(String[]::new);
    return connection.request(words).thenApply(Node::numbers);
  }

  @Override
  public CompletionStage<Long> awaitReplicas(int replicas, Duration timeout) {
    return connection
        .request("WAIT", Integer.toString(replicas), Long.toString(timeout.toMillis()))
        .thenApply(reply -> numbers(reply).get(0));
  }

  private static List<Long> numbers(Reply reply) {
    if (reply instanceof Reply.Failure failure) {
      throw BackendException.permanentFailure(failure.text(), null);
    }
    List<Reply> all = reply instanceof Reply.Aggregate many ? many.elements() : List.of(reply);
    return all.stream()
        .filter(Reply.Int.class::isInstance)
        .map(number -> ((Reply.Int) number).number())
        .toList();
  }

  @Override
  public CompletionStage<ServerFacts> facts(boolean persistence) {
    return connection
        .request("INFO", "server")
        .thenApply(reply -> {
          String info = reply instanceof Reply.Bulk bulk ? bulk.text().toString() : "";
          long uptime = Long.parseLong(line(info, "uptime_in_seconds"));
          return new ServerFacts(
              line(info, "run_id"), Duration.ofSeconds(uptime), null, false, false);
        });
  }

  private static String line(String info, String key) {
    return info.lines()
        .filter(line -> line.startsWith(key + ":"))
        .map(line -> line.substring(key.length() + 1))
        .findFirst()
        .orElseThrow(() -> BackendException.permanentFailure("INFO has no " + key, null));
  }

  @Override
  public long session() {
    return session;
  }

  @Override
  public String connectionFailure() {
    return connection.isOpen() ? "" : "no connection to " + name;
  }

  @Override
  public void onConnected(Runnable task) {
    onConnected.add(task);
    if (connection.isOpen()) {
      task.run();
    }
  }

  @Override
  public void listen(String channel, Consumer<String> onMessage, Runnable onSubscribed) {
    Connection[] inbox = new Connection[1];
    inbox[0] =
        new Connection(
            process,
            () -> inbox[0].send("SUBSCRIBE", channel),
            reply -> onReply(reply, onMessage, onSubscribed),
            () -> process.schedule(RETRY_DELAY, () -> listen(channel, onMessage, onSubscribed)));
    inbox[0].dial(address.get());
  }

  private static void onReply(Reply reply, Consumer<String> onMessage, Runnable onSubscribed) {
    if (reply instanceof Reply.Aggregate many
        && many.elements().get(2) instanceof Reply.Bulk message) {
      onMessage.accept(message.text().toString());
    } else {
      onSubscribed.run();
    }
  }

  @Override
  public void close() {
    // The simulation ends with its run.
  }
}
