package io.holdfast.server.commands.server;

import static io.holdfast.server.engine.command.CommandFlag.ADMIN;
import static io.holdfast.server.engine.command.CommandFlag.LOADING;
import static io.holdfast.server.engine.command.CommandFlag.NOSCRIPT;
import static io.holdfast.server.engine.command.CommandFlag.STALE;
import static io.holdfast.server.engine.command.CommandSpec.command;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.HelpSubcommand;
import io.holdfast.server.engine.stats.LatencyHistogram;
import io.holdfast.server.engine.stats.LatencyMonitor;
import io.holdfast.server.engine.stats.Stats;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** LATENCY. */
final class LatencyCommands {

  private static final String HELP =
      """
      DOCTOR
          Return a human readable latency analysis report.
      GRAPH <event>
          Return an ASCII latency graph for the <event> class.
      HISTORY <event>
          Return time-latency samples for the <event> class.
      LATEST
          Return the latest latency samples for all events.
      RESET [<event> ...]
          Reset latency data of one or more <event> classes.
          (default: reset all data for all event classes)
      HISTOGRAM [COMMAND ...]
          Return a cumulative distribution of latencies in the format of a histogram for the \
      specified command names.
          If no commands are specified then all histograms are replied.
      """;

  private static final String DISABLED =
      "I'm sorry, Dave, I can't do that. Latency monitoring is disabled in this Redis instance. You"
          + " may use \"CONFIG SET latency-monitor-threshold <milliseconds>.\" in order to enable"
          + " it. If we weren't in a deep space mission I'd suggest to take a look at"
          + " https://redis.io/topics/latency-monitor.\n";
  private static final String NOTHING_SEEN =
      "Dave, no latency spike was observed during the lifetime of this Redis instance, not in the"
          + " slightest bit. I honestly think you ought to sit down calmly, take a stress pill, and"
          + " think things over.\n";

  private final LatencyMonitor monitor;
  private final Stats stats;

  LatencyCommands(LatencyMonitor monitor, Stats stats) {
    this.monitor = monitor;
    this.stats = stats;
  }

  CommandSpec spec() {
    return command("latency", -2)
        .subcommands(
            report("doctor", 2)
                .handler(this::doctor)
                .docs(
                    """
                    Return a human readable latency analysis report.
                    group: server since 2.8.13
                    complexity: O(1)
                    """),
            report("graph", 3)
                .handler(this::graph)
                .docs(
                    """
                    Return a latency graph for the event.
                    arguments: event
                    group: server since 2.8.13
                    complexity: O(1)
                    """),
            HelpSubcommand.of("latency", HELP)
                .docs(
                    """
                    Show helpful text about the different subcommands.
                    group: server since 2.8.13
                    complexity: O(1)
                    """),
            report("histogram", -2)
                .handler(this::histogram)
                .docs(
                    """
                    Return the cumulative distribution of latencies of a subset of commands or
                      all.
                    arguments: [command ...]
                    group: server since 7.0.0
                    complexity: O(N) where N is the number of commands with latency information
                      being retrieved.
                    """),
            report("history", 3)
                .handler(this::history)
                .docs(
                    """
                    Return timestamp-latency samples for the event.
                    arguments: event
                    group: server since 2.8.13
                    complexity: O(1)
                    """),
            report("latest", 2)
                .handler(this::latest)
                .docs(
                    """
                    Return the latest latency samples for all events.
                    group: server since 2.8.13
                    complexity: O(1)
                    """),
            sub("reset", -2)
                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                .handler(this::reset)
                .docs(
                    """
                    Reset latency data for one or more events.
                    arguments: [event ...]
                    group: server since 2.8.13
                    complexity: O(1)
                    """))
        .docs(
            """
            A container for latency diagnostics commands
            group: server since 2.8.13
            complexity: Depends on subcommand.
            """);
  }

  private static CommandSpec.Builder report(String name, int arity) {
    return sub(name, arity)
        .tips("nondeterministic_output", "request_policy:all_nodes", "response_policy:special");
  }

  private static CommandSpec.Builder sub(String name, int arity) {
    return command("latency|" + name, arity).flags(ADMIN, NOSCRIPT, LOADING, STALE);
  }

