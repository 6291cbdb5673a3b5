package io.holdfast.examples.safetylab;

import io.holdfast.lock.BackendException;
import io.holdfast.server.embedded.VirtualRedis;
import io.holdfast.server.host.Conversation;
import io.holdfast.server.host.Dialer;
import io.holdfast.server.host.Peer;
import io.holdfast.server.protocol.ProtocolException;
import io.holdfast.server.protocol.Reply;
import io.holdfast.server.protocol.ReplyDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One connection of a worker's process to a virtual server. */
final class Connection implements Dialer, Conversation {

  private final SimulatedProcess process;
  private final Runnable onOpen;
  private final Consumer<Reply> onPush;
  private final Runnable onClose;
  private final ReplyDecoder decoder = new ReplyDecoder();
  private final Queue<CompletableFuture<Reply>> pending = new ArrayDeque<>();
  private ByteBuffer output = ByteBuffer.allocate(0);
  private @Nullable Peer server;

  /**
   * Creates a connection, which is opened by {@link #dial}.
   *
   * @param onOpen runs when the connection is open
   * @param onPush receives messages that are not replies to a request
   * @param onClose runs when the connection was closed or refused
   */
  Connection(SimulatedProcess process, Runnable onOpen, Consumer<Reply> onPush, Runnable onClose) {
    this.process = process;
    this.onOpen = onOpen;
    this.onPush = onPush;
    this.onClose = onClose;
  }

  void dial(String address) {
    process.host().dial(address, VirtualRedis.PORT, this);
  }

  boolean isOpen() {
    return server != null;
  }

  /** Sends a request. The reply fails if the connection closes first. */
  CompletableFuture<Reply> request(String... words) {
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    if (isOpen()) {
      pending.add(reply);
      send(words);
    } else {
      reply.completeExceptionally(noConnection());
    }
    return reply;
  }

  /** Sends a command whose replies are push messages. */
  void send(String... words) {
    StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      int length = word.getBytes(StandardCharsets.UTF_8).length;
      request.append('$').append(length).append("\r\n").append(word).append("\r\n");
    }
    byte[] bytes = request.toString().getBytes(StandardCharsets.UTF_8);
    output = ByteBuffer.allocate(output.remaining() + bytes.length).put(output).put(bytes).flip();
    if (server != null) {
      server.outputReady();
    }
  }

  private static BackendException noConnection() {
    return BackendException.transientFailure("no connection", null);
  }

  @Override
  public Conversation connected(Peer peer) {
    server = peer;
    process.receive(onOpen);
    return this;
  }

  @Override
  public void failed(String reason) {
    process.receive(onClose);
  }

  @Override
  public void receive(byte[] source, int offset, int length) {
    byte[] bytes = Arrays.copyOfRange(source, offset, offset + length);
    process.receive(() -> onReply(bytes));
  }

  private void onReply(byte[] bytes) {
    decoder.feed(bytes, 0, bytes.length);
    try {
      for (Reply reply = decoder.next(); reply != null; reply = decoder.next()) {
        CompletableFuture<Reply> waiting = pending.poll();
        if (waiting == null) {
          onPush.accept(reply);
        } else {
          waiting.complete(reply);
        }
      }
    } catch (ProtocolException e) {
      throw new IllegalStateException("The server does not speak RESP", e);
    }
  }

  @Override
  public ByteBuffer output() {
    return output;
  }

  @Override
  public void sent(int bytes) {
    // The reader has already advanced the buffer's position.
  }

  @Override
  public void end() {
    server = null;
    process.receive(() -> {
      pending.forEach(reply -> reply.completeExceptionally(noConnection()));
      pending.clear();
      onClose.run();
    });
  }
}
