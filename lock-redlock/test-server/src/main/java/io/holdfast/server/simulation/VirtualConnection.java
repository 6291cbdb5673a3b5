package io.holdfast.server.simulation;

import io.holdfast.server.host.Conversation;
import io.holdfast.server.host.Peer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A connection between two virtual hosts: two ends, each with the data in transit to it. */
final class VirtualConnection {

  private static final byte[] FINISHED = {};

  /** One end, which is the peer of the conversation on its host. */
  static final class End implements Peer {
    private final VirtualHost host;
    private final String address;
    private final String localAddress;
    // Data that has reached the host, or would have reached it without a partition.
    private final Queue<byte[]> arrived = new ArrayDeque<>();
    private @Nullable VirtualConnection wire;
    private @Nullable Conversation conversation;
    private long lastArrivalNanos;
    private boolean flushing;
    private boolean closing;

    End(VirtualHost host, String address, String localAddress) {
      this.host = host;
      this.address = address;
      this.localAddress = localAddress;
    }

    void begin(Conversation opened) {
      conversation = opened;
      outputReady();
    }

    @Override
    public String address() {
      return address;
    }

    @Override
    public String localAddress() {
      return localAddress;
    }

    @Override
    public void outputReady() {
      if (!flushing) {
        flushing = true;
        host.after(Duration.ZERO, this::flush);
      }
    }

    @Override
    public void close() {
      closing = true;
      outputReady();
    }

    private void flush() {
      flushing = false;
      if (conversation == null || wire == null) {
        return;
      }
      host.endTurn();
      ByteBuffer output = conversation.output();
      while (output.hasRemaining()) {
        byte[] bytes = new byte[output.remaining()];
        output.get(bytes);
        wire.send(this, bytes);
        conversation.sent(bytes.length);
        output = conversation.output();
      }
      if (closing) {
        wire.send(this, FINISHED);
        end();
      }
    }

    private void end() {
      Conversation ended = conversation;
      conversation = null;
      if (ended != null) {
        ended.end();
      }
    }
  }

  private final VirtualNetwork network;
  private final End one;
  private final End other;

  VirtualConnection(VirtualNetwork network, End one, End other) {
    this.network = network;
    this.one = one;
    this.other = other;
    one.wire = this;
    other.wire = this;
  }

  boolean touches(VirtualHost host) {
    return one.host == host || other.host == host;
  }

  boolean connects(VirtualHost a, VirtualHost b) {
    return (one.host == a && other.host == b) || (one.host == b && other.host == a);
  }

  private void send(End from, byte[] bytes) {
    End to = from == one ? other : one;
    VirtualTime time = network.time();
    long arrivalNanos = Math.max(to.lastArrivalNanos, time.nanos() + network.anyDelay().toNanos());
    to.lastArrivalNanos = arrivalNanos;
    time.after(
        Duration.ofNanos(arrivalNanos - time.nanos()),
        () -> {
          to.arrived.add(bytes);
          deliver();
        });
  }

  /** Delivers the data that has arrived, unless there is a partition. */
  void deliver() {
    if (!network.isCut(one.host, other.host)) {
      deliver(one);
      deliver(other);
    }
  }

  @SuppressWarnings("ReferenceEquality") // The constant is a marker.
  private void deliver(End to) {
    for (byte[] bytes = to.arrived.poll(); bytes != null; bytes = to.arrived.poll()) {
      if (bytes == FINISHED) {
        sever(null);
      } else if (to.conversation != null) {
        to.conversation.receive(bytes, 0, bytes.length);
      }
    }
  }

  /**
   * Breaks the connection. Data in transit is lost, and both ends are notified immediately.
   *
   * @param dead the killed host, or null
   */
  void sever(@Nullable VirtualHost dead) {
    network.forget(this);
    for (End end : List.of(one, other)) {
      end.arrived.clear();
      if (end.host == dead) {
        end.conversation = null;
      }
      end.end();
    }
  }
}