  private void doctor(Call call) {
    StringBuilder text = new StringBuilder();
    if (call.config().latencyThresholdMillis.get() == 0) {
      text.append(DISABLED);
    } else if (monitor.events().isEmpty()) {
      text.append(NOTHING_SEEN);
    } else {
      text.append("Dave, I have observed latency spikes in this Redis instance.\n\n");
      int number = 1;
      for (Map.Entry<String, LatencyMonitor.Event> one : monitor.events().entrySet()) {
        text.append(number++).append(". ").append(one.getKey()).append(": ");
        text.append(figures(one.getValue(), call.nowMillis() / 1_000));
      }
      text.append("\nSLOWLOG GET shows the commands that took so long.\n");
    }
    call.reply().verbatim("txt", Bytes.of(text.toString()));
  }

  private static String figures(LatencyMonitor.Event event, long nowSeconds) {
    int count = event.samples().size();
    long sum = event.samples().stream().mapToLong(LatencyMonitor.Sample::millis).sum();
    long average = sum / count;
    long deviations =
        event.samples().stream().mapToLong(one -> Math.abs(one.millis() - average)).sum();
    long seconds = Math.max(1, nowSeconds - event.samples().getFirst().atSeconds());
    return String.format(
        Locale.ROOT,
        "%d latency spikes (average %dms, mean deviation %dms, period %.2f sec)."
            + " Worst all time event %dms.\n",
        count,
        average,
        deviations / count,
        (double) seconds / count,
        event.worstMillis());
  }

  private void graph(Call call) {
    LatencyMonitor.Event event = monitor.events().get(call.arg(2).toLatin1());
    if (event == null) {
      throw new CommandError("ERR No samples available for event '" + call.arg(2).toLatin1() + "'");
    }
    String graph = LatencyGraph.of(call.arg(2).toLatin1(), event, call.nowMillis() / 1_000);
    call.reply().verbatim("txt", Bytes.of(graph));
  }

  private void histogram(Call call) {
    Map<String, Stats.CommandStats> all = stats.commands();
    List<Map.Entry<String, Stats.CommandStats>> wanted = new ArrayList<>();
    for (int i = 2; i < call.size(); i++) {
      String name = call.arg(i).toLatin1().toLowerCase(Locale.ROOT);
      for (Map.Entry<String, Stats.CommandStats> one : all.entrySet()) {
        if (one.getKey().equals(name) || one.getKey().startsWith(name + "|")) {
          wanted.add(one);
        }
      }
    }
    if (call.size() == 2) {
      wanted.addAll(all.entrySet());
    }
    wanted.removeIf(one -> one.getValue().durations().total() == 0);
    call.reply().map(wanted.size());
    wanted.forEach(one -> histogram(call, one.getKey(), one.getValue().durations()));
  }

  private static void histogram(Call call, String name, LatencyHistogram durations) {
    Map<Long, Long> cumulative = durations.cumulative();
    call.reply().bulk(name);
    call.reply().map(2);
    call.reply().bulk("calls");
    call.reply().integer(durations.total());
    call.reply().bulk("histogram_usec");
    call.reply().map(cumulative.size());
    cumulative.forEach((micros, count) -> {
      call.reply().integer(micros);
      call.reply().integer(count);
    });
  }

  private void history(Call call) {
    LatencyMonitor.Event event = monitor.events().get(call.arg(2).toLatin1());
    if (event == null) {
      call.reply().array(0);
      return;
    }
    call.reply().array(event.samples().size());
    for (LatencyMonitor.Sample sample : event.samples()) {
      call.reply().array(2);
      call.reply().integer(sample.atSeconds());
      call.reply().integer(sample.millis());
    }
  }

  private void latest(Call call) {
    Map<String, LatencyMonitor.Event> events = monitor.events();
    call.reply().array(events.size());
    events.forEach((name, event) -> {
      call.reply().array(4);
      call.reply().bulk(name);
      call.reply().integer(event.samples().getLast().atSeconds());
      call.reply().integer(event.samples().getLast().millis());
      call.reply().integer(event.worstMillis());
    });
  }

  private void reset(Call call) {
    int forgotten = 0;
    if (call.size() == 2) {
      forgotten = monitor.clear();
    }
    for (int i = 2; i < call.size(); i++) {
      forgotten += monitor.forget(call.arg(i).toLatin1()) ? 1 : 0;
    }
    call.reply().integer(forgotten);
  }
}
