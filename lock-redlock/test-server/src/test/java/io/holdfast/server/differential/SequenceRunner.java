package io.holdfast.server.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.testing.RespClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs sequences on one server and records replies, keyspace notifications and counters. */
final class SequenceRunner implements AutoCloseable {

  private static final String EVENTS = "__keyevent@*__:*";
  private static final String LAST_EVENT = "__keyevent@0__:end-of-sequence";

  // Counters of INFO that do not depend on time, except for commands of this class.
  private static final Pattern CHANGES = Pattern.compile("rdb_changes_since_last_save:(\\d+)");
  private static final Pattern COUNTERS = Pattern.compile("(?m)^(cmdstat|errorstat)_.*$");
  private static final Pattern OWN_COMMANDS =
      Pattern.compile("^cmdstat_(info|config[|]|publish|client[|]list|client[|]id)");
  private static final Pattern TIMES = Pattern.compile("usec=.*usec_per_call=[^,]*,");

  private final int port;
  private final String kinds;
  private final RespClient admin;
  private final RespClient events;

  /** Records keyspace notifications, except for misses and new keys. */
  SequenceRunner(int port) {
    this(port, "AKE");
  }

  /** Records all keyspace notifications. */
  static SequenceRunner withAllEvents(int port) {
    return new SequenceRunner(port, "AKEmn");
  }

  private SequenceRunner(int port, String kinds) {
    this.port = port;
    this.kinds = kinds;
    this.admin = RespClient.connect(port);
    this.events = RespClient.connect(port);
    events.command("PSUBSCRIBE", EVENTS);
  }

  /**
   * Runs a sequence in the given version of RESP; returns a transcript of everything that is
   * compared.
   */
  String play(Sequence sequence, int protocol) {
    StringBuilder transcript = new StringBuilder();
    Map<String, String> configuration = sequence.uses("config") ? configuration() : Map.of();
    long changes = begin();
    try (SequenceSessions sessions = new SequenceSessions(port, protocol, admin)) {
      List<List<String>> outcomes = sessions.play(sequence.steps());
      for (int i = 0; i < outcomes.size(); i++) {
        transcript.append(sequence.steps().get(i).text()).append('\n');
        outcomes.get(i).forEach(one -> transcript.append("  ").append(one).append('\n'));
      }
    }
    List<String> end =
        admin.commands("PUBLISH " + LAST_EVENT + " x", "INFO persistence commandstats errorstats");
    awaitEvents(transcript.append("events\n"));
    transcript.append("counted\n  changes ").append(changes(end.get(1), changes)).append('\n');
    COUNTERS
        .matcher(end.get(1))
        .results()
        .map(MatchResult::group)
        .sorted()
        .filter(line -> !OWN_COMMANDS.matcher(line).find())
        .map(line -> TIMES.matcher(line).replaceAll(""))
        .forEach(line -> transcript.append("  ").append(line).append('\n'));
    undo(sequence, configuration);
    return transcript.toString();
  }

  /** Undoes what a sequence has changed besides the data, so that the order does not matter. */
  private void undo(Sequence sequence, Map<String, String> configuration) {
    if (sequence.uses("acl")) {
      RawReply.parse(admin.command("ACL", "USERS")).elements().stream()
          .map(RawReply::body)
          .filter(user -> !user.equals("default"))
          .forEach(user -> admin.command("ACL", "DELUSER", user));
    }
    if (sequence.uses("eval") || sequence.uses("script")) {
      admin.command("SCRIPT", "FLUSH");
    }
    if (sequence.uses("function")) {
      admin.command("FUNCTION", "FLUSH");
    }
    if (!configuration.isEmpty()) {
      Map<String, String> changed = configuration();
      configuration.forEach((name, value) -> {
        if (!value.equals(changed.get(name))) {
          assertThat(admin.command("CONFIG", "SET", name, value)).as(name).startsWith("+OK");
        }
      });
    }
  }

  private Map<String, String> configuration() {
    List<RawReply> pairs = RawReply.parse(admin.command("CONFIG", "GET", "*")).elements();
    Map<String, String> values = new HashMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      values.put(pairs.get(i).body(), pairs.get(i + 1).body());
    }
    return values;
  }

  /** Removes the data of earlier sequences; returns the current number of changes. */
  private long begin() {
    List<String> replies =
        admin.commands(
            "FLUSHALL",
            "CONFIG SET notify-keyspace-events " + kinds,
            "PUBLISH " + LAST_EVENT + " x",
            "ACL LOG RESET",
            "CONFIG RESETSTAT",
            "INFO persistence");
    awaitEvents(new StringBuilder());
    return changes(replies.get(5), 0);
  }

  /** Returns the number of changes since {@code before}; saving resets the counter. */
  private static long changes(String info, long before) {
    Matcher field = CHANGES.matcher(info);
    long changes = field.find() ? Long.parseLong(field.group(1)) : 0;
    return changes < before ? changes : changes - before;
  }

  /** Reads notifications up to the last published one. */
  private void awaitEvents(StringBuilder transcript) {
    while (true) {
      List<RawReply> message = RawReply.parse(events.reply()).elements();
      String channel = message.get(2).body();
      if (channel.equals(LAST_EVENT)) {
        return;
      }
      if (!channel.endsWith(":expired") && !channel.endsWith(":evicted")) {
        transcript
            .append("  ")
            .append(channel)
            .append(' ')
            .append(message.get(3).body())
            .append('\n');
      }
    }
  }

  @Override
  public void close() {
    admin.close();
    events.close();
  }
}
