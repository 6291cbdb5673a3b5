package io.holdfast.server.commands.server;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.Engine;
import io.holdfast.server.engine.client.ClientMemoryStats;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.engine.command.SubscriptionKind;
import io.holdfast.server.engine.config.ServerVersion;
import io.holdfast.server.engine.stats.Info;
import io.holdfast.server.engine.stats.LatencyHistogram;
import io.holdfast.server.engine.stats.Stats;
import io.holdfast.server.keyspace.Database;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The sections of INFO about the whole server, with the fields of Redis 7.0 in the same order. */
final class InfoSections implements Info.Section {

  private static final List<String> TITLES =
      List.of(
          "Server",
          "Clients",
          "Memory",
          "Persistence",
          "Stats",
          "Replication",
          "CPU",
          "Modules",
          "Commandstats",
          "Errorstats",
          "Latencystats",
          "Cluster",
          "Keyspace");

  private static final List<String> TITLES_WITHOUT_DATA =
      List.of("Server", "Clients", "Stats", "CPU");

  private final Engine engine;
  private final String runId;
  private final ProcessUsage process;
  private final InstantaneousMetric commands;
  private final InstantaneousMetric bytesIn;
  private final InstantaneousMetric bytesOut;

  private InfoSections(Engine engine) {
    this.engine = engine;
    this.runId = randomId(engine);
    this.process = new ProcessUsage(engine.host());
    this.commands = new InstantaneousMetric(engine.host());
    this.bytesIn = new InstantaneousMetric(engine.host());
    this.bytesOut = new InstantaneousMetric(engine.host());
  }

  static void addTo(Engine engine) {
    InfoSections sections = new InfoSections(engine);
    for (String title : engine.config().isSentinel() ? TITLES_WITHOUT_DATA : TITLES) {
      engine.info().section(title, sections);
    }
  }

  @Override
  public void write(String title, BiConsumer<String, Object> line) {
    switch (title) {
      case "Server" -> server(line);
      case "Clients" -> clients(line);
      case "Memory" -> MemorySection.write(engine.config(), engine.memory(), engine.stats(), line);
      case "Stats" -> stats(line);
      case "CPU" -> cpu(process.used(), line);
      case "Commandstats" -> commands(engine.stats(), line);
      case "Errorstats" -> errors(engine.stats(), line);
      case "Latencystats" -> latency(line);
      case "Cluster" ->
          line.accept("cluster_enabled", engine.config().cluster.enabled.get() ? 1 : 0);
      case "Keyspace" -> keyspace(line);
      default -> {} // Another package writes this section, or it is empty.
    }
  }

  private static String randomId(Engine engine) {
    byte[] id = new byte[20];
    engine.host().entropy().nextBytes(id);
    return HexFormat.of().formatHex(id);
  }

  private void server(BiConsumer<String, Object> line) {
    long upSeconds = (engine.host().wallMillis() - engine.startedAtMillis()) / 1_000;
    line.accept("redis_version", engine.config().serverVersion.get().text());
    line.accept("redis_git_sha1", "00000000");
    line.accept("redis_git_dirty", 0);
    line.accept("redis_build_id", "0");
    line.accept("redis_mode", engine.config().mode());
    line.accept("os", System.getProperty("os.name") + " " + System.getProperty("os.version"));
    line.accept("arch_bits", 64);
    line.accept("monotonic_clock", "POSIX clock_gettime");
    line.accept("multiplexing_api", "epoll");
    line.accept("atomicvar_api", "c11-builtin");
    line.accept("gcc_version", "0.0.0");
    line.accept("process_id", ProcessHandle.current().pid());
    line.accept("process_supervised", "no");
    line.accept("run_id", runId);
    line.accept("tcp_port", engine.config().displayPort());
    line.accept("server_time_usec", engine.host().wallMicros());
    line.accept("uptime_in_seconds", upSeconds);
    line.accept("uptime_in_days", upSeconds / Duration.ofDays(1).toSeconds());
    line.accept("hz", engine.config().text("hz"));
    line.accept("configured_hz", engine.config().text("hz"));
    line.accept("lru_clock", engine.host().wallMillis() / 1_000 & 0xff_ffff);
    line.accept("executable", process.executable());
    line.accept(
        "config_file",
        Bytes.fromLatin1(Objects.requireNonNullElse(engine.config().file(), "")).text());
    line.accept("io_threads_active", 0);
  }

