package io.holdfast.lock.redis.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.server.embedded.VirtualRedis;
import io.holdfast.server.host.Conversation;
import io.holdfast.server.host.Dialer;
import io.holdfast.server.host.Peer;
import io.holdfast.server.protocol.ProtocolException;
import io.holdfast.server.protocol.Reply;
import io.holdfast.server.protocol.ReplyDecoder;
import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.simulation.VirtualNetwork;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The whole embedded server without sockets, and one subscriber. Commands run in the calling
 * thread, and the clock moves only when the test moves it. Not thread-safe.
 */
public final class ManualClockServer {

  /** A message that was published. */
  public record Message(String channel, String text) {}

  private final VirtualNetwork network = new VirtualNetwork(1);
  private final VirtualHost host = network.host("redis");
  private final VirtualRedis server = VirtualRedis.start(network, host);
  private final Connection subscriber;

  public ManualClockServer() {
    network.delay(Duration.ZERO, Duration.ZERO);
    subscriber = connect("subscriber");
  }

  private Connection connect(String from) {
    Connection connection = new Connection();
    network.host(from).dial(host.address(), VirtualRedis.PORT, connection);
    network.advance(Duration.ZERO);
    return connection;
  }

  public long clockMicros() {
    return host.wallMicros();
  }

  /** Sets the clock forward, or back if the number is negative. */
  public void moveClock(long millis) {
    host.jump(Duration.ofMillis(millis));
  }

  /**
   * Runs a command, and returns the strings and numbers of its reply.
   *
   * @throws BackendException if the reply is an error
   */
  public List<String> command(String... words) {
    return decode(server.execute(words)).stream().flatMap(ManualClockServer::values).toList();
  }

  /** Runs a script, as {@link #command} runs a command. */
  public List<String> run(RedisScript script, String[] keys, String... args) {
    List<String> words = new ArrayList<>(List.of("EVAL", script.text(), "" + keys.length));
    Collections.addAll(words, keys);
    Collections.addAll(words, args);
    return command(words.toArray(String[]::new));
  }

  /** Runs a command whose reply is one number. */
  public long number(String... words) {
    return Long.parseLong(command(words).get(0));
  }

  /** Makes the server refuse commands that could need more memory. */
  public void fillMemory() {
    command("CONFIG", "SET", "maxmemory", "1");
  }

  /** Removes the permission for a command. */
  public void forbid(String commandName) {
    command("ACL", "SETUSER", "default", "-" + commandName);
  }

  public void subscribe(String channel) {
    subscriber.send("SUBSCRIBE " + channel);
  }

  public void unsubscribe(String channel) {
    subscriber.send("UNSUBSCRIBE " + channel);
  }

  /** Adds a key to the server's tracking table, where it stays until it is written. */
  public void track(String key) {
    Connection tracker = connect("tracker");
    tracker.send("CLIENT TRACKING ON");
    tracker.send("EXISTS " + key);
  }

  /** Returns the messages that the subscriber has received since the last call. */
  public List<Message> takeMessages() {
    return decode(subscriber.takeInput()).stream()
        .map(reply -> values(reply).toList())
        .filter(words -> words.get(0).equals("message"))
        .map(words -> new Message(words.get(1), words.get(2)))
        .toList();
  }

  private static List<Reply> decode(String input) {
    ReplyDecoder decoder = new ReplyDecoder();
    decoder.feed(input.getBytes(ISO_8859_1), 0, input.length());
    List<Reply> replies = new ArrayList<>();
    try {
      for (Reply reply = decoder.next(); reply != null; reply = decoder.next()) {
        replies.add(reply);
      }
    } catch (ProtocolException e) {
      throw new IllegalStateException("The server sent invalid RESP", e);
    }
    return replies;
  }

  private static Stream<String> values(Reply reply) {
    return switch (reply) {
      case Reply.Failure failure -> throw BackendException.transientFailure(failure.text(), null);
      case Reply.Aggregate all -> all.elements().stream().flatMap(ManualClockServer::values);
      case Reply.Int integer -> Stream.of(Long.toString(integer.number()));
      case Reply.Bulk bulk -> Stream.of(bulk.text().toString());
      default -> reply instanceof Reply.Status status ? Stream.of(status.text()) : Stream.empty();
    };
  }

  private final class Connection implements Dialer, Conversation {

    private final StringBuilder input = new StringBuilder();
    private ByteBuffer output = ByteBuffer.allocate(0);
    private Peer peer;

    void send(String inlineCommand) {
      output = ISO_8859_1.encode(inlineCommand + "\r\n");
      peer.outputReady();
      network.advance(Duration.ZERO);
    }

    String takeInput() {
      network.advance(Duration.ZERO);
      String received = input.toString();
      input.setLength(0);
      return received;
    }

    @Override
    public Conversation connected(Peer connected) {
      peer = connected;
      return this;
    }

    @Override
    public void failed(String reason) {
      throw new IllegalStateException(reason);
    }

    @Override
    public void receive(byte[] source, int offset, int length) {
      input.append(new String(source, offset, length, ISO_8859_1));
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
      throw new IllegalStateException("The server has closed the connection");
    }
  }
}
