package io.holdfast.server.engine;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.command.Acl;
import io.holdfast.server.engine.command.CommandFlag;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.engine.config.ServerConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that run before a command is executed or queued, in the order of {@code processCommand} in
 * Redis 7.0. The first error is the reply. Other packages register their checks by stage.
 */
public final class CommandChecks {

  /** A check that another package registers. */
  @FunctionalInterface
  public interface CommandCheck {

    /** Returns the error reply that rejects the request at this stage, or null to accept it. */
    @Nullable String rejection(Stage place, Session session, CommandSpec spec, Bytes[] args);
  }

  /** Returns the flags of scripts and functions, which the commands that run them do not have. */
  @FunctionalInterface
  public interface ScriptFlags {

    /**
     * Returns whether the request runs a script or function that behaves like a command with the
     * flag.
     */
    boolean has(CommandFlag flag, CommandSpec spec, Bytes[] args);
  }

  private record Post(Stage place, CommandCheck gate) {}

  /** The stages of the checks, in order. */
  public enum Stage {
    /** The client has authenticated. */
    AUTHENTICATION,
    /** The command is allowed in a transaction. */
    TRANSACTION,
    /** The user has the permission. */
    PERMISSION,
    /** This node serves the keys. */
    ROUTING,
    /** There is enough memory. */
    MEMORY,
    /** The disk accepts writes. */
    DISK,
    /** There are enough replicas, and this server is not one. */
    REPLICATION,
    /** The command is allowed for a subscriber. */
    SUBSCRIBER,
    /** The data is loaded and not stale. */
    LOADING,
    /** No script blocks the server. */
    BUSY
  }

  private static final Set<String> ALLOWED_TO_RESP2_SUBSCRIBERS =
      Set.of(
          "ping",
          "subscribe",
          "ssubscribe",
          "sunsubscribe",
          "unsubscribe",
          "psubscribe",
          "punsubscribe",
          "quit",
          "reset");

  private static final Post[] NONE = {};

  private final ServerConfig config;
  private final Supplier<Acl> acl;
  private final Map<Stage, Post[]> places = new EnumMap<>(Stage.class);
  private final Set<Object> outages = ConcurrentHashMap.newKeySet();
  private Post[] inOrder = NONE;
  private @Nullable ScriptFlags scriptFlags;
  private @Nullable Supplier<@Nullable String> busy;

  CommandChecks(ServerConfig config, Supplier<Acl> acl) {
    this.config = config;
    this.acl = acl;
    add(
        this::ownRefusal,
        Stage.AUTHENTICATION,
        Stage.TRANSACTION,
        Stage.PERMISSION,
        Stage.SUBSCRIBER,
        Stage.BUSY);
  }

  /**
   * Sets the supplier of the reply that rejects most commands; it returns null if they are
   * accepted.
   */
  public void busy(Supplier<@Nullable String> reply) {
    busy = reply;
  }

  /** Returns the reply to most commands while a script runs for too long, or null if none does. */
  public @Nullable String busyReply() {
    return busy == null ? null : busy.get();
  }

  /** Adds a gate at the end of those places. */
  public void add(CommandCheck gate, Stage... where) {
    for (Stage place : where) {
      places.put(place, with(places.getOrDefault(place, NONE), new Post(place, gate)));
    }
    List<Post> all = new ArrayList<>();
    for (Post[] posts : places.values()) {
      Collections.addAll(all, posts);
    }
    inOrder = all.toArray(NONE);
  }

  private static Post[] with(Post[] posts, Post last) {
    Post[] more = Arrays.copyOf(posts, posts.length + 1);
    more[posts.length] = last;
    return more;
  }

  /** Sets where the flags of scripts and functions are looked up. */
  public void scriptFlags(ScriptFlags flags) {
    scriptFlags = flags;
  }

  /**
   * Returns whether the request runs a script or function that behaves like a command with the
   * flag.
   */
  boolean scriptHasFlag(CommandFlag flag, CommandSpec spec, Bytes[] args) {
    return scriptFlags != null && scriptFlags.has(flag, spec, args);
  }

