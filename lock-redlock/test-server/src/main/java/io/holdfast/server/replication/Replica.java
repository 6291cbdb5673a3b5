package io.holdfast.server.replication;

import io.holdfast.server.engine.FsyncedOffset;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.host.RedisLog;
import io.holdfast.server.protocol.RespWriter;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A replica of this server. Until it has received the dataset, the growing replication stream is
 * kept for it.
 */
final class Replica {

  /** The state, with its name in INFO. */
  enum State {
    /** It has only sent information about itself. */
    INTRODUCED(""),
    WAIT_BGSAVE_START("wait_bgsave"),
    /**
     * It knows the offset from which it will receive the stream; the RDB file before that is being
     * written.
     */
    WAIT_BGSAVE_END("wait_bgsave"),
    /** It receives the RDB file while it is being written. */
    STREAMED("wait_bgsave"),
    /** It receives a complete RDB file. */
    SEND_BULK("send_bulk"),
    ONLINE("online");

    private final String redisName;

    State(String word) {
      this.redisName = word;
    }

    String redisName() {
      return redisName;
    }
  }

  private static final byte[] NEW_LINE = {'\n'};

  private final Session session;
  private final LongSupplier clock;
  private final RespWriter heldBack = new RespWriter();
  private State state = State.INTRODUCED;
  private int port;
  private @Nullable String announcedIp;
  private boolean setCapaEof;
  private boolean setCapaPsync2;
  private boolean wantsOnlyDump;
  private Set<Dataset.Part> parts = EnumSet.allOf(Dataset.Part.class);
  private boolean asksForPlainSync;
  private String promisedStream = ReplicationHistory.NO_ID;
  private long promisedOffset;
  private boolean silentUntilHeard;
  private long acknowledged;
  private long durable = FsyncedOffset.NOWHERE;
  private long heardMillis;

  /**
   * Creates a replica that has not sent anything.
   *
   * @param clock the time in milliseconds
   */
  Replica(Session session, LongSupplier clock) {
    this.session = session;
    this.clock = clock;
    this.heardMillis = clock.getAsLong();
  }

  Session session() {
    return session;
  }

  State state() {
    return state;
  }

  boolean isOnline() {
    return state == State.ONLINE;
  }

  // ---- information from REPLCONF

  int port() {
    return port;
  }

  void port(int listening) {
    port = listening;
  }

  void announcedIp(String ip) {
    announcedIp = ip;
  }

