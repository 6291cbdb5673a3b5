package io.holdfast.server.cluster;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.HashSlot;
import io.holdfast.server.cluster.bus.MessageType;
import io.holdfast.server.cluster.bus.NodeAddress;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandHandler;
import io.holdfast.server.protocol.ReplyWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The subcommands of CLUSTER that only read: INFO, NODES, SLOTS, SHARDS, MYID and LINKS. */
final class InspectCommands {

  private final Cluster cluster;

  InspectCommands(Cluster cluster) {
    this.cluster = cluster;
  }

  Map<String, CommandHandler> handlers() {
    return Map.of(
        "info", this::info,
        "nodes", call -> text(call, cluster.lines().all(call.session())),
        "myid", call -> call.reply().bulk(cluster.nodes().myself().id()),
        "myshardid", call -> call.reply().bulk(cluster.nodes().myself().shard()),
        "slots", this::slots,
        "shards", this::shards,
        "links", this::links);
  }

  private static void text(Call call, String text) {
    call.reply().verbatim("txt", Bytes.fromLatin1(text));
  }

  private void info(Call call) {
    int failed = 0;
    int suspected = 0;
    for (ClusterNode node : cluster.nodes().all()) {
      int served = node.slots().cardinality();
      failed += node.hasFailed() ? served : 0;
      suspected += node.hasFailed() || node.isHealthy() ? 0 : served;
    }
    int assigned = cluster.slots().countAssigned();
    StringBuilder text = new StringBuilder();
    field(text, "cluster_state", cluster.health().redisName());
    field(text, "cluster_slots_assigned", assigned);
    field(text, "cluster_slots_ok", assigned - failed - suspected);
    field(text, "cluster_slots_pfail", suspected);
    field(text, "cluster_slots_fail", failed);
    field(text, "cluster_known_nodes", cluster.nodes().count());
    field(text, "cluster_size", cluster.nodes().countVoters());
    field(text, "cluster_current_epoch", cluster.epochs().current());
    field(text, "cluster_my_epoch", cluster.nodes().myself().masterOrSelf().configEpoch());
    messages(text, "sent", cluster.bus().sent());
    messages(text, "received", cluster.bus().received());
    field(text, "total_cluster_links_buffer_limit_exceeded", cluster.bus().countOverfull());
    text(call, text.toString());
  }

  private static void messages(
      StringBuilder text, String direction, Map<MessageType, Long> messages) {
    long sum = 0;
    for (Map.Entry<MessageType, Long> ofType : messages.entrySet()) {
      String name = "cluster_stats_messages_" + ofType.getKey().redisName() + "_" + direction;
      field(text, name, ofType.getValue());
      sum += ofType.getValue();
    }
    field(text, "cluster_stats_messages_" + direction, sum);
  }

  private static void field(StringBuilder text, String name, Object value) {
    text.append(name).append(':').append(value).append("\r\n");
  }

  // ---- slots

  /** Replies with an element for each range of slots, in ascending order. */
  private void slots(Call call) {
    record Served(Slots.Range range, ClusterNode master) {}
    List<Served> all = new ArrayList<>();
    int first = 0;
    for (int slot = 1; slot <= HashSlot.COUNT; slot++) {
      ClusterNode owner = cluster.slots().owner(first);
      if (slot == HashSlot.COUNT || cluster.slots().owner(slot) != owner) {
        if (owner != null) {
          all.add(new Served(new Slots.Range(first, slot - 1), owner));
        }
        first = slot;
      }
    }
    ReplyWriter reply = call.reply();
    reply.array(all.size());
    for (Served served : all) {
      List<ClusterNode> replicas =
          served.master().replicas().stream().filter(this::isAvailable).toList();
      reply.array(3 + replicas.size());
      reply.integer(served.range().first());
      reply.integer(served.range().last());
      place(call, served.master());
      replicas.forEach(replica -> place(call, replica));
    }
  }

