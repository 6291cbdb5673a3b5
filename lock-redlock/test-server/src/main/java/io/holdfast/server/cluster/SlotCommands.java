package io.holdfast.server.cluster;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.HashSlot;
import io.holdfast.server.bytes.Numbers;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.command.CommandHandler;
import io.holdfast.server.keyspace.Database;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/** The subcommands of CLUSTER that assign slots, migrate them, and count their keys. */
final class SlotCommands {

  private final Cluster cluster;
  private final Slots slots;

  SlotCommands(Cluster cluster) {
    this.cluster = cluster;
    this.slots = cluster.slots();
  }

  Map<String, CommandHandler> handlers() {
    return Map.of(
        "addslots", call -> assign(call, numbers(call, true)),
        "addslotsrange", call -> assign(call, ranges(call, true)),
        "delslots", call -> free(call, numbers(call, false)),
        "delslotsrange", call -> free(call, ranges(call, false)),
        "flushslots", this::flush,
        "setslot", this::set,
        "keyslot", call -> call.reply().integer(HashSlot.of(call.arg(2))),
        "countkeysinslot", this::countKeys,
        "getkeysinslot", this::getKeys);
  }

  private Database database() {
    return cluster.keys();
  }

  private void done(Call call) {
    cluster.changed();
    call.reply().ok();
  }

  // ---- assigning

  /** Parses a list of slots. */
  private BitSet numbers(Call call, boolean toBeAssigned) {
    BitSet chosen = new BitSet();
    for (int i = 2; i < call.size(); i++) {
      slot(call.arg(i)); // Reports an invalid number before an assigned slot.
    }
    for (int i = 2; i < call.size(); i++) {
      choose(chosen, slot(call.arg(i)), toBeAssigned);
    }
    return chosen;
  }

  /** Parses pairs of a first and a last slot. */
  private BitSet ranges(Call call, boolean toBeAssigned) {
    if (call.size() % 2 == 1) {
      throw CommandError.arity(call.spec().name());
    }
    BitSet chosen = new BitSet();
    for (int i = 2; i < call.size(); i += 2) {
      int first = slot(call.arg(i));
      int last = slot(call.arg(i + 1));
      if (first > last) {
        throw new CommandError(
            "ERR start slot number %s is greater than end slot number %s".formatted(first, last));
      }
      for (int slot = first; slot <= last; slot++) {
        choose(chosen, slot, toBeAssigned);
      }
    }
    return chosen;
  }

  private static int slot(Bytes word) {
    long slot = Numbers.parseLong(word).orElse(-1);
    if (slot < 0 || slot >= HashSlot.COUNT) {
      throw new CommandError("ERR Invalid or out of range slot");
    }
    return (int) slot;
  }

  private void choose(BitSet chosen, int slot, boolean toBeAssigned) {
    boolean assigned = slots.owner(slot) != null;
    if (assigned == toBeAssigned) {
      throw new CommandError(
          "ERR Slot %s is already %s".formatted(slot, assigned ? "busy" : "unassigned"));
    }
    if (chosen.get(slot)) {
      throw new CommandError("ERR Slot %s specified multiple times".formatted(slot));
    }
    chosen.set(slot);
  }

  private void assign(Call call, BitSet chosen) {
    chosen.stream()
        .forEach(slot -> {
          slots.importing().remove(slot);
          slots.assign(slot, cluster.nodes().myself());
        });
    done(call);
  }

  private void free(Call call, BitSet chosen) {
    chosen.stream()
        .forEach(slot -> {
          slots.importing().remove(slot);
          slots.free(slot);
        });
    done(call);
  }

  private void flush(Call call) {
    if (database().size() > 0) {
      throw new CommandError("ERR DB must be empty to perform CLUSTER FLUSHSLOTS.");
    }
    slots.freeAllOf(cluster.nodes().myself());
    done(call);
  }

  // ---- migration

  private void set(Call call) {
    if (cluster.nodes().myself().isReplica()) {
      throw new CommandError("ERR Please use SETSLOT only with masters.");
    }
    int slot = slot(call.arg(2));
    String action = call.arg(3).toLowerCase().toLatin1() + " " + call.size();
    switch (action) {
      case "migrating 5" -> {
        if (!isMine(slot)) {
          throw new CommandError("ERR I'm not the owner of hash slot " + slot);
        }
        slots.migrating().put(slot, master(call, "I don't know about node "));
      }
      case "importing 5" -> {
        if (isMine(slot)) {
          throw new CommandError("ERR I'm already the owner of hash slot " + slot);
        }
        slots.importing().put(slot, master(call, "I don't know about node "));
      }
      case "stable 4" -> {
        slots.importing().remove(slot);
        slots.migrating().remove(slot);
      }
      case "node 5" -> give(slot, master(call, "Unknown node "));
      default ->
          throw new CommandError(
              "ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP");
    }
    done(call);
  }

  private boolean isMine(int slot) {
    return slots.owner(slot) == cluster.nodes().myself();
  }

  private ClusterNode master(Call call, String unknown) {
    ClusterNode node = cluster.nodes().find(call.arg(4).toLatin1());
    if (node == null) {
      throw new CommandError("ERR " + unknown + call.arg(4).toLatin1());
    }
    if (node.isReplica()) {
      throw new CommandError("ERR Target node is not a master");
    }
    return node;
  }

  /** Assigns the slot to a node after its keys have been migrated. */
  private void give(int slot, ClusterNode node) {
    boolean wasMine = isMine(slot);
    boolean isEmpty = database().bySlot().count(slot) == 0;
    if (wasMine && !node.isMyself() && !isEmpty) {
      throw new CommandError(
          ("ERR Can't assign hashslot %s to a different node while I still hold keys for this hash"
                  + " slot.")
              .formatted(slot));
    }
    if (isEmpty) {
      slots.migrating().remove(slot);
    }
    slots.assign(slot, node);
    if (wasMine && !node.isMyself()) {
      cluster.roles().followIfWithoutSlots(node);
    }
    if (node.isMyself() && slots.importing().remove(slot) != null) {
      // Without a vote, other nodes accept the change only with a higher epoch.
      cluster.epochs().bump();
      cluster.broadcastPong();
    }
  }

  // ---- keys

  private void countKeys(Call call) {
    long slot = call.integer(2);
    if (slot < 0 || slot >= HashSlot.COUNT) {
      throw new CommandError("ERR Invalid slot");
    }
    call.reply().integer(database().bySlot().count((int) slot));
  }

  private void getKeys(Call call) {
    long slot = call.integer(2);
    long most = call.integer(3);
    if (slot < 0 || slot >= HashSlot.COUNT || most < 0) {
      throw new CommandError("ERR Invalid slot or number of keys");
    }
    List<Bytes> keys = database().bySlot().keys((int) slot, most);
    call.reply().array(keys.size());
    keys.forEach(call.reply()::bulk);
  }
}
