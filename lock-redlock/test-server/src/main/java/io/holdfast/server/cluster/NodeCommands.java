package io.holdfast.server.cluster;

import io.holdfast.server.bytes.Numbers;
import io.holdfast.server.cluster.bus.NodeAddress;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.command.CommandHandler;
import io.holdfast.server.engine.config.ServerVersion;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** The subcommands of CLUSTER that add, remove and reset nodes and change their roles. */
final class NodeCommands {

  private static final Pattern ADDRESS = Pattern.compile("[0-9]+(\\.[0-9]+){3}|[0-9a-fA-F:.]*:.*");
  private static final long MAX_PORT = 65_535;

  private final Cluster cluster;

  NodeCommands(Cluster cluster) {
    this.cluster = cluster;
  }

  Map<String, CommandHandler> handlers() {
    return Map.ofEntries(
        Map.entry("meet", this::meet),
        Map.entry("forget", this::forget),
        Map.entry("replicate", this::replicate),
        Map.entry("replicas", this::replicas),
        Map.entry("slaves", this::replicas),
        Map.entry("failover", this::failOver),
        Map.entry("reset", this::reset),
        Map.entry("bumpepoch", this::bump),
        Map.entry("set-config-epoch", this::setConfigEpoch),
        Map.entry("saveconfig", this::save),
        Map.entry("count-failure-reports", this::countFailureReports));
  }

  private void done(Call call) {
    cluster.changed();
    call.reply().ok();
  }

  private ClusterNode node(Call call) {
    ClusterNode node = cluster.nodes().find(call.arg(2).toLatin1());
    if (node == null) {
      throw new CommandError("ERR Unknown node " + call.arg(2).toLatin1());
    }
    return node;
  }

  // ---- members

  private void meet(Call call) {
    if (call.size() > 5) {
      throw call.subcommandError();
    }
    String ip = call.arg(2).toLatin1();
    long port = port(call, 3, "base");
    long busPort = call.has(4) ? port(call, 4, "bus") : port + Cluster.BUS_PORT_AHEAD;
    if (!ADDRESS.matcher(ip).matches()
        || Math.min(port, busPort) < 1
        || Math.max(port, busPort) > MAX_PORT) {
      throw new CommandError(
          "ERR Invalid node address specified: %s:%s".formatted(ip, call.arg(3).toLatin1()));
    }
    cluster.meet(new NodeAddress(ip, (int) port, (int) busPort));
    call.reply().ok();
  }

  private static long port(Call call, int index, String kind) {
    OptionalLong port = Numbers.parseLong(call.arg(index));
    return port.orElseThrow(() ->
        new CommandError(
            "ERR Invalid TCP %s port specified: %s".formatted(kind, call.arg(index).toLatin1())));
  }

  private void forget(Call call) {
    String id = call.arg(2).toLatin1();
    // Since Redis 7.2, other nodes may already have propagated the removal.
    if (call.config().isAtLeast(ServerVersion.V7_2)
        && cluster.nodes().find(id) == null
        && cluster.nodes().isForgotten(id, cluster.nowMillis())) {
      call.reply().ok();
      return;
    }
    ClusterNode node = node(call);
    if (node.isMyself()) {
      throw new CommandError("ERR I tried hard but I can't forget myself...");
    }
    if (cluster.nodes().myself().master() == node) {
      throw new CommandError("ERR Can't forget my master!");
    }
    cluster.nodes().forget(node, cluster.nowMillis());
    cluster.forget(node);
    done(call);
  }

  private void countFailureReports(Call call) {
    call.reply().integer(cluster.failures().countReports(node(call)));
  }

  // ---- roles

  private void replicate(Call call) {
    ClusterNode node = node(call);
    ClusterNode myself = cluster.nodes().myself();
    if (node.isMyself()) {
      throw new CommandError("ERR Can't replicate myself");
    }
    if (node.isReplica()) {
      throw new CommandError("ERR I can only replicate a master, not a replica.");
    }
    if (myself.isMaster() && (myself.hasSlots() || hasKeys())) {
      throw new CommandError(
          "ERR To set a master the node must be empty and without assigned slots.");
    }
    cluster.roles().follow(node);
    done(call);
  }

  private boolean hasKeys() {
    return cluster.keys().size() > 0;
  }

  private void replicas(Call call) {
    ClusterNode node = node(call);
    if (node.isReplica()) {
      throw new CommandError("ERR The specified node is not a master");
    }
    call.reply().array(node.replicas().size());
    node.replicas()
        .forEach(replica -> call.reply().bulk(cluster.lines().line(replica, call.session())));
  }

  private void failOver(Call call) {
    boolean takesOver = call.has(2) && call.isOption(2, "takeover");
    boolean isForced = takesOver || (call.has(2) && call.isOption(2, "force"));
    if (call.size() > 3) {
      throw call.subcommandError();
    }
    if (call.has(2) && !isForced) {
      throw CommandError.syntax();
    }
    ClusterNode myself = cluster.nodes().myself();
    ClusterNode master = myself.master();
    if (myself.isMaster()) {
      throw new CommandError("ERR You should send CLUSTER FAILOVER to a replica");
    }
    if (master == null) {
      throw new CommandError("ERR I'm a replica but my master is unknown to me");
    }
    if (!isForced && (master.hasFailed() || !cluster.isConnected(master))) {
      throw new CommandError("ERR Master is down or failed, please use CLUSTER FAILOVER FORCE");
    }
    if (takesOver) {
      cluster.epochs().bump();
      cluster.roles().replaceMaster();
    } else if (isForced) {
      cluster.manualFailover().force();
    } else {
      cluster.manualFailover().ask(master);
    }
    call.reply().ok();
  }

  // ---- this node

  private void reset(Call call) {
    boolean isHard = call.has(2) && call.isOption(2, "hard");
    if (call.size() > 3) {
      throw call.subcommandError();
    }
    if (call.has(2) && !isHard && !call.isOption(2, "soft")) {
      throw CommandError.syntax();
    }
    if (cluster.nodes().myself().isMaster() && hasKeys()) {
      throw new CommandError("ERR CLUSTER RESET can't be called with master nodes containing keys");
    }
    cluster.reset(isHard);
    done(call);
  }

  private void bump(Call call) {
    String word = cluster.epochs().bump() ? "BUMPED" : "STILL";
    call.reply().status(word + " " + cluster.nodes().myself().configEpoch());
  }

  private void setConfigEpoch(Call call) {
    long epoch = call.integer(2);
    ClusterNode myself = cluster.nodes().myself();
    if (epoch < 0) {
      throw new CommandError("ERR Invalid config epoch specified: " + epoch);
    }
    if (cluster.nodes().count() > 1) {
      throw new CommandError(
          "ERR The user can assign a config epoch only when the node does not know any other"
              + " node.");
    }
    if (myself.configEpoch() != 0) {
      throw new CommandError("ERR Node config epoch is already non-zero");
    }
    myself.configEpoch(epoch);
    cluster.epochs().seen(epoch);
    done(call);
  }

  private void save(Call call) {
    try {
      cluster.saveConfigDurably();
      cluster.save();
    } catch (IOException e) {
      throw new CommandError("ERR error saving the cluster node config: " + e.getMessage());
    }
    call.reply().ok();
  }
}