  /** Returns its address for clients, if it is known. */
  String ip() {
    if (announcedIp != null && !announcedIp.isEmpty()) {
      return announcedIp;
    }
    String address = session.peer().address();
    String host = address.substring(0, address.lastIndexOf(':'));
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  /** Returns its address and port as in the log of Redis. */
  String address() {
    return ip() + ":" + port;
  }

  /** It supports RDB files that end with an EOF mark. */
  void setCapaEof() {
    setCapaEof = true;
  }

  boolean isTakingMarkedDump() {
    return setCapaEof;
  }

  /** It supports changes of the replication ID. */
  void setCapaPsync2() {
    setCapaPsync2 = true;
  }

  void wantsOnlyDump(boolean only) {
    wantsOnlyDump = only;
  }

  /** It requests only these parts of the data. */
  void wantsOnly(Set<Dataset.Part> wanted) {
    parts = wanted;
  }

  /** Returns the parts of the data that it receives. */
  Set<Dataset.Part> parts() {
    return parts;
  }

  boolean wantsAll() {
    return parts.size() == Dataset.Part.values().length;
  }

  /** It uses SYNC, and does not support offsets. */
  void asksForPlainSync() {
    asksForPlainSync = true;
  }

  // ---- synchronization

  void waits() {
    session.role(Session.Role.REPLICA);
    state = State.WAIT_BGSAVE_START;
    heardMillis = clock.getAsLong();
  }

  /** Shows a waiting replica that the link is alive. */
  void sendKeepAlive() {
    raw(NEW_LINE);
    session.outputReady();
  }

  /** Continues the stream after it was disconnected. */
  void resumes(String streamId, byte[] missed) {
    session.role(Session.Role.REPLICA);
    session.out().status(setCapaPsync2 ? "CONTINUE " + streamId : "CONTINUE");
    raw(missed);
    online();
  }

  /** Returns whether it can use an RDB file that is written for the other replica. */
  boolean canShareRdbWith(Replica other) {
    return parts.equals(other.parts)
        && (setCapaEof || !other.setCapaEof)
        && (setCapaPsync2 || !other.setCapaPsync2);
  }

  /** Called when there is no RDB file for it. */
  void rejected() {
    session.out().error("ERR BGSAVE failed, replication can't continue");
    session.closeAfterReply();
  }

  /**
   * It will receive the RDB file for which the other replica waits, and the same part of the
   * stream.
   */
  void promisedAs(Replica other) {
    promised(other.promisedStream, other.promisedOffset);
    send(other.heldBack.array(), other.heldBack.offset(), other.heldBack.size());
  }

  /** It will receive an RDB file, and then the stream from this offset on. */
  void promised(String streamId, long offset) {
    state = State.WAIT_BGSAVE_END;
    promisedStream = streamId;
    promisedOffset = offset;
    if (!asksForPlainSync) {
      session.out().status("FULLRESYNC " + streamId + " " + offset);
    }
    session.outputReady();
  }

  /** Sends it the promised RDB file, and then the stream. */
  void receives(Iterator<byte[]> dump) {
    if (dump.hasNext()) {
      takes(dump.next(), () -> receives(dump));
      state = State.SEND_BULK;
    } else {
      hasDump();
    }
  }

  /**
   * Sends a chunk of the RDB while it is being written; the task runs when the chunk has been sent.
   */
  void takes(byte[] piece, Runnable whenTaken) {
    state = State.STREAMED;
    heardMillis = clock.getAsLong();
    raw(piece);
    session
        .replication()
        .onOutputDrained(() -> {
          session.replication().onOutputDrained(null);
          whenTaken.run();
        });
    session.outputReady();
  }

  /** Called when it has been sent the whole RDB file, so that the stream follows. */
  void hasDump() {
    if (state == State.STREAMED) {
      // Nothing may follow the RDB file until the replica has found its end.
      silentUntilHeard = true;
      RedisLog.NOTICE.log(
          "Streamed RDB transfer with replica %s succeeded (socket). Waiting for REPLCONF ACK from"
                  .formatted(address())
              + " slave to enable streaming");
    }
    if (wantsOnlyDump) {
      session.closeAfterReply();
    } else {
      RedisLog.NOTICE.log("Synchronization with replica " + address() + " succeeded");
      online();
    }
    session.outputReady();
  }

  private void online() {
    state = State.ONLINE;
    heardMillis = clock.getAsLong();
    release();
  }

  private void release() {
    if (!silentUntilHeard) {
      session.out().raw(heldBack.array(), heldBack.offset(), heldBack.size());
      heldBack.sent(heldBack.size());
      session.replication().pendingBytes(0);
      session.outputReady();
    }
  }

  private void raw(byte[] bytes) {
    session.out().raw(bytes, 0, bytes.length);
  }

  /** Sends it new data of the stream. */
  void send(byte[] bytes, int from, int length) {
    if (state == State.ONLINE && !silentUntilHeard) {
      session.out().raw(bytes, from, length);
    } else if (state.compareTo(State.WAIT_BGSAVE_END) >= 0) {
      heldBack.raw(bytes, from, length);
      session.replication().pendingBytes(heldBack.size());
    }
    session.outputReady();
  }

  /** Returns how many bytes of the stream it has not been sent yet. */
  long unread() {
    return state == State.ONLINE && !silentUntilHeard ? session.out().size() : heldBack.size();
  }

  // ---- acknowledgements

  /** Called when it has sent anything; while it loads the RDB file, these are only empty lines. */
  void heard() {
    heardMillis = clock.getAsLong();
  }

  /** Records the offset that it has acknowledged. */
  void acknowledges(long offset) {
    acknowledged = Math.max(acknowledged, offset);
    if (silentUntilHeard && isOnline()) {
      silentUntilHeard = false;
      release();
    }
  }

  /** Records the offset up to which the stream is on its disk. */
  void acknowledgesDurable(long offset) {
    durable = Math.max(durable, offset);
  }

  /** Returns the offset up to which the stream is on its disk, as far as is known. */
  long durable() {
    return durable;
  }

  /** Returns the offset that it has acknowledged. */
  long acknowledged() {
    return acknowledged;
  }

  /**
   * Returns whether it must soon show that it is alive, by an acknowledgement or by receiving the
   * RDB file for which others may wait. A replica that uses SYNC never sends anything.
   */
  boolean isDue() {
    return isOnline() ? !asksForPlainSync : state == State.STREAMED && session.out().size() > 0;
  }

  /**
   * Returns for how long it has neither sent anything nor received a part of the RDB file, in
   * milliseconds.
   */
  long lagMillis() {
    return clock.getAsLong() - heardMillis;
  }
}
