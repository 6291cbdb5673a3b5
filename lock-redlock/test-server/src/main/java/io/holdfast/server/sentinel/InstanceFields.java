package io.holdfast.server.sentinel;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.protocol.ReplyWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The fields of an instance in SENTINEL MASTER, REPLICAS and SENTINELS, in the order of Redis 7.0.
 */
final class InstanceFields {

  private static final String UNKNOWN = "?";

  private final Map<String, Object> fields = new LinkedHashMap<>();

  private InstanceFields(Instance instance) {
    InstanceLink contact = instance.contact();
    fields.put("name", instance.name());
    fields.put("ip", instance.address().host());
    fields.put("port", instance.address().port());
    String runId = instance.runId();
    fields.put("runid", runId == null ? "" : runId);
    fields.put("flags", String.join(",", flags(instance)));
    fields.put("link-pending-commands", contact.unanswered());
    fields.put("link-refcount", 1);
    if (instance instanceof Master master && master.failover().isInProgress()) {
      fields.put("failover-state", master.failover().state().redisName());
    }
    fields.put("last-ping-sent", contact.waitingMillis());
    fields.put("last-ok-ping-reply", contact.sinceAvailableMillis());
    fields.put("last-ping-reply", contact.sinceAnsweredMillis());
    long now = instance.sentinel().nowMillis();
    if (instance.isSubjectivelyDown()) {
      fields.put("s-down-time", now - instance.downSinceMillis());
    }
    if (instance instanceof Master master && master.isObjectivelyDown()) {
      fields.put("o-down-time", now - master.agreedDownSinceMillis());
    }
    fields.put("down-after-milliseconds", instance.downAfterMillis());
  }

  /** Writes an array with the fields of each. */
  static void write(ReplyWriter reply, Collection<? extends Instance> instances) {
    reply.array(instances.size());
    instances.forEach(instance -> write(reply, instance));
  }

  static void write(ReplyWriter reply, Instance instance) {
    InstanceFields of = new InstanceFields(instance);
    if (instance instanceof RedisInstance reporting) {
      of.add(reporting);
    }
    if (instance instanceof Master master) {
      of.add(master);
    } else if (instance instanceof Replica replica) {
      of.add(replica);
    } else if (instance instanceof PeerSentinel other) {
      of.add(other);
    }
    reply.map(of.fields.size());
    of.fields.forEach((field, value) -> {
      reply.bulk(field);
      reply.bulk(Bytes.fromLatin1(value.toString()));
    });
  }

  private void add(RedisInstance reporting) {
    fields.put("info-refresh", reporting.sinceReportedMillis());
    fields.put("role-reported", reporting.role().redisName());
    fields.put("role-reported-time", reporting.inRoleMillis());
  }

  private void add(Master master) {
    MasterSettings settings = master.settings();
    fields.put("config-epoch", master.configEpoch());
    fields.put("num-slaves", master.replicas().size());
    fields.put("num-other-sentinels", master.others().size());
    fields.put("quorum", settings.quorum());
    fields.put("failover-timeout", settings.failoverTimeoutMillis());
    fields.put("parallel-syncs", settings.parallelSyncs());
    for (String script :
        List.of(MasterSettings.NOTIFICATION_SCRIPT, MasterSettings.RECONFIG_SCRIPT)) {
      if (!settings.text(script).isEmpty()) {
        fields.put(script, settings.text(script));
      }
    }
  }

  private void add(Replica replica) {
    Address followed = replica.followed();
    fields.put("master-link-down-time", replica.linkDownMillis());
    fields.put("master-link-status", replica.isLinkUp() ? "ok" : "err");
    fields.put("master-host", followed == null ? UNKNOWN : followed.name());
    fields.put("master-port", followed == null ? 0 : followed.port());
    fields.put("slave-priority", replica.priority());
    fields.put("slave-repl-offset", replica.offset());
    fields.put("replica-announced", replica.isAnnounced() ? 1 : 0);
  }

  private void add(PeerSentinel other) {
    Vote vote = other.vote();
    fields.put("last-hello-message", other.sinceHelloMillis());
    fields.put("voted-leader", vote == null ? UNKNOWN : vote.leader());
    fields.put("voted-leader-epoch", vote == null ? 0 : vote.epoch());
  }

  private static List<String> flags(Instance instance) {
    List<String> flags = new ArrayList<>();
    if (instance.isSubjectivelyDown()) {
      flags.add("s_down");
    }
    if (instance instanceof Master master && master.isObjectivelyDown()) {
      flags.add("o_down");
    }
    flags.add(instance.kind());
    if (!instance.contact().isConnected()) {
      flags.add("disconnected");
    }
    if (instance instanceof PeerSentinel other && other.saysDown()) {
      flags.add("master_down");
    }
    if (instance instanceof Master master && master.failover().isInProgress()) {
      flags.add("failover_in_progress");
    }
    if (instance instanceof Replica replica) {
      addFailoverFlags(flags, replica);
    }
    if (instance instanceof Master master && master.failover().isForced()) {
      flags.add("force_failover");
    }
    if (instance.isScriptKilled()) {
      flags.add("script_kill_sent");
    }
    if (instance instanceof Master master && master.isRebooting()) {
      flags.add("master_reboot");
    }
    return flags;
  }

  private static void addFailoverFlags(List<String> flags, Replica replica) {
    if (replica.isPromoted()) {
      flags.add("promoted");
    }
    switch (replica.reconfState()) {
      case SENT -> flags.add("reconf_sent");
      case IN_PROGRESS -> flags.add("reconf_inprog");
      case DONE -> flags.add("reconf_done");
      case NONE -> {
        // It was not reconfigured.
      }
    }
  }
}
