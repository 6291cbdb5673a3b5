package io.holdfast.server.sentinel;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.config.ConfigRewrite.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Keeps sentinel.conf up to date, in which a Sentinel saves its state. */
final class SentinelConfigFile {

  private final Sentinel sentinel;

  SentinelConfigFile(Sentinel sentinel) {
    this.sentinel = sentinel;
  }

  /** Writes the file durably; returns whether that succeeded. Does nothing without a file. */
  boolean write() {
    if (!sentinel.hasConfigFile()) {
      return true;
    }
    String problem = sentinel.rewriteConfig(lines());
    if (problem == null) {
      sentinel.log(false, "Sentinel new configuration saved on disk");
    } else {
      sentinel.log(
          true, "WARNING: Sentinel was not able to save the new configuration on disk: " + problem);
    }
    return problem == null;
  }

  private List<Line> lines() {
    List<Line> lines = new ArrayList<>();
    add(lines, "myid " + sentinel.myId());
    boolean deny = sentinel.settings().denyScripts();
    lines.add(
        new Line("sentinel " + SentinelSettings.DENY_SCRIPTS + " " + (deny ? "yes" : "no"), !deny));
    addSettings(lines, true);
    sentinel.masters().forEach(master -> addMaster(lines, master));
    add(lines, "current-epoch " + sentinel.currentEpoch());
    addSettings(lines, false);
    return lines;
  }

  /**
   * Adds the settings of the Sentinel. Existing lines with default values are kept only for options
   * that are yes or no.
   */
  private void addSettings(List<Line> lines, boolean choices) {
    Map<String, String> usual = new SentinelSettings().shown();
    sentinel
        .settings()
        .shown()
        .forEach((option, value) -> {
          boolean isUsual = value.equals(usual.get(option));
          if (SentinelSettings.isChoice(option) == choices && (choices || !isUsual)) {
            lines.add(new Line("sentinel " + option + " " + word(value), !isUsual));
          }
        });
  }

  private static void add(List<Line> lines, String text) {
    lines.add(new Line("sentinel " + text, true));
  }

  private static void addMaster(List<Line> lines, Master master) {
    String of = " " + master.name() + " ";
    MasterSettings settings = master.settings();
    Address at = master.currentAddress();
    add(lines, "monitor" + of + at + " " + settings.quorum());
    settings
        .unlike(new MasterSettings(settings.quorum(), master.sentinel().periods()))
        .forEach((option, value) -> add(lines, option + of + word(value)));
    add(lines, "config-epoch" + of + master.configEpoch());
    add(lines, "leader-epoch" + of + master.leaderEpoch());
    for (Replica replica : master.replicas()) {
      // If the promoted replica is written as the master, the old master takes its place in the
      // list of replicas.
      Address its = replica.address().equals(at) ? master.address() : replica.address();
      add(lines, "known-replica" + of + its);
    }
    for (PeerSentinel other : master.others()) {
      add(lines, "known-sentinel" + of + other.address() + " " + other.id());
    }
    settings
        .renamed()
        .forEach((usual, other) -> add(lines, "rename-command" + of + usual + " " + word(other)));
  }

  private static String word(String value) {
    boolean plain = !value.isEmpty() && value.chars().allMatch(c -> c > ' ' && c < 127 && c != '"');
    return plain ? value : Bytes.fromLatin1(value).quoted();
  }
}
