package io.holdfast.server.sentinel;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.Glob;
import io.holdfast.server.bytes.Numbers;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.sentinel.Periods.Period;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The SENTINEL commands that get and set options. */
final class ConfigCommands {

  private static final String RENAME = "rename-command";
  private static final String SECRET = "******";
  private static final String SCRIPTS_DENIED =
      "ERR Reconfiguration of scripts path is denied for security reasons. Check the"
          + " deny-scripts-reconfig configuration directive in your Sentinel configuration";

  private final Sentinel sentinel;

  ConfigCommands(Sentinel sentinel) {
    this.sentinel = sentinel;
  }

  // ---- options of a master

  /** Options before an invalid one are set anyway, as in Redis. */
  void set(Call call) {
    Master master = SentinelCommandGroup.named(sentinel, call, 2);
    try {
      int next = 3;
      while (next < call.size()) {
        next = set(master, call, next);
      }
    } finally {
      sentinel.flush();
    }
    call.reply().ok();
  }

  /** Sets the option at an index; returns the index of the next one. */
  private int set(Master master, Call call, int at) {
    String option = call.arg(at).toLatin1().toLowerCase(Locale.ROOT);
    MasterSettings settings = master.settings();
    if (option.equals(RENAME) && call.has(at + 2)) {
      settings.rename(call.arg(at + 1).toLatin1(), call.arg(at + 2).toLatin1());
      changed(master, option, call.arg(at + 1).toLatin1() + " " + call.arg(at + 2).toLatin1());
      return at + 3;
    }
    if (!settings.knows(option) || !call.has(at + 1)) {
      throw unknown("SET", call.arg(at));
    }
    if (MasterSettings.isScript(option) && sentinel.settings().denyScripts()) {
      throw new CommandError(SCRIPTS_DENIED);
    }
    String value = call.arg(at + 1).toLatin1();
    String problem = sentinel.scripts().problem(option, value);
    if (problem != null) {
      throw new CommandError("ERR " + problem);
    }
    if (!settings.set(option, value)) {
      throw invalid("SET", call.arg(at + 1), call.arg(at));
    }
    boolean secret = option.equals(MasterSettings.AUTH_PASS);
    changed(master, option, secret ? SECRET : value);
    if (option.equals(MasterSettings.AUTH_PASS) || option.equals(MasterSettings.AUTH_USER)) {
      reconnect(master);
    }
    return at + 2;
  }

  private void changed(Master master, String option, String value) {
    sentinel.events().warn("+set", master, master.described() + " " + option + " " + value);
  }

  /** Reconnects, because the credentials may have changed. */
  private static void reconnect(Master master) {
    master.contact().close();
    master.replicas().forEach(replica -> replica.contact().close());
  }

  private static CommandError unknown(String command, Bytes option) {
    return new CommandError(
        "ERR Unknown option or number of arguments for SENTINEL %s '%s'"
            .formatted(command, option.toLatin1()));
  }

  private static CommandError invalid(String command, Bytes value, Bytes option) {
    return new CommandError(
        "ERR Invalid argument '%s' for SENTINEL %s '%s'"
            .formatted(value.toLatin1(), command, option.toLatin1()));
  }

  // ---- options of the Sentinel

  void config(Call call) {
    if (call.isOption(2, "get") && call.size() == 4) {
      getConfig(call);
    } else if (call.isOption(2, "set") && call.size() == 5) {
      setConfig(call);
    } else {
      throw new CommandError(
          "ERR Only SENTINEL CONFIG GET <option> / SET <option> <value> are supported.");
    }
  }

  private void getConfig(Call call) {
    Map<String, String> found = new LinkedHashMap<>();
    Bytes pattern = call.arg(3).toLowerCase();
    sentinel
        .settings()
        .shown()
        .forEach((option, value) -> {
          if (Glob.matches(pattern, Bytes.of(option))) {
            found.put(option, value);
          }
        });
    writeMap(call, found);
  }

  private static void writeMap(Call call, Map<String, String> entries) {
    call.reply().map(entries.size());
    entries.forEach((key, value) -> {
      call.reply().bulk(key);
      call.reply().bulk(Bytes.fromLatin1(value));
    });
  }

  private void setConfig(Call call) {
    String option = call.arg(3).toLatin1().toLowerCase(Locale.ROOT);
    if (!sentinel.settings().knows(option)) {
      throw new CommandError(
          "ERR Invalid argument '" + call.arg(3).toLatin1() + "' to SENTINEL CONFIG SET");
    }
    if (!sentinel.settings().set(option, call.arg(4).toLatin1())) {
      throw new CommandError(
          "ERR Invalid value '%s' to SENTINEL CONFIG SET '%s'"
              .formatted(call.arg(4).toLatin1(), call.arg(3).toLatin1()));
    }
    if (option.equals(SentinelSettings.USER) || option.equals(SentinelSettings.PASS)) {
      for (Master master : sentinel.masters()) {
        master.others().forEach(other -> other.contact().close());
      }
    }
    sentinel.flush();
    call.reply().ok();
  }

  // ---- for tests

  void debug(Call call) {
    if (call.size() == 2) {
      Map<String, String> all = new LinkedHashMap<>();
      for (Period period : Period.values()) {
        all.put(period.redisName(), Long.toString(sentinel.millis(period)));
      }
      writeMap(call, all);
      return;
    }
    for (int at = 2; at < call.size(); at += 2) {
      Period period = Periods.named(call.arg(at).toLatin1());
      if (period == null || !call.has(at + 1)) {
        throw unknown("DEBUG", call.arg(at));
      }
      long millis = Numbers.parseLong(call.arg(at + 1)).orElse(0);
      if (millis <= 0) {
        throw invalid("DEBUG", call.arg(at + 1), call.arg(at));
      }
      sentinel.periods().set(period, millis);
    }
    call.reply().ok();
  }

  void simulateFailure(Call call) {
    Set<SimulatedFailure> wanted = EnumSet.noneOf(SimulatedFailure.class);
    for (int at = 2; at < call.size(); at++) {
      if (call.isOption(at, "help")) {
        call.reply().array(SimulatedFailure.values().length);
        for (SimulatedFailure failure : SimulatedFailure.values()) {
          call.reply().bulk(failure.redisName());
        }
        return;
      }
      wanted.add(failure(call.arg(at)));
    }
    sentinel.failures().clear();
    sentinel.failures().addAll(wanted);
    call.reply().ok();
  }

  private static SimulatedFailure failure(Bytes word) {
    for (SimulatedFailure failure : SimulatedFailure.values()) {
      if (word.equalsIgnoreCase(failure.redisName())) {
        return failure;
      }
    }
    throw new CommandError("ERR Unknown failure simulation specified");
  }
}
