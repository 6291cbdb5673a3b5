package io.holdfast.server.replication;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.command.PropagatedCommand;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.engine.config.ServerVersion;
import io.holdfast.server.protocol.RespWriter;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The propagated commands as bytes: they are sent to replicas, and kept for those that return. On a
 * replica they are the unchanged bytes of the master.
 */
final class ReplicationStream {

  private static final Bytes SELECT = Bytes.of("SELECT");
  private static final Bytes MULTI = Bytes.of("MULTI");
  private static final Bytes EXEC = Bytes.of("EXEC");
  private static final int NO_DATABASE = -1;

  /** The receivers of the stream. */
  @FunctionalInterface
  interface Audience {

    /** Sends data; returns how many bytes wait for the slowest replica. */
    long send(byte[] bytes, int from, int length);
  }

  private final ReplicationHistory history;
  private final ServerConfig config;
  private final Audience audience;
  private final RespWriter encoder = new RespWriter();
  private @Nullable Backlog backlog;
  private int database = NO_DATABASE;

  ReplicationStream(ServerConfig config, RandomGenerator random, Audience audience) {
    this.config = config;
    this.audience = audience;
    this.history = new ReplicationHistory(random);
    config.replication.backlogBytes.onChange(bytes -> {
      if (backlog != null) {
        backlog.resize(bytes);
      }
    });
  }

  ReplicationHistory history() {
    return history;
  }

  @Nullable Backlog backlog() {
    return backlog;
  }

  /** Returns the size of the backlog. */
  long backlogBytes() {
    return backlog == null ? 0 : backlog.length();
  }

  /** Starts to keep a backlog. */
  void keepBacklog() {
    if (backlog == null) {
      backlog = new Backlog(config.replication.backlogBytes.get(), history.offset());
    }
  }

  void dropBacklog() {
    backlog = null;
  }

  /**
   * Adds a SELECT before the next command, for a replica that does not know the selected database.
   */
  void forceSelect() {
    database = NO_DATABASE;
  }

  /** Returns the selected database; the first one if a SELECT will come next. */
  int database() {
    return Math.max(0, database);
  }

  /**
   * Returns whether commands are added: only if there ever was a replica, or the offset is needed.
   */
  boolean isOpen() {
    return backlog != null || isOffsetAsked();
  }

  /** WAITAOF needs the offset. */
  private boolean isOffsetAsked() {
    return config.appendOnly.get() && config.isAtLeast(ServerVersion.V7_2);
  }

  /** Adds commands of this server; several are applied atomically. */
  void add(List<PropagatedCommand> effects) {
    if (backlog == null) {
      history.grow(1);
      return;
    }
    boolean together = effects.size() > 1;
    if (together) {
      select(effects.get(0).database()); // Before MULTI, as in Redis.
      words(MULTI);
    }
    for (PropagatedCommand effect : effects) {
      if (effect.target().isForReplicas()) {
        select(effect.database());
        words(effect.args());
      }
    }
    if (together) {
      words(EXEC);
    }
    flush();
  }

  private void select(int index) {
    if (index != database) {
      database = index;
      words(SELECT, Bytes.of(Integer.toString(index)));
    }
  }

  /** Adds a request that changes nothing. */
  void add(Bytes... request) {
    words(request);
    flush();
  }

  private void words(Bytes... request) {
    encoder.array(request.length);
    for (Bytes word : request) {
      encoder.bulk(word);
    }
  }

  private void flush() {
    int length = encoder.size();
    pass(encoder.array(), encoder.offset(), length);
    encoder.sent(length);
  }

  /** Adds bytes as they are. */
  void pass(byte[] bytes, int from, int length) {
    history.grow(length);
    long unread = audience.send(bytes, from, length);
    if (backlog != null) {
      backlog.keep(unread);
      backlog.append(bytes, from, length);
    }
  }
}
