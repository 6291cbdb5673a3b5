package io.holdfast.lock.redis.simulation;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.ServerFacts;
import io.holdfast.lock.redis.internal.connection.FailureListener.Reason;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.failover.Reconnector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A client's connections to the current virtual master. It works like {@code Master} and uses the
 * same {@link Reconnector}, but not Lettuce, which does not support virtual time.
 */
final class FollowingNode implements RedisNode, Reconnector.Owner<FollowingNode.Session> {

  private final VirtualMachine machine;
  private final Supplier<String> master;
  private final boolean checksLeases;
  private final Reconnector<Session> sessions;
  private final List<Runnable> onConnected = new ArrayList<>();
  private Consumer<String> onChanged = key -> {};
  private Consumer<VirtualNode> subscribe = node -> {};

  /**
   * Starts to connect.
   *
   * @param master supplies the address of the current master, as Sentinels do
   * @param checksLeases whether leases are checked on each new master; false plants a bug
   */
  FollowingNode(VirtualMachine machine, Supplier<String> master, boolean checksLeases) {
    this.checksLeases = checksLeases;
    this.machine = machine;
    this.master = master;
    this.sessions = new Reconnector<>(this, machine, Duration.ofMillis(400), Duration.ofSeconds(1));
    sessions.start();
  }

  /** The connections to one server. */
  record Session(VirtualNode node) implements Reconnector.Connection {

    @Override
    public boolean hasAnsweredSince(long nanoTime) {
      return false;
    }

    @Override
    public CompletionStage<Void> end() {
      node.close();
      return CompletableFuture.completedStage(null);
    }
  }

  /** Reconnects if the master has changed. */
  void checkMaster() {
    Session session = sessions.current();
    if (session != null && !session.node().address().equals(master.get())) {
      sessions.replace(session, Reason.LOST);
    }
  }

  @Override
  public CompletionStage<Void> attempt(Reconnector.Attempt<Session> attempt) {
    return attempt.open(this::open);
  }

  private CompletionStage<Session> open() {
    VirtualNode node = new VirtualNode(machine, master.get(), text -> text);
    return node.isMaster()
        .thenApply(isMaster -> {
          if (!isMaster) {
            node.close();
            throw Failures.replica(node.address());
          }
          return new Session(node);
        });
  }

  @Override
  public void opened(Session session) {
    subscribe.accept(session.node());
    onConnected.forEach(Runnable::run);
    if (checksLeases) {
      onChanged.accept(null); // The new master may have lost locks.
    }
  }

  @Override
  public void kept(Session session) {
    throw new IllegalStateException("servers always respond here");
  }

  @Override
  public void failed(Throwable cause) {
    // Another attempt follows.
  }

  @Override
  public String address() {
    return "the master";
  }

  @Override
  public CompletionStage<List<Long>> run(RedisScript script, String[] keys, String... args) {
    Session session = sessions.current();
    if (session == null) {
      return CompletableFuture.failedStage(
          BackendException.transientFailure("not connected", null).withoutEffect());
    }
    return session
        .node()
        .run(script, keys, args)
        .whenComplete((reply, failure) -> {
          if (failure != null && failure.toString().contains("READONLY")) {
            sessions.replace(session, Reason.LOST);
          }
        });
  }

  @Override
  public CompletionStage<ServerFacts> facts(boolean persistence) {
    throw new UnsupportedOperationException("only a quorum needs them");
  }

  @Override
  public long session() {
    return 1L + sessions.disconnects();
  }

  @Override
  public String connectionFailure() {
    return sessions.current() == null ? "not connected" : "";
  }

  @Override
  public void onConnected(Runnable task) {
    onConnected.add(task);
  }

  @Override
  public void listen(String channel, Consumer<String> onMessage, Runnable onSubscribed) {
    subscribe = node -> node.listen(channel, onMessage, onSubscribed);
    Session session = sessions.current();
    if (session != null) {
      subscribe.accept(session.node());
    }
  }

  @Override
  public boolean watch(Consumer<String> onChanged) {
    this.onChanged = onChanged;
    return checksLeases; // Otherwise the first verification of each lease would hide the bug.
  }

  @Override
  public void close() {
    sessions.close();
  }
}
