package io.holdfast.server.engine.config;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.values.EncodingLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The directives of redis.conf that this server supports, with their values. */
public final class ServerConfig {

  /** Applies the changes of CONFIG SET. */
  @FunctionalInterface
  public interface Applier {

    /**
     * Applies the new value. Returns null, or the reason if that fails; then the change is undone.
     */
    @Nullable String apply(Directive<?> changed);
  }

  /**
   * The values of {@code loglevel}, starting with the most verbose one; the last one is new in
   * Redis 7.2.
   */
  public static final List<String> LOG_LEVELS =
      List.of("debug", "verbose", "notice", "warning", "nothing");

  private static final long MOST = Long.MAX_VALUE;
  private static final long MIN_WATCHED_MILLIS = 200; // Redis accepts less.

  private final Map<String, Directive<?>> byName = new LinkedHashMap<>();

  /**
   * The Redis version that the server emulates. Newer features, including directives, do not exist.
   */
  public final Directive<ServerVersion> serverVersion =
      add(DirectiveTypes.serverVersion()).immutable().hidden();

  public final Directive<Long> port = add(DirectiveTypes.number("port", 6379, 0, 65535));
  public final Directive<String> bind = add(MultiArgDirectives.bind());
  public final Directive<Boolean> protectedMode = add(DirectiveTypes.yesNo("protected-mode", true));
  public final Directive<Long> databases =
      add(DirectiveTypes.number("databases", 16, 1, Integer.MAX_VALUE)).immutable();
  public final Directive<Long> timeoutSeconds =
      add(DirectiveTypes.number("timeout", 0, 0, Integer.MAX_VALUE));
  public final Directive<Long> maxClients =
      add(DirectiveTypes.number("maxclients", 10_000, 1, (1L << 32) - 1));
  public final Directive<String> requirePass = add(DirectiveTypes.text("requirepass", ""));
  public final Directive<Long> maxMemory = add(DirectiveTypes.unsignedMemory("maxmemory"));
  public final Directive<String> maxMemoryPolicy =
      add(
          DirectiveTypes.choice(
              "maxmemory-policy",
              "noeviction",
              "volatile-lru",
              "volatile-lfu",
              "volatile-random",
              "volatile-ttl",
              "allkeys-lru",
              "allkeys-lfu",
              "allkeys-random",
              "noeviction"));
  public final Directive<Long> maxMemorySamples =
      add(DirectiveTypes.number("maxmemory-samples", 5, 1, Integer.MAX_VALUE));
  public final Directive<Long> lfuLogFactor =
      add(DirectiveTypes.number("lfu-log-factor", 10, 0, Integer.MAX_VALUE));
  public final Directive<Long> lfuDecayMinutes =
      add(DirectiveTypes.number("lfu-decay-time", 1, 0, Integer.MAX_VALUE));
  public final Directive<String> expiry =
      add(DirectiveTypes.choice("holdfast-expiry", "periodic", "periodic", "timed")).hidden();
  public final Directive<String> refusedInScripts =
      add(DirectiveTypes.text("holdfast-script-refuses", "")).hidden();
  public final Directive<Long> protoMaxBulkLength =
      add(DirectiveTypes.memory("proto-max-bulk-len", 512L << 20, 1L << 20, MOST));
  public final Directive<Long> busyReplyMillis =
      add(DirectiveTypes.number("busy-reply-threshold", 5_000, 0, MOST)).alias("lua-time-limit");
  public final Directive<KeyspaceEventFilter> notifyKeyspaceEvents =
      add(new Directive<>("notify-keyspace-events", KeyspaceEventFilter.NONE, KeyEventLetters.FORM))
          .quoted();
  public final Directive<Boolean> appendOnly = add(DirectiveTypes.yesNo("appendonly", false));
  public final Directive<String> appendFsync =
      add(DirectiveTypes.choice("appendfsync", "everysec", "everysec", "always", "no"));
  public final Directive<String> save = add(MultiArgDirectives.save());
  public final Directive<String> dir =
      add(new Directive<>("dir", ".", Directory.FORM)).protectedConfig().quoted();
  public final Directive<String> logFile =
      add(DirectiveTypes.text("logfile", "")).immutable().quoted();
  public final Directive<String> pidFile = add(DirectiveTypes.text("pidfile", "")).immutable();
  public final Directive<Boolean> daemonize =
      add(DirectiveTypes.yesNo("daemonize", false)).immutable();
  public final Directive<Long> slowlogSlowerThanMicros =
      add(DirectiveTypes.number("slowlog-log-slower-than", 10_000, -1, MOST));
  public final Directive<Long> slowlogMaxLength =
      add(DirectiveTypes.number("slowlog-max-len", 128, 0, MOST));

