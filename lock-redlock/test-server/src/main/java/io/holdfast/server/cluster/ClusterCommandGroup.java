package io.holdfast.server.cluster;

import static io.holdfast.server.engine.command.AclCategory.CONNECTION;
import static io.holdfast.server.engine.command.CommandFlag.ADMIN;
import static io.holdfast.server.engine.command.CommandFlag.FAST;
import static io.holdfast.server.engine.command.CommandFlag.LOADING;
import static io.holdfast.server.engine.command.CommandFlag.NOSCRIPT;
import static io.holdfast.server.engine.command.CommandFlag.NO_ASYNC_LOADING;
import static io.holdfast.server.engine.command.CommandFlag.STALE;
import static io.holdfast.server.engine.command.CommandSpec.command;

import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.command.CommandHandler;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.HelpSubcommand;
import io.holdfast.server.engine.config.ServerVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** CLUSTER, ASKING, READONLY and READWRITE, which every server has. */
final class ClusterCommandGroup {

  private static final String HELP =
      """
      ADDSLOTS <slot> [<slot> ...]
          Assign slots to current node.
      ADDSLOTSRANGE <start slot> <end slot> [<start slot> <end slot> ...]
          Assign slots which are between <start-slot> and <end-slot> to current node.
      BUMPEPOCH
          Advance the cluster config epoch.
      COUNT-FAILURE-REPORTS <node-id>
          Return number of failure reports for <node-id>.
      COUNTKEYSINSLOT <slot>
          Return the number of keys in <slot>.
      DELSLOTS <slot> [<slot> ...]
          Delete slots information from current node.
      DELSLOTSRANGE <start slot> <end slot> [<start slot> <end slot> ...]
          Delete slots information which are between <start-slot> and <end-slot> from current \
      node.
      FAILOVER [FORCE|TAKEOVER]
          Promote current replica node to being a master.
      FORGET <node-id>
          Remove a node from the cluster.
      GETKEYSINSLOT <slot> <count>
          Return key names stored by current node in a slot.
      FLUSHSLOTS
          Delete current node own slots information.
      INFO
          Return information about the cluster.
      KEYSLOT <key>
          Return the hash slot for <key>.
      MEET <ip> <port> [<bus-port>]
          Connect nodes into a working cluster.
      MYID
          Return the node id.
      7.2|MYSHARDID
      7.2|    Return the node's shard id.
      NODES
          Return cluster configuration seen by node. Output format:
          <id> <ip:port> <flags> <master> <pings> <pongs> <epoch> <link> <slot> ...
      REPLICATE <node-id>
          Configure current node as replica to <node-id>.
      RESET [HARD|SOFT]
          Reset current node (default: soft).
      SET-CONFIG-EPOCH <epoch>
          Set config epoch of current node.
      SETSLOT <slot> (IMPORTING <node-id>|MIGRATING <node-id>|STABLE|NODE <node-id>)
          Set slot state.
      REPLICAS <node-id>
          Return <node-id> replicas.
      SAVECONFIG
          Force saving cluster configuration on disk.
      SLOTS
          Return information about slots range mappings. Each range is made of:
          start, end, master and replicas IP addresses, ports and ids
      SHARDS
          Return information about slot range mappings and the nodes associated with them.
      LINKS
          Return information about all network links between this node and its peers.
          Output format is an array where each array element is a map containing attributes \
      of a link
      """;

  private ClusterCommandGroup() {}

  /** Returns the commands of a cluster node. */
  static List<CommandSpec> of(Cluster cluster) {
    Map<String, CommandHandler> handlers = new HashMap<>();
    handlers.putAll(new InspectCommands(cluster).handlers());
    handlers.putAll(new SlotCommands(cluster).handlers());
    handlers.putAll(new NodeCommands(cluster).handlers());
    handlers.put("help", call -> HelpSubcommand.reply(call, "cluster", HELP));
    handlers.put("asking", call -> answer(call, call.session().cluster()::asking));
    handlers.put("readonly", call -> answer(call, () -> call.session().cluster().readOnly(true)));
    handlers.put("readwrite", call -> answer(call, () -> call.session().cluster().readOnly(false)));
    return declarations(name -> Objects.requireNonNull(handlers.get(name), name));
  }

  private static void answer(Call call, Runnable change) {
    change.run();
    call.reply().ok();
  }

  /** Returns the commands of a server outside of a cluster. */
  static List<CommandSpec> disabled() {
    return declarations(name ->
        call -> {
          throw new CommandError("ERR This instance has cluster support disabled");
        });
  }