  /** Returns whether the replica has data for readers. */
  private boolean isAvailable(ClusterNode replica) {
    return !replica.hasFailed() && offset(replica) != 0;
  }

  private long offset(ClusterNode node) {
    return node.isMyself() ? cluster.replication().offset() : node.offset();
  }

  private void place(Call call, ClusterNode node) {
    ReplyWriter reply = call.reply();
    String type = cluster.config().endpointType.get();
    boolean isByIp = type.equals("ip");
    reply.array(4);
    if (type.equals("unknown-endpoint")) {
      reply.nil();
    } else {
      reply.bulk(cluster.endpoint(node));
    }
    reply.integer(cluster.address(node, call.session()).port());
    reply.bulk(node.id());
    boolean tellsHostname = !type.equals("hostname") && !node.hostname().isEmpty();
    reply.map((isByIp ? 0 : 1) + (tellsHostname ? 1 : 0));
    if (!isByIp) {
      reply.bulk("ip");
      reply.bulk(node.address().ip());
    }
    if (tellsHostname) {
      reply.bulk("hostname");
      reply.bulk(node.hostname());
    }
  }

  // ---- shards

  /** Replies with an element for each master, with or without slots. */
  private void shards(Call call) {
    List<ClusterNode> masters =
        cluster.nodes().all().stream().filter(node -> !node.isReplica()).toList();
    ReplyWriter reply = call.reply();
    reply.array(masters.size());
    for (ClusterNode master : masters) {
      List<Slots.Range> ranges = Slots.ranges(master.slots());
      reply.map(2);
      reply.bulk("slots");
      reply.array(2 * ranges.size());
      for (Slots.Range range : ranges) {
        reply.integer(range.first());
        reply.integer(range.last());
      }
      reply.bulk("nodes");
      reply.array(1 + master.replicas().size());
      details(reply, master);
      master.replicas().forEach(replica -> details(reply, replica));
    }
  }

  private void details(ReplyWriter reply, ClusterNode node) {
    long offset = offset(node);
    Map<String, Integer> ports = ports(node.address());
    reply.map((node.hostname().isEmpty() ? 6 : 7) + ports.size());
    field(reply, "id", node.id());
    ports.forEach((name, port) -> {
      reply.bulk(name);
      reply.integer(port);
    });
    field(reply, "ip", node.address().ip());
    field(reply, "endpoint", cluster.endpoint(node));
    if (!node.hostname().isEmpty()) {
      field(reply, "hostname", node.hostname());
    }
    field(reply, "role", node.isReplica() ? "replica" : "master");
    reply.bulk("replication-offset");
    reply.integer(offset);
    boolean loading = node.isReplica() && offset == 0;
    field(reply, "health", node.hasFailed() ? "fail" : loading ? "loading" : "online");
  }

  private Map<String, Integer> ports(NodeAddress address) {
    if (!cluster.speaksTls()) {
      return Map.of("port", address.port());
    }
    Map<String, Integer> ports = new LinkedHashMap<>();
    if (address.plainPort() > 0) {
      ports.put("port", address.plainPort());
    }
    ports.put("tls-port", address.port());
    return Collections.unmodifiableMap(ports);
  }

  private static void field(ReplyWriter reply, String name, String value) {
    reply.bulk(name);
    reply.bulk(value);
  }

  private void links(Call call) {
    ReplyWriter reply = call.reply();
    List<ClusterLink> links = cluster.bus().links();
    reply.array(links.size());
    for (ClusterLink link : links) {
      reply.map(6);
      field(reply, "direction", link.isInbound() ? "from" : "to");
      field(reply, "node", String.valueOf(link.node()));
      reply.bulk("create-time");
      reply.integer(link.createdMillis());
      field(reply, "events", link.unsentBytes() > 0 ? "rw" : "r");
      reply.bulk("send-buffer-allocated");
      reply.integer(link.unsentBytes());
      reply.bulk("send-buffer-used");
      reply.integer(link.unsentBytes());
    }
  }
}
