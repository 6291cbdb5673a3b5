package io.holdfast.lock.redlock;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.ServerFacts;
import io.holdfast.lock.testkit.VirtualRuntime;
import io.holdfast.server.engine.command.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** One client's connection to a simulated server, which can be slow, broken or unresponsive. */
final class SimulatedNode implements RedisNode {

  private final VirtualRuntime time;
  private final SimulatedServer server;
  private final List<Runnable> onConnected = new ArrayList<>();
  private final List<CompletableFuture<?>> pending = new ArrayList<>();
  private final List<Runnable> delayed = new ArrayList<>();
  private Duration requestDelay = Duration.ofNanos(100_000);
  private Duration replyDelay = Duration.ofNanos(100_000);
  private long lastArrival;
  private boolean paused;
  private boolean hasTimeouts;
  private boolean sendsTwice;
  private Runnable lastScript = () -> {};
  private Runnable beforeNextScript = () -> {};
  private boolean cut;
  private boolean repliesEmpty;
  private boolean losesReplies;
  private long session;
  private Session connection;
  private String replicaOf;
  private boolean clustered;
  private boolean syncsEveryWrite;
  private int requests;
  private Runnable resubscribe = () -> {};
  private boolean throwsAtFacts;
  private boolean isIoThread;
  private UnaryOperator<String> scriptChange;

  SimulatedNode(VirtualRuntime time, SimulatedServer server) {
    this.time = time;
    this.server = server;
    this.connection = server.connect("client");
    server.onStart(this::reconnect);
  }

  SimulatedServer server() {
    return server;
  }

  /** Sets how long requests and replies take from now on. */
  void delays(Duration requestTakes, Duration replyTakes) {
    requestDelay = requestTakes;
    replyDelay = replyTakes;
  }

  /** The next script must be sent a second time, after requests that were sent in the meantime. */
  void doesNotKnowTheNextScript() {
    sendsTwice = true;
  }

  /** Runs the task in the thread that sends the next script, as if that thread were delayed. */
  void beforeNextScript(Runnable task) {
    beforeNextScript = task;
  }

  /** Changes the text of each script from now on, to plant a mistake. */
  void changeScripts(UnaryOperator<String> change) {
    scriptChange = change;
  }

  /** Returns a task that runs the last script, as if a lost connection delivered it late. */
  Runnable lastScript() {
    return lastScript;
  }

  /** Requests are neither lost nor processed until {@link #resume()}. */
  void pause() {
    paused = true;
  }

  /** Pauses the node. From now on requests time out, as on a real connection. */
  void hang() {
    hasTimeouts = true;
    pause();
  }

  /** Fails the requests without a reply, which stay on the connection. */
  void timeOut() {
    BackendException timeout = BackendException.transientFailure("timed out", null);
    List.copyOf(pending).forEach(reply -> reply.completeExceptionally(timeout));
  }

  void resume() {
    paused = false;
    List<Runnable> all = List.copyOf(delayed);
    delayed.clear();
    all.forEach(Runnable::run);
  }

  /** The connection is lost and cannot be reopened until {@link #heal()}. */
  void cut() {
    cut = true;
    reconnect();
  }

  void heal() {
    cut = false;
    reconnect();
  }

  /** Requests are processed from now on, but their replies are lost. */
  void losesReplies(boolean loses) {
    losesReplies = loses;
  }

  void isReplicaOf(String master) {
    replicaOf = master;
  }

  void throwsWhenItIsIdentifiedNext() {
    throwsAtFacts = true;
  }

  /** Each script gets an empty reply from now on, which none of them returns. */
  void repliesEmpty() {
    repliesEmpty = true;
  }

  void isClustered() {
    clustered = true;
  }

  void syncsEveryWrite() {
    syncsEveryWrite = true;
  }

  /** The thread of the test counts as the I/O thread of this node from now on. */
  void usesThisThread() {
    isIoThread = true;
  }

  /** Returns the number of scripts that were sent. */
  int requests() {
    return requests;
  }

  void resetRequests() {
    requests = 0;
  }

  private void reconnect() {
    session++;
    List<CompletableFuture<?>> lost = List.copyOf(pending);
    pending.clear();
    delayed.clear();
    lost.forEach(reply -> reply.completeExceptionally(noConnection()));
    if (isConnected()) {
      connection = server.connect("client");
      resubscribe.run();
      onConnected.forEach(Runnable::run);
    }
  }

  private boolean isConnected() {
    return server.isRunning() && !cut;
  }

  private BackendException noConnection() {
    return BackendException.transientFailure("no connection to " + address(), null);
  }

  @Override
  public String address() {
    return server.address();
  }