  private static List<CommandSpec> declarations(Function<String, CommandHandler> handlers) {
    return List.of(
        command("asking", 1)
            .flags(FAST)
            .categories(CONNECTION)
            .handler(handlers.apply("asking"))
            .docs(
                """
                Sent by cluster clients after an -ASK redirect
                group: cluster since 3.0.0
                complexity: O(1)
                """),
        command("readonly", 1)
            .flags(LOADING, STALE, FAST)
            .categories(CONNECTION)
            .handler(handlers.apply("readonly"))
            .docs(
                """
                Enables read queries for a connection to a cluster replica node
                group: cluster since 3.0.0
                complexity: O(1)
                """),
        command("readwrite", 1)
            .flags(LOADING, STALE, FAST)
            .categories(CONNECTION)
            .handler(handlers.apply("readwrite"))
            .docs(
                """
                Disables read queries for a connection to a cluster replica node
                group: cluster since 3.0.0
                complexity: O(1)
                """),
        command("cluster", -2)
            .subcommands(subcommands(handlers))
            .docs(
                """
                A container for cluster commands
                group: cluster since 3.0.0
                complexity: Depends on subcommand.
                """));
  }

  private static CommandSpec[] subcommands(Function<String, CommandHandler> handlers) {
    return new CommandSpec[] {
      change(handlers, "addslots", -3)
          .docs(
              """
              Assign new hash slots to receiving node
              arguments: slot:integer ...
              group: cluster since 3.0.0
              complexity: O(N) where N is the total number of hash slot arguments
              """),
      change(handlers, "addslotsrange", -4)
          .docs(
              """
              Assign new hash slots to receiving node
              arguments: start-slot_end-slot:{start-slot:integer end-slot:integer} ...
              group: cluster since 7.0.0
              complexity: O(N) where N is the total number of the slots between the start
                slot and end slot arguments.
              """),
      command("cluster|bumpepoch", 2)
          .flags(ADMIN, STALE, NO_ASYNC_LOADING)
          .tips("nondeterministic_output")
          .handler(handlers.apply("bumpepoch"))
          .docs(
              """
              Advance the cluster config epoch
              group: cluster since 3.0.0
              complexity: O(1)
              """),
      adminLook(handlers, "count-failure-reports", 3)
          .docs(
              """
              Return the number of failure reports active for a given node
              arguments: node-id
              group: cluster since 3.0.0
              complexity: O(N) where N is the number of failure reports
              """),
      command("cluster|countkeysinslot", 3)
          .flags(STALE)
          .handler(handlers.apply("countkeysinslot"))
          .docs(
              """
              Return the number of local keys in the specified hash slot
              arguments: slot:integer
              group: cluster since 3.0.0
              complexity: O(1)
              """),
      change(handlers, "delslots", -3)
          .docs(
              """
              Set hash slots as unbound in receiving node
              arguments: slot:integer ...
              group: cluster since 3.0.0
              complexity: O(N) where N is the total number of hash slot arguments
              """),
      change(handlers, "delslotsrange", -4)
          .docs(
              """
              Set hash slots as unbound in receiving node
              arguments: start-slot_end-slot:{start-slot:integer end-slot:integer} ...
              group: cluster since 7.0.0
              complexity: O(N) where N is the total number of the slots between the start
                slot and end slot arguments.
              """),
      change(handlers, "failover", -2)
          .docs(
              """
              Forces a replica to perform a manual failover of its master.
              arguments: [options:(FORCE | TAKEOVER)]
              group: cluster since 3.0.0
              complexity: O(1)
              """),
      change(handlers, "flushslots", 2)
          .docs(
              """
              Delete a node's own slots information
              group: cluster since 3.0.0
              complexity: O(1)
              """),
      change(handlers, "forget", 3)
          .docs(
              """
              Remove a node from the nodes table
              arguments: node-id
              group: cluster since 3.0.0
              complexity: O(1)
              """),
      look(handlers, "getkeysinslot", 4)
          .docs(
              """
              Return local key names in the specified hash slot
              arguments: slot:integer count:integer
              group: cluster since 3.0.0
              complexity: O(log(N)) where N is the number of requested keys
              """),
      command("cluster|help", 2)
          .flags(LOADING, STALE)
          .handler(handlers.apply("help"))
          .docs(
              """
              Show helpful text about the different subcommands
              group: cluster since 5.0.0
              complexity: O(1)
              """),
      look(handlers, "info", 2)
          .docs(
              """
              Provides info about Redis Cluster node state
              group: cluster since 3.0.0
              complexity: O(1)
              """),
      command("cluster|keyslot", 3)
          .flags(STALE)
          .handler(handlers.apply("keyslot"))
          .docs(
              """
              Returns the hash slot of the specified key
              arguments: key
              group: cluster since 3.0.0
              complexity: O(N) where N is the number of bytes in the key
              """),
      look(handlers, "links", 2)
          .docs(
              """
              Returns a list of all TCP links to and from peer nodes in cluster
              group: cluster since 7.0.0
              complexity: O(N) where N is the total number of Cluster nodes
              """),
      change(handlers, "meet", -4)
          .docs(
              """
              Force a node cluster to handshake with another node
              arguments: ip port:integer [cluster_bus_port:integer@4.0.0]
              group: cluster since 3.0.0
              complexity: O(1)
              history: 4.0.0 Added the optional `cluster_bus_port` argument.
              """),
      command("cluster|myid", 2)
          .flags(STALE)
          .handler(handlers.apply("myid"))
          .docs(
              """
              Return the node id
              group: cluster since 3.0.0
              complexity: O(1)
              """),
      command("cluster|myshardid", 2)
          .since(ServerVersion.V7_2)
          .flags(STALE)
          .tips("nondeterministic_output")
          .handler(handlers.apply("myshardid"))
          .docs(
              """
              Returns the shard ID of a node.
              group: cluster since 7.2.0
              complexity: O(1)
              """),
      look(handlers, "nodes", 2)
          .docs(
              """
              Get Cluster config for the node
              group: cluster since 3.0.0
              complexity: O(N) where N is the total number of Cluster nodes
              """),
      adminLook(handlers, "replicas", 3)
          .docs(
              """
              List replica nodes of the specified master node
              arguments: node-id
              group: cluster since 5.0.0
              complexity: O(1)
              """),
      change(handlers, "replicate", 3)
          .docs(
              """
              Reconfigure a node as a replica of the specified master node
              arguments: node-id
              group: cluster since 3.0.0
              complexity: O(1)
              """),
      command("cluster|reset", -2)
          .flags(ADMIN, STALE, NOSCRIPT)
          .handler(handlers.apply("reset"))
          .docs(
              """
              Reset a Redis Cluster node
              arguments: [hard_soft:(HARD | SOFT)]
              group: cluster since 3.0.0
              complexity: O(N) where N is the number of known nodes. The command may execute
                a FLUSHALL as a side effect.
              """),
      change(handlers, "saveconfig", 2)
          .docs(
              """
              Forces the node to save cluster state on disk
              group: cluster since 3.0.0
              complexity: O(1)
              """),
      change(handlers, "set-config-epoch", 3)
          .docs(
              """
              Set the configuration epoch in a new node
              arguments: config-epoch:integer
              group: cluster since 3.0.0
              complexity: O(1)
              """),
      change(handlers, "setslot", -4)
          .docs(
              """
              Bind a hash slot to a specific node
              arguments: slot:integer subcommand:(IMPORTING node-id | MIGRATING node-id |
                NODE node-id | STABLE)
              group: cluster since 3.0.0
              complexity: O(1)
              """),
      look(handlers, "shards", 2)
          .docs(
              """
              Get array of cluster slots to node mappings
              group: cluster since 7.0.0
              complexity: O(N) where N is the total number of cluster nodes
              """),
      adminLook(handlers, "slaves", 3)
          .docs(
              """
              List replica nodes of the specified master node
              arguments: node-id
              group: cluster since 3.0.0
              complexity: O(1)
              flags: deprecated
              deprecated: 5.0.0
              replaced: `CLUSTER REPLICAS`
              """),
      look(handlers, "slots", 2)
          .docs(
              """
              Get array of Cluster slot to node mappings
              group: cluster since 3.0.0
              complexity: O(N) where N is the total number of Cluster nodes
              flags: deprecated
              deprecated: 7.0.0
              replaced: `CLUSTER SHARDS`
              history: 4.0.0 Added node IDs.
              history: 7.0.0 Added additional networking metadata field.
              """)
    };
  }

  private static CommandSpec change(
      Function<String, CommandHandler> handlers, String name, int arity) {
    return command("cluster|" + name, arity)
        .flags(ADMIN, STALE, NO_ASYNC_LOADING)
        .handler(handlers.apply(name));
  }

  private static CommandSpec look(
      Function<String, CommandHandler> handlers, String name, int arity) {
    return command("cluster|" + name, arity)
        .flags(STALE)
        .tips("nondeterministic_output")
        .handler(handlers.apply(name));
  }

  private static CommandSpec adminLook(
      Function<String, CommandHandler> handlers, String name, int arity) {
    return command("cluster|" + name, arity)
        .flags(ADMIN, STALE)
        .tips("nondeterministic_output")
        .handler(handlers.apply(name));
  }
}
