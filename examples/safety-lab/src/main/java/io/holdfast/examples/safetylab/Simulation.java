package io.holdfast.examples.safetylab;

import io.holdfast.server.embedded.VirtualRedis;
import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.simulation.VirtualNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * One run of a scenario from a seed: two workers, the masters of their lock, and the first master's
 * replicas and Sentinels.
 */
final class Simulation {

  static final String LOCK = "job";
  static final String KEY = "holdfast:{job}";

  /** The default lease time. */
  static final Duration LEASE = Duration.ofSeconds(5);

  /** The duration of a run. */
  static final Duration LENGTH = Duration.ofSeconds(12);

  /** Longer than any lease, so that the votes of all masters count. */
  private static final Duration UPTIME = Duration.ofMinutes(1);

  /** The time for the Sentinels to discover the replicas and each other. */
  private static final Duration SENTINEL_DISCOVERY = Duration.ofSeconds(6);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** The hosts of the first master's replicas. */
  static final List<String> REPLICAS = List.of("replica-1", "replica-2", "replica-3");

  private static final List<String> SENTINELS = List.of("sentinel-1", "sentinel-2", "sentinel-3");

  private final VirtualNetwork network;
  private final History history;
  private final Map<String, VirtualRedis> running = new HashMap<>();
  private final List<String> addresses = new ArrayList<>();
  private final Map<String, VirtualHost> hosts = new HashMap<>();
  private final List<VirtualRedis> sentinels;
  private final Worker ann;
  private final Worker bob;

  private Simulation(LockSetup setup, Scenario scenario, long seed) {
    network = new VirtualNetwork(seed);
    network.delay(Duration.ofNanos(100_000), Duration.ofNanos(900_000));
    VirtualHost clock = network.host("clock");
    history = new History(() -> clock.nanoTime() / 1_000_000 - UPTIME.toMillis());
    IntStream.rangeClosed(1, setup.masters()).forEach(i -> addresses.add("master-" + i));
    addresses.forEach(this::start);
    for (String replica : REPLICAS) {
      start(replica).execute("REPLICAOF", addresses.get(0), Integer.toString(VirtualRedis.PORT));
    }
    network.advance(UPTIME.minus(SENTINEL_DISCOVERY));
    sentinels = SENTINELS.stream().map(this::startSentinel).toList();
    network.advance(SENTINEL_DISCOVERY.minusSeconds(1));
    Store store = new Store(setup.isFenced());
    ann = worker("Ann", setup, store, scenario, scenario.annsWrites());
    bob = worker("Bob", setup, store, scenario, Scenario.DEFAULT_WRITES);
    network.advance(Duration.ofSeconds(1));
    poll(clock);
    clock.after(Duration.ofSeconds(1), () -> scenario.begin(this));
    clock.after(Duration.ofSeconds(2), () -> scenario.injectFault(this));
    clock.after(Duration.ofMillis(2_100), bob::acquire);
  }

  /** Runs the scenario. */
  static History play(LockSetup setup, Scenario scenario, long seed) {
    Simulation simulation = new Simulation(setup, scenario, seed);
    simulation.network.advance(LENGTH);
    if (!simulation.ann.wasGranted() && !simulation.bob.wasGranted()) {
      // A lock that never works would otherwise count as exclusive.
      throw new IllegalStateException("%s granted no lock in %s".formatted(setup, scenario));
    }
    simulation.history.close();
    return simulation.history;
  }

  private VirtualRedis start(String address) {
    VirtualHost host = hosts.computeIfAbsent(address, network::host);
    VirtualRedis redis = VirtualRedis.start(network, host);
    running.put(address, redis);
    return redis;
  }

  /** Starts a Sentinel with short intervals, so that a failover is quick. */
  private VirtualRedis startSentinel(String address) {
    List<String> lines =
        List.of(
            "monitor %s %s %d 2".formatted(LOCK, addresses.get(0), VirtualRedis.PORT),
            "down-after-milliseconds %s 500".formatted(LOCK));
    VirtualRedis sentinel = VirtualRedis.sentinel(network, host(address), lines);
    sentinel.execute("SENTINEL", "DEBUG", "ask-period", "100");
    return sentinel;
  }

  private Worker worker(String name, LockSetup setup, Store store, Scenario scenario, int writes) {
    SimulatedProcess process = new SimulatedProcess(network.host(name));
    List<Node> nodes =
        IntStream.range(0, addresses.size())
            .mapToObj(i -> new Node(process, "master-" + (i + 1), () -> addresses.get(i)))
            .toList();
    network.advance(Duration.ofMillis(10)); // Opens the connections.
    Contender contender = setup.contender(name, process, nodes, scenario.leaseTime());
    return new Worker(name, process, contender, history, store, writes);
  }

  /**
   * Records periodically which master the Sentinels report, and who holds the lock on most masters.
   */
  private void poll(VirtualHost clock) {
    followSentinels();
    Map<String, Integer> holders = new HashMap<>();
    for (String address : addresses) {
      VirtualRedis redis = running.get(address);
      if (redis != null) {
        String[] lines = redis.execute("GET", KEY).split("\r\n", -1);
        String holder = lines.length > 2 ? lines[1].replaceAll(".*@", "") : "";
        holders.merge(holder, 1, Integer::sum);
      }
    }
    history.recordHolder(
        holders.entrySet().stream()
            .filter(holder -> 2 * holder.getValue() > addresses.size())
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(""));
    clock.after(POLL_INTERVAL, () -> poll(clock));
  }

  private void followSentinels() {
    String reply = sentinels.get(0).execute("SENTINEL", "GET-MASTER-ADDR-BY-NAME", LOCK);
    String named = reply.split("\r\n", -1)[2];
    if (!named.equals(addresses.get(0))) {
      addresses.set(0, named);
      history.event("failover");
    }
  }

  // ---- for scenarios

  Worker ann() {
    return ann;
  }

  History history() {
    return history;
  }

  /** Stops the replication from the first master to the given replicas. */
  void cutReplication(List<String> replicas) {
    replicas.forEach(replica -> network.partition(host(addresses.get(0)), host(replica)));
  }

  /** Kills the first master. */
  void killMaster() {
    kill(addresses.get(0));
  }

  /** Kills the first master and restarts it without its data. */
  void restart() {
    String address = addresses.get(0);
    kill(address);
    host(address).after(Duration.ofMillis(50), () -> start(address));
  }

  /** Moves the wall clock of the first master. */
  void jumpClock(Duration by) {
    host(addresses.get(0)).jump(by);
  }

  /** Kills a server. */
  void kill(String address) {
    running.remove(address);
    network.kill(host(address));
  }

  private VirtualHost host(String address) {
    return hosts.computeIfAbsent(address, network::host);
  }
}