  @Override
  public CompletionStage<List<Long>> run(RedisScript script, String[] keys, String... args) {
    Runnable task = beforeNextScript;
    beforeNextScript = () -> {};
    task.run();
    requests++;
    Request<List<Long>> request =
        () -> repliesEmpty ? List.of() : integers(evaluate(script, keys, args));
    lastScript = request::serve;
    if (!sendsTwice) {
      return send(request);
    }
    sendsTwice = false;
    return send(List::<Long>of).thenCompose(notKnown -> send(request));
  }

  @Override
  public CompletionStage<List<Long>> run(
      RedisScript script, Duration timeout, String[] keys, String... args) {
    CompletableFuture<List<Long>> reply = run(script, keys, args).toCompletableFuture();
    if (hasTimeouts) {
      time.schedule(
          timeout.isZero() ? Duration.ofSeconds(1) : timeout,
          () -> reply.completeExceptionally(BackendException.transientFailure("timed out", null)));
    }
    return reply;
  }

  /** Sends the text only if the server does not know the script: hashing it takes most time. */
  private String evaluate(RedisScript script, String[] keys, String[] args) {
    if (scriptChange != null) {
      return evaluate("EVAL", scriptChange.apply(script.text()), keys, args);
    }
    String reply = evaluate("EVALSHA", script.digest(), keys, args);
    return reply.startsWith("-NOSCRIPT") ? evaluate("EVAL", script.text(), keys, args) : reply;
  }

  private String evaluate(String command, String script, String[] keys, String[] args) {
    Stream<String> words = Stream.of(command, script, Integer.toString(keys.length));
    return server.exchange(
        connection,
        Stream.of(words, Stream.of(keys), Stream.of(args))
            .flatMap(each -> each)
            .toArray(String[]::new));
  }

  @Override
  public CompletionStage<ServerFacts> facts(boolean persistence) {
    if (throwsAtFacts) {
      throwsAtFacts = false;
      throw new OutOfMemoryError("injected");
    }
    return send(() ->
        new ServerFacts(
            server.runId(),
            Duration.ofSeconds(server.uptime().toSeconds()),
            replicaOf,
            clustered,
            persistence && syncsEveryWrite));
  }

  private interface Request<A> {
    A serve();
  }

  private <A> CompletionStage<A> send(Request<A> request) {
    if (!isConnected()) {
      return CompletableFuture.failedStage(noConnection().withoutEffect());
    }
    CompletableFuture<A> reply = new CompletableFuture<>();
    pending.add(reply);
    long connectedAs = session;
    long arrival = Math.max(lastArrival, time.nanoTime() + requestDelay.toNanos());
    lastArrival = arrival;
    time.schedule(
        Duration.ofNanos(arrival - time.nanoTime()),
        () -> whenReachable(connectedAs, () -> serve(request, reply)));
    return reply;
  }

  /** Delays the task while the server is unresponsive; drops it if the connection was lost. */
  private void whenReachable(long connectedAs, Runnable task) {
    if (connectedAs != session) {
      return;
    }
    if (paused) {
      delayed.add(task);
    } else {
      task.run();
    }
  }

  private <A> void serve(Request<A> request, CompletableFuture<A> reply) {
    A served;
    try {
      served = request.serve();
    } catch (BackendException e) {
      reply.completeExceptionally(e);
      return;
    }
    if (!losesReplies) {
      time.schedule(
          replyDelay,
          () -> {
            reply.complete(served);
            pending.removeIf(CompletableFuture::isDone);
          });
    }
  }

  private List<Long> integers(String reply) {
    if (reply.startsWith("-")) {
      throw BackendException.permanentFailure(address() + " said: " + reply.strip(), null);
    }
    return reply.lines().filter(line -> line.startsWith(":")).map(SimulatedNode::integer).toList();
  }

  private static long integer(String line) {
    return Long.parseLong(line.substring(1));
  }

  @Override
  public boolean isIoThread() {
    return isIoThread;
  }

  @Override
  public long session() {
    return session;
  }

  @Override
  public String connectionFailure() {
    return isConnected() ? "" : "no connection to " + address();
  }

  @Override
  public void onConnected(Runnable task) {
    onConnected.add(task);
    if (isConnected()) {
      task.run();
    }
  }

  @Override
  public void listen(String channel, Consumer<String> onMessage, Runnable onSubscribed) {
    listen(List.of(channel), onMessage, onSubscribed);
  }

  @Override
  public void listen(List<String> channels, Consumer<String> onMessage, Runnable onSubscribed) {
    resubscribe =
        () -> {
          server.subscribe(
              channels,
              message -> {
                if (!cut && !paused) {
                  time.schedule(replyDelay, () -> onMessage.accept(message));
                }
              });
          onSubscribed.run();
        };
    if (isConnected()) {
      resubscribe.run();
    }
  }

  @Override
  public void close() {
    cut = true;
  }
}