  public final Directive<String> logLevel =
      add(new Directive<>("loglevel", "notice", new LogLevel(serverVersion)));
  public final Directive<String> unixSocket =
      add(DirectiveTypes.text("unixsocket", "")).immutable();
  public final Directive<String> enableDebugCommand =
      add(DirectiveTypes.choice("enable-debug-command", "no", "no", "yes", "local")).immutable();
  public final Directive<String> enableProtectedConfigs =
      add(DirectiveTypes.choice("enable-protected-configs", "no", "no", "yes", "local"))
          .immutable();
  public final Directive<String> aclFile =
      add(DirectiveTypes.text("aclfile", "")).immutable().quoted();
  public final Directive<Long> aclLogMaxLength =
      add(DirectiveTypes.number("acllog-max-len", 128, 0, MOST));
  public final Directive<String> aclPubSubDefault =
      add(
          DirectiveTypes.choice(
              "acl-pubsub-default", "resetchannels", "allchannels", "resetchannels"));
  public final Directive<Long> latencyThresholdMillis =
      add(DirectiveTypes.number("latency-monitor-threshold", 0, 0, MOST));
  public final Directive<Boolean> latencyTracking =
      add(DirectiveTypes.yesNo("latency-tracking", true));
  public final Directive<String> latencyPercentiles = add(MultiArgDirectives.percentiles());
  public final Directive<Long> maxMemoryClients =
      add(DirectiveTypes.memoryOrPercent("maxmemory-clients"));
  public final Directive<Long> trackingMostKeys =
      add(DirectiveTypes.number("tracking-table-max-keys", 1_000_000, 0, MOST));
  public final Directive<Map<String, BufferLimit>> outputBufferLimits =
      add(MultiArgDirectives.bufferLimits());
  public final Directive<Long> queryBufferLimit =
      add(DirectiveTypes.memory("client-query-buffer-limit", 1L << 30, 1L << 20, MOST));

  public final Directive<Long> watchdogPeriodMillis =
      add(DirectiveTypes.number("watchdog-period", 0, 0, Integer.MAX_VALUE))
          .normalizedBy(WatchdogPeriod.NEAREST)
          .hidden();

  /** The directives about replication. */
  public final ReplicationDirectives replication = new ReplicationDirectives();

  /** The directives for cluster nodes. */
  public final ClusterDirectives cluster = new ClusterDirectives();

  /** The directives about TLS. */
  public final TlsDirectives tls = new TlsDirectives();

  /** The directives about RDB files. */
  public final RdbDirectives rdb = new RdbDirectives(serverVersion);

  /** The directives about the append-only file. */
  public final AofDirectives aof = new AofDirectives();

  /** The directives about freeing values in the background. */
  public final LazyFreeDirectives lazyFree = new LazyFreeDirectives();

  private final List<Runnable> followers = new ArrayList<>();
  private final List<Applier> appliers = new ArrayList<>();
  private final List<List<String>> users = new ArrayList<>();
  private final Map<Bytes, Bytes> renamed = new LinkedHashMap<>();
  private final List<SentinelConfigLine> sentinelLines = new ArrayList<>();
  private boolean sentinel;
  private boolean enforcesNoScript = true;
  private @Nullable String file;
  private final EncodingDirectives encodings = new EncodingDirectives(serverVersion);

  /** Creates a configuration with the default values. */
  public ServerConfig() {
    for (List<Directive<?>> some :
        List.of(
            encodings.all(),
            replication.all(),
            cluster.all(),
            tls.all(),
            rdb.all(),
            aof.all(),
            lazyFree.all())) {
      for (Directive<?> directive : some) {
        add(directive);
      }
    }
    onAnyChange(encodings);
    // Directives with an effect are declared above; these are the others.
    for (List<Directive<?>> some : NoOpDirectives.all()) {
      for (Directive<?> directive : some) {
        byName.putIfAbsent(directive.name(), directive);
      }
    }
  }

  /** Returns the current limits for the compact encodings of values. */
  public EncodingLimits encodingLimits() {
    return encodings.limits();
  }

  /** Returns whether scripts must not call commands with the flag {@code noscript}. */
  public boolean enforcesNoScript() {
    return enforcesNoScript;
  }

