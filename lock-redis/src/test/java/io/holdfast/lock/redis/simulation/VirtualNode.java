package io.holdfast.lock.redis.simulation;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.ServerFacts;
import io.holdfast.server.embedded.VirtualRedis;
import io.holdfast.server.host.Conversation;
import io.holdfast.server.host.Dialer;
import io.holdfast.server.host.Peer;
import io.holdfast.server.protocol.ProtocolException;
import io.holdfast.server.protocol.Reply;
import io.holdfast.server.protocol.ReplyDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A client's two connections to one virtual server. They stay open when the server changes its
 * role.
 */
final class VirtualNode implements RedisNode {

  private final VirtualMachine machine;
  private final String address;
  private final UnaryOperator<String> scripts;
  private final List<Wire> wires = new ArrayList<>();
  private final Wire commands;
  private boolean hasTracking;
  private Consumer<String[]> onScript = words -> {};

  /**
   * Connects.
   *
   * @param scripts can change the text of each script to plant a bug
   */
  VirtualNode(VirtualMachine machine, String address, UnaryOperator<String> scripts) {
    this.machine = machine;
    this.address = address;
    this.scripts = scripts;
    this.commands = new Wire(reply -> {});
  }

  /** Connects a node that also reports changes of the keys that it tracks. */
  static VirtualNode withTracking(VirtualMachine machine, String address) {
    VirtualNode node = new VirtualNode(machine, address, text -> text);
    node.hasTracking = true;
    return node;
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public CompletionStage<List<Long>> run(RedisScript script, String[] keys, String... args) {
    String[] words =
        Stream.of(
                Stream.of("EVAL", scripts.apply(script.text()), Integer.toString(keys.length)),
                Stream.of(keys),
                Stream.of(args))
            .flatMap(part -> part)
            .toArray(String[]::new);
    onScript.accept(words);
    return commands.request(words).thenApply(VirtualNode::numbers);
  }

  /** Passes each command that runs a script to the listener. */
  void onScript(Consumer<String[]> listener) {
    onScript = listener;
  }

  private static List<Long> numbers(Reply reply) {
    if (reply instanceof Reply.Failure failure) {
      throw BackendException.transientFailure(failure.text(), null);
    }
    if (reply instanceof Reply.Int number) {
      return List.of(number.number());
    }
    return ((Reply.Aggregate) reply)
        .elements().stream().map(number -> ((Reply.Int) number).number()).toList();
  }

  @Override
  public CompletionStage<Long> awaitReplicas(int replicas, Duration timeout) {
    return commands
        .request("WAIT", Integer.toString(replicas), Long.toString(timeout.toMillis()))
        .thenApply(reply -> numbers(reply).get(0));
  }

  /** Replies arrive on the thread of the test, so a blocking call must not wait for them. */
  @Override
  public boolean isIoThread() {
    return true;
  }

  /** Returns whether the server is a master now. */
  CompletionStage<Boolean> isMaster() {
    return commands
        .request("ROLE")
        .thenApply(reply ->
            ((Reply.Aggregate) reply).elements().get(0) instanceof Reply.Bulk role
                && role.text().toString().equals("master"));
  }

  @Override
  public CompletionStage<ServerFacts> facts(boolean persistence) {
    return CompletableFuture.completedStage(
        new ServerFacts(address, Duration.ofDays(1), null, false, false));
  }

  @Override
  public long session() {
    return 1;
  }

  @Override
  public String connectionFailure() {
    return "";
  }

  @Override
  public void onConnected(Runnable task) {
    task.run();
  }

  @Override
  public void listen(String channel, Consumer<String> onMessage, Runnable onSubscribed) {
    Wire messages =
        new Wire(reply -> {
          if (((Reply.Aggregate) reply).elements().get(2) instanceof Reply.Bulk message) {
            onMessage.accept(message.text().toString());
          } else {
            onSubscribed.run();
          }
        });
    messages.send("SUBSCRIBE", channel);
  }

  /** In RESP2, the server sends the changes to another connection. */
  @Override
  public boolean watch(Consumer<String> onChanged) {
    if (hasTracking) {
      Wire changes =
          new Wire(reply -> {
            if (((Reply.Aggregate) reply).elements().get(2) instanceof Reply.Aggregate keys) {
              keys.elements()
                  .forEach(key -> onChanged.accept(((Reply.Bulk) key).text().toString()));
            }
          });
      changes
          .request("CLIENT", "ID")
          .thenApply(id -> numbers(id).get(0).toString())
          .thenAccept(id ->
              commands.request("CLIENT", "TRACKING", "ON", "REDIRECT", id, "OPTIN", "NOLOOP"));
      changes.send("SUBSCRIBE", "__redis__:invalidate");
    }
    return hasTracking;
  }

  @Override
  public CompletionStage<Long> track(String... keys) {
    if (!hasTracking) {
      return RedisNode.super.track(keys);
    }
    commands.request("CLIENT", "CACHING", "YES");
    return commands
        .request(Stream.concat(Stream.of("EXISTS"), Stream.of(keys)).toArray(String[]::new))
        .thenApply(existing -> numbers(existing).get(0));
  }

  @Override
  public void close() {
    wires.forEach(Wire::close);
  }

  /** One connection. */
  private final class Wire implements Dialer, Conversation {

    private final Consumer<Reply> onPush;
    private final ReplyDecoder decoder = new ReplyDecoder();
    private final Queue<CompletableFuture<Reply>> pending = new ArrayDeque<>();
    private ByteBuffer output = ByteBuffer.allocate(0);
    private Peer server;

    Wire(Consumer<Reply> onPush) {
      this.onPush = onPush;
      wires.add(this);
      machine.host().dial(address, VirtualRedis.PORT, this);
    }

    void close() {
      if (server != null) {
        server.close();
      }
    }

    CompletionStage<Reply> request(String... words) {
      CompletableFuture<Reply> reply = new CompletableFuture<>();
      pending.add(reply);
      send(words);
      return reply;
    }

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

    @Override
    public Conversation connected(Peer peer) {
      server = peer;
      return this;
    }

    @Override
    public void failed(String reason) {
      throw new IllegalStateException(reason);
    }

    @Override
    public void receive(byte[] source, int offset, int length) {
      decoder.feed(source, offset, length);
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
        throw new IllegalStateException("The server sent invalid RESP", e);
      }
    }

    @Override
    public ByteBuffer output() {
      return output;
    }

    @Override
    public void sent(int bytes) {
      // The network has already advanced the position of the buffer.
    }

    @Override
    public void end() {
      server = null;
    }
  }
}
