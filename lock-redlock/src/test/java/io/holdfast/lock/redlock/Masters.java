package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.runtime.RunningTime;
import io.holdfast.lock.spi.ClientRuntime;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** N simulated masters in virtual time, and their clients. */
final class Masters {

  static final Duration MAX_LEASE = Duration.ofSeconds(30);

  final VirtualRuntime time = new VirtualRuntime();
  final List<SimulatedServer> servers = new ArrayList<>();
  private DelayedRestart delayedRestart = DelayedRestart.EVERY_NODE;
  private boolean fenced = true;
  private NodeTimeout nodeTimeout = new NodeTimeout(null);
  private Duration longestLeaseTime = Duration.ofHours(24);
  private int clients;

  /** Creates masters that have been running for an hour. */
  Masters(int count) {
    for (int i = 0; i < count; i++) {
      servers.add(new SimulatedServer(time, String.valueOf((char) ('A' + i))));
    }
    time.advance(Duration.ofHours(1));
  }

  Masters delayedRestart(DelayedRestart policy) {
    delayedRestart = policy;
    return this;
  }

  /** Limits lease times to the quarantine, as a real client does. */
  Masters withLeaseLimit() {
    longestLeaseTime = MAX_LEASE;
    return this;
  }

  Masters withoutFencing() {
    fenced = false;
    return this;
  }

  Masters nodeTimeout(Duration fixed) {
    nodeTimeout = new NodeTimeout(fixed);
    return this;
  }

  /** A client's backend, and its connections to each master. */
  record Client(QuorumBackend backend, List<SimulatedNode> links, QuorumContext context) {

    SimulatedNode link(int node) {
      return links.get(node);
    }

    void each(Consumer<SimulatedNode> change) {
      links.forEach(change);
    }
  }

  /** Creates a backend that has identified every master. */
  Client client() {
    Client client = unconnectedClient();
    client.backend().start();
    time.advance(Duration.ofMillis(1));
    client.each(SimulatedNode::resetRequests);
    return client;
  }

  Client unconnectedClient() {
    return client(time);
  }

  /** Creates a backend that is not connected yet, and whose requests use this runtime. */
  Client client(ClientRuntime runtime) {
    String name = "client" + ++clients;
    List<SimulatedNode> links =
        servers.stream().map(server -> new SimulatedNode(time, server)).toList();
    NodeCommands commands = new NodeCommands("holdfast", name, "holdfast:inbox:" + name, fenced);
    ClockOffsets clocks = new ClockOffsets(links.size());
    IndependenceCheck independence = new IndependenceCheck();
    Quarantine quarantine =
        new Quarantine(delayedRestart, MAX_LEASE, Validity.DEFAULT_DRIFT_FACTOR);
    RunningTime timeouts = QuorumContext.runningTime(time, Runnable::run);
    List<QuorumNode> nodes =
        IntStream.range(0, links.size())
            .mapToObj(i ->
                new QuorumNode(
                    i,
                    links.get(i),
                    new NodeEligibility(links.get(i), independence, quarantine, time),
                    nodeTimeout.unresponsiveAfter(),
                    clocks,
                    timeouts))
            .toList();
    LeaseLimits limits =
        new LeaseLimits(nodeTimeout, Validity.DEFAULT_DRIFT_FACTOR, longestLeaseTime);
    QuorumContext context =
        new QuorumContext(
            nodes,
            commands,
            new Quorum(links.size()),
            nodeTimeout,
            Validity.DEFAULT_DRIFT_FACTOR,
            clocks,
            runtime,
            timeouts,
            QuorumListener.NONE);
    return new Client(new QuorumBackend(context, limits, () -> {}), links, context);
  }

  /** Creates a lock client on the backend. */
  DefaultLockClient locks(Client client) {
    return DefaultLockClient.create(client.backend(), LockOptions.defaults(), time);
  }

  /** Returns the value of the lock on one master, or null. */
  String holder(int node, String lockName) {
    String reply = servers.get(node).command("GET", "holdfast:{" + lockName + "}");
    return reply.startsWith("$-1") || reply.startsWith("_") ? null : reply.lines().toList().get(1);
  }

  /** Returns when the lock expires on one master. */
  Duration remaining(int node, String lockName) {
    String reply = servers.get(node).command("PTTL", "holdfast:{" + lockName + "}");
    return Duration.ofMillis(Long.parseLong(reply.substring(1).strip()));
  }

  /** Advances the time, and returns the result that the stage must then have. */
  <T> T within(Duration limit, CompletionStage<T> stage) {
    time.advance(limit);
    assertThat(stage).isCompleted();
    return stage.toCompletableFuture().join();
  }

  /** Returns on how many masters the token holds the lock. */
  int heldBy(String token, String lockName) {
    return (int)
        IntStream.range(0, servers.size())
            .mapToObj(node -> holder(node, lockName))
            .filter(holder -> holder != null && holder.startsWith(token + "."))
            .count();
  }

  void occupy(int node, String lockName, String owner, Duration leaseTime) {
    servers
        .get(node)
        .command(
            "SET", "holdfast:{" + lockName + "}", owner, "PX", Long.toString(leaseTime.toMillis()));
  }
}