  private void clients(BiConsumer<String, Object> line) {
    ClientMemoryStats figures = engine.memory().clientFigures();
    int connected = 0;
    int blocked = 0;
    for (Session session : engine.clients().all()) {
      connected += session.role() == Session.Role.REPLICA ? 0 : 1;
      blocked += session.isBlocked() ? 1 : 0;
    }
    line.accept("connected_clients", connected);
    line.accept("cluster_connections", 0);
    line.accept("maxclients", engine.config().maxClients.get());
    line.accept("client_recent_max_input_buffer", figures.largestInput());
    line.accept("client_recent_max_output_buffer", figures.largestOutput());
    line.accept("blocked_clients", blocked);
    line.accept("tracking_clients", engine.tracking().sessions());
    line.accept("clients_in_timeout_table", engine.blocked().countWithTimeout());
  }

  private void stats(BiConsumer<String, Object> line) {
    Stats stats = engine.stats();
    line.accept("total_connections_received", stats.connections());
    line.accept("total_commands_processed", stats.commandCount());
    line.accept("instantaneous_ops_per_sec", Math.round(commands.aSecond(stats.commandCount())));
    line.accept("total_net_input_bytes", stats.bytesIn());
    line.accept("total_net_output_bytes", stats.bytesOut());
    line.accept("total_net_repl_input_bytes", 0);
    line.accept("total_net_repl_output_bytes", 0);
    line.accept("instantaneous_input_kbps", kilobytes(bytesIn.aSecond(stats.bytesIn())));
    line.accept("instantaneous_output_kbps", kilobytes(bytesOut.aSecond(stats.bytesOut())));
    line.accept("instantaneous_input_repl_kbps", "0.00");
    line.accept("instantaneous_output_repl_kbps", "0.00");
    line.accept("rejected_connections", stats.rejectedConnections());
    line.accept("sync_full", stats.fullSyncs());
    line.accept("sync_partial_ok", stats.partialSyncs());
    line.accept("sync_partial_err", stats.rejectedPartialSyncs());
    line.accept("expired_keys", stats.expiredKeys());
    if (engine.config().isAtLeast(ServerVersion.V7_4)) {
      line.accept("expired_subkeys", stats.expiredFields());
    }
    line.accept("expired_stale_perc", "0.00");
    line.accept("expired_time_cap_reached_count", stats.cutExpireCycles());
    line.accept("expire_cycle_cpu_milliseconds", stats.expireCycleNanos() / 1_000_000);
    line.accept("evicted_keys", stats.evictedKeys());
    line.accept("evicted_clients", stats.evictedClients());
    long nowMillis = engine.keyspace().nowMillis();
    line.accept("total_eviction_exceeded_time", stats.exceededMillis(nowMillis));
    line.accept("current_eviction_exceeded_time", stats.exceedingMillis(nowMillis));
    line.accept("keyspace_hits", stats.hits());
    line.accept("keyspace_misses", stats.misses());
    line.accept("pubsub_channels", engine.pubSub().active(SubscriptionKind.CHANNEL).size());
    line.accept("pubsub_patterns", engine.pubSub().active(SubscriptionKind.PATTERN).size());
    line.accept("pubsubshard_channels", engine.pubSub().active(SubscriptionKind.SHARD).size());
    line.accept("latest_fork_usec", stats.lastForkMicros());
    line.accept("total_forks", stats.forks());
    line.accept("migrate_cached_sockets", engine.links().size());
    line.accept("slave_expires_tracked_keys", engine.expiry().ownKeys());
    line.accept("active_defrag_hits", 0);
    line.accept("active_defrag_misses", 0);
    line.accept("active_defrag_key_hits", 0);
    line.accept("active_defrag_key_misses", 0);
    line.accept("total_active_defrag_time", 0);
    line.accept("current_active_defrag_time", 0);
    line.accept("tracking_total_keys", engine.tracking().keys());
    line.accept("tracking_total_items", engine.tracking().items());
    line.accept("tracking_total_prefixes", engine.tracking().prefixes());
    line.accept("unexpected_error_replies", 0);
    line.accept(
        "total_error_replies", stats.errors().values().stream().mapToLong(Long::longValue).sum());
    line.accept("dump_payload_sanitizations", 0);
    line.accept("total_reads_processed", stats.reads());
    line.accept("total_writes_processed", stats.writes());
    line.accept("io_threaded_reads_processed", 0);
    line.accept("io_threaded_writes_processed", 0);
    line.accept("reply_buffer_shrinks", engine.memory().replyBufferShrinks());
    line.accept("reply_buffer_expands", engine.memory().replyBufferExpansions());
    if (engine.config().isAtLeast(ServerVersion.V7_2)) {
      for (String kind : List.of("auth", "cmd", "key", "channel")) {
        line.accept("acl_access_denied_" + kind, stats.denials(kind));
      }
    }
  }