  /** Returns whether only masters accept the request. */
  public boolean isWrite(CommandSpec spec, Bytes[] args) {
    return spec.writes() || scriptHasFlag(CommandFlag.WRITE, spec, args);
  }

  /**
   * Returns the error reply that rejects the request, or null. Requests of the master are never
   * rejected.
   */
  public @Nullable String check(Session session, CommandSpec spec, Bytes[] args) {
    if (session.role() == Session.Role.MASTER) {
      return null;
    }
    return outages.isEmpty() ? first(inOrder, session, spec, args) : "ERR simulated outage";
  }

  /** Rejects all requests until the result is closed. Any thread may do both. */
  public AutoCloseable outage() {
    Object outage = new Object();
    outages.add(outage);
    return () -> outages.remove(outage);
  }

  /** Runs the checks of one stage only; see {@link #check}. */
  public @Nullable String checkStage(Stage place, Session session, CommandSpec spec, Bytes[] args) {
    return first(places.getOrDefault(place, NONE), session, spec, args);
  }

  private static @Nullable String first(
      Post[] posts, Session session, CommandSpec spec, Bytes[] args) {
    for (Post post : posts) {
      String rejection = post.gate().rejection(post.place(), session, spec, args);
      if (rejection != null) {
        return rejection;
      }
    }
    return null;
  }

  private @Nullable String ownRefusal(
      Stage place, Session session, CommandSpec spec, Bytes[] args) {
    return switch (place) {
      case AUTHENTICATION -> {
        String rejection = guarded(spec);
        yield rejection == null ? authentication(session, spec) : rejection;
      }
      case TRANSACTION -> transaction(session, spec);
      case PERMISSION -> acl.get().rejection(session, spec, args, Acl.Context.REQUEST);
      case SUBSCRIBER -> subscriber(session, spec);
      default -> {
        String rejection = spec.is(CommandFlag.ALLOW_BUSY) ? null : busyReply();
        yield rejection == null ? replica(session, spec) : rejection;
      }
    };
  }

  // Rejects commands that only the configuration at the start can allow.
  private @Nullable String guarded(CommandSpec spec) {
    boolean debug = spec.name().equals("debug");
    boolean module = spec.name().startsWith("module|") && spec.is(CommandFlag.NO_ASYNC_LOADING);
    if (!debug && !module) {
      return null;
    }
    String allowed = debug ? config.enableDebugCommand.get() : config.text("enable-module-command");
    if (!allowed.equals("no")) {
      return null;
    }
    return ("ERR %s command not allowed. If the enable-%s-command option is set to \"local\", you"
            + " can run it from a local connection, otherwise you need to set this option in"
            + " the configuration file, and then restart the server.")
        .formatted(debug ? "DEBUG" : "MODULE", debug ? "debug" : "module");
  }

  private @Nullable String authentication(Session session, CommandSpec spec) {
    return session.isAuthenticated() || acl.get().isOpen() || spec.is(CommandFlag.NO_AUTH)
        ? null
        : "NOAUTH Authentication required.";
  }

  private static @Nullable String transaction(Session session, CommandSpec spec) {
    return session.transaction() != null && spec.is(CommandFlag.NO_MULTI)
        ? "ERR Command not allowed inside a transaction"
        : null;
  }

  /** Redis treats clients that use MONITOR like replicas. */
  private static @Nullable String replica(Session session, CommandSpec spec) {
    boolean isReplica = session.role() == Session.Role.REPLICA || session.isMonitor();
    return isReplica && (spec.writes() || spec.is(CommandFlag.READONLY))
        ? "ERR Replica can't interact with the keyspace"
        : null;
  }

  private static @Nullable String subscriber(Session session, CommandSpec spec) {
    if (session.subscriptions() == 0
        || session.out().isResp3()
        || ALLOWED_TO_RESP2_SUBSCRIBERS.contains(spec.name())) {
      return null;
    }
    return ("ERR Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET"
            + " are allowed in this context")
        .formatted(spec.name());
  }
}