  /** Sets whether there are commands that scripts may not call, as DEBUG does. */
  public void enforcesNoScript(boolean denies) {
    enforcesNoScript = denies;
  }

  /** Returns whether the server emulates this version or a later one. */
  public boolean isAtLeast(ServerVersion since) {
    return serverVersion.get().isAtLeast(since);
  }

  private <T> Directive<T> add(Directive<T> directive) {
    if (byName.put(directive.name(), directive) != null) {
      throw new IllegalStateException("Directive " + directive.name() + " is declared twice");
    }
    return directive;
  }

  /** The type of a path, which is relative to the current value unless it is absolute. */
  private enum Directory implements Directive.Codec<String> {
    FORM;

    @Override
    public String read(String path, String now) {
      return below(now, path);
    }
  }

  private enum WatchdogPeriod implements UnaryOperator<Long> {
    NEAREST;

    @Override
    public Long apply(Long millis) {
      return millis == 0 ? 0 : Math.max(millis, MIN_WATCHED_MILLIS);
    }
  }

  private record LogLevel(Directive<ServerVersion> version) implements Directive.Codec<String> {

    @Override
    public String read(String text, String now) throws Directive.InvalidValueException {
      boolean hasNothing = version.get().isAtLeast(ServerVersion.V7_2);
      return DirectiveTypes.oneOf(
          hasNothing ? LOG_LEVELS : LOG_LEVELS.subList(0, LOG_LEVELS.size() - 1), text);
    }
  }

  private enum KeyEventLetters implements Directive.Codec<KeyspaceEventFilter> {
    FORM;

    @Override
    public KeyspaceEventFilter read(String letters, KeyspaceEventFilter now)
        throws Directive.InvalidValueException {
      KeyspaceEventFilter filter = KeyspaceEventFilter.parse(letters);
      if (filter == null) {
        throw new Directive.InvalidValueException(
            "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
      }
      return filter;
    }

    @Override
    public String print(KeyspaceEventFilter filter) {
      return filter.letters();
    }
  }

  /** Returns all directives that exist in the server's version, in order. */
  public List<Directive<?>> all() {
    return byName.values().stream().filter(one -> isAtLeast(one.since())).toList();
  }

  /**
   * Returns the directive with this name, ignoring case, or null if {@link #all} does not have it.
   */
  public @Nullable Directive<?> find(String name) {
    String small = name.toLowerCase(Locale.ROOT);
    Directive<?> directive = byName.get(small);
    if (directive != null) {
      return isAtLeast(directive.since()) ? directive : null;
    }
    for (Directive<?> other : all()) {
      if (small.equals(other.alias())) {
        return other;
      }
    }
    return null;
  }

  /** Returns the current value of an existing directive as CONFIG GET prints it. */
  public String text(String name) {
    return require(name).text();
  }

  /** Returns an existing directive. */
  public Directive<?> require(String name) {
    Directive<?> directive = find(name);
    if (directive == null) {
      throw new IllegalArgumentException("There is no directive " + name);
    }
    return directive;
  }

  /** Returns why a directive that does not exist is rejected. */
  public static String unknown(String name) {
    return name.equalsIgnoreCase("loadmodule")
        ? "This server does not support modules"
        : "Bad directive or wrong number of arguments";
  }

  /**
   * Sets one directive as redis.conf or the command line does.
   *
   * @return null, or what is wrong with it
   */
  public @Nullable String load(String name, String value) {
    Directive<?> directive = find(name);
    if (directive == null) {
      return unknown(name);
    }
    try {
      directive.set(value);
      directive.announce();
      tellFollowers();
      return null;
    } catch (Directive.InvalidValueException e) {
      return e.getMessage();
    }
  }