  private static String kilobytes(double bytes) {
    return Info.twoDecimals(bytes / 1_024);
  }

  private static void cpu(Duration used, BiConsumer<String, Object> line) {
    String seconds = String.format(Locale.ROOT, "%.6f", used.toNanos() / 1e9);
    line.accept("used_cpu_sys", "0.000000");
    line.accept("used_cpu_user", seconds);
    line.accept("used_cpu_sys_children", "0.000000");
    line.accept("used_cpu_user_children", "0.000000");
    line.accept("used_cpu_sys_main_thread", "0.000000");
    line.accept("used_cpu_user_main_thread", seconds);
  }

  private static void errors(Stats stats, BiConsumer<String, Object> line) {
    stats.errors().forEach((code, count) -> line.accept("errorstat_" + code, "count=" + count));
  }

  private static void commands(Stats stats, BiConsumer<String, Object> line) {
    for (Map.Entry<String, Stats.CommandStats> command : stats.commands().entrySet()) {
      Stats.CommandStats of = command.getValue();
      line.accept(
          "cmdstat_" + command.getKey(),
          String.format(
              Locale.ROOT,
              "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
              of.calls(),
              of.micros(),
              of.calls() == 0 ? 0.0 : (double) of.micros() / of.calls(),
              of.rejected(),
              of.failed()));
    }
  }

  private void latency(BiConsumer<String, Object> line) {
    if (!engine.config().latencyTracking.get()) {
      return;
    }
    String[] percentiles =
        Stream.of(engine.config().latencyPercentiles.get().split(" "))
            .filter(word -> !word.isEmpty())
            .toArray(String[]::new);
    engine
        .stats()
        .commands()
        .forEach((name, of) -> {
          if (of.durations().total() > 0) {
            line.accept(
                "latency_percentiles_usec_" + name, percentiles(of.durations(), percentiles));
          }
        });
  }

  private static String percentiles(LatencyHistogram durations, String[] percentiles) {
    StringBuilder text = new StringBuilder();
    for (String percentile : percentiles) {
      double micros = durations.percentileMicros(Double.parseDouble(percentile));
      text.append(text.isEmpty() ? "" : ",")
          .append(String.format(Locale.ROOT, "p%s=%.3f", percentile, micros));
    }
    return text.toString();
  }

  private void keyspace(BiConsumer<String, Object> line) {
    for (Database database : engine.keyspace().databases()) {
      if (database.size() > 0) {
        String figures =
            "keys=%s,expires=%s,avg_ttl=%s"
                .formatted(
                    database.size(), database.volatileSize(), database.averageTimeToLiveMillis());
        if (engine.config().isAtLeast(ServerVersion.V7_4)) {
          figures += ",subexpiry=" + database.partlyVolatileSize();
        }
        line.accept("db" + database.index(), figures);
      }
    }
  }
}