  /**
   * Sets several directives while the server runs: all of them or none.
   *
   * @return null, or the error reply
   */
  public @Nullable String set(Map<String, String> values) {
    List<Directive<?>> changing = new ArrayList<>();
    for (String name : values.keySet()) {
      Directive<?> directive = find(name);
      if (directive == null) {
        return "ERR Unknown option or number of arguments for CONFIG SET - '" + name + "'";
      }
      if (directive.isImmutable()) {
        return failed(name, "can't set immutable config");
      }
      if (directive.isProtected() && enableProtectedConfigs.get().equals("no")) {
        return failed(name, "can't set protected config");
      }
      changing.add(directive);
    }
    Map<Directive<?>, String> before = new LinkedHashMap<>();
    for (Map.Entry<String, String> value : values.entrySet()) {
      Directive<?> directive = changing.get(before.size());
      String text = directive.text();
      try {
        directive.set(value.getValue());
      } catch (Directive.InvalidValueException e) {
        before.forEach(ServerConfig::restore);
        return failed(value.getKey(), String.valueOf(e.getMessage()));
      }
      before.put(directive, text);
    }
    for (Map.Entry<Directive<?>, String> change : before.entrySet()) {
      Directive<?> directive = change.getKey();
      String problem = directive.text().equals(change.getValue()) ? null : apply(directive);
      if (problem != null) {
        before.forEach(ServerConfig::restore);
        before.keySet().forEach(this::apply);
        return failed(directive.name(), problem);
      }
    }
    changing.forEach(Directive::announce);
    tellFollowers();
    return null;
  }

  /** Registers a listener that is called at once and after each change of any directive. */
  public void onAnyChange(Runnable action) {
    action.run();
    followers.add(action);
  }

  /** Registers a listener that applies the changes of CONFIG SET. */
  public void addApplier(Applier applier) {
    appliers.add(applier);
  }

  private void tellFollowers() {
    for (Runnable follower : followers) {
      follower.run();
    }
  }

  /** Returns the path of a file relative to {@code dir}. */
  public String resolveInDir(String name) {
    return below(dir.get(), name);
  }

  private static String below(String directory, String name) {
    return directory.equals(".") || name.startsWith("/") ? name : directory + "/" + name;
  }

  /**
   * Declares a user like a line of redis.conf.
   *
   * @param nameAndRules its name, followed by its rules
   * @return null, or the reason if that fails
   */
  public @Nullable String user(List<String> nameAndRules) {
    String name = nameAndRules.get(0);
    if (users.stream().anyMatch(user -> user.get(0).equals(name))) {
      return ("Error in user declaration '%s': Duplicate user found."
              + " A user can only be defined once in config files")
          .formatted(name);
    }
    users.add(List.copyOf(nameAndRules));
    return null;
  }

  /** Returns the declared users, each with its name and its rules. */
  public List<List<String>> users() {
    return Collections.unmodifiableList(users);
  }

  /** Renames a command; an empty name removes it. */
  public void rename(Bytes command, Bytes name) {
    renamed.put(command.toLowerCase(), name.toLowerCase());
  }

  /** Returns the renamed commands. */
  public Map<Bytes, Bytes> renamed() {
    return Collections.unmodifiableMap(renamed);
  }

  /** Makes this the configuration of a Sentinel: another default port, and no protected mode. */
  public void asSentinel() {
    sentinel = true;
    load(port.name(), "26379");
    load(protectedMode.name(), "no");
  }

  /** Returns whether the server is a Sentinel. */
  public boolean isSentinel() {
    return sentinel;
  }

  /** Returns the port that this server announces to other servers. */
  public long announcedPort() {
    return tls.replication.get() && tls.port.get() > 0 ? tls.port.get() : port.get();
  }

  /** Returns the port for INFO and the log: the TLS port only if there is no other. */
  public long displayPort() {
    return port.get() > 0 ? port.get() : tls.port.get();
  }

  /** Returns the mode of the server as in INFO and HELLO. */
  public String mode() {
    return sentinel ? "sentinel" : cluster.enabled.get() ? "cluster" : "standalone";
  }

  /** Adds a line of sentinel.conf that begins with {@code sentinel}. */
  public void sentinel(SentinelConfigLine line) {
    sentinelLines.add(line);
  }

  /** Returns the lines of sentinel.conf that begin with {@code sentinel}. */
  public List<SentinelConfigLine> sentinelLines() {
    return Collections.unmodifiableList(sentinelLines);
  }

  /** Sets the configuration file with which the server was started. */
  public void file(String path) {
    file = path;
  }

  /** Returns the configuration file with which the server was started, or null. */
  public @Nullable String file() {
    return file;
  }

  private @Nullable String apply(Directive<?> changed) {
    String problem = NoOpDirectives.problem(changed);
    for (Applier applier : appliers) {
      problem = problem == null ? applier.apply(changed) : problem;
    }
    return problem;
  }

  private static String failed(String name, String why) {
    return "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why;
  }

  private static void restore(Directive<?> directive, String text) {
    try {
      directive.set(text);
    } catch (Directive.InvalidValueException e) {
      throw new IllegalStateException("A value that was accepted is refused", e);
    }
  }
}
