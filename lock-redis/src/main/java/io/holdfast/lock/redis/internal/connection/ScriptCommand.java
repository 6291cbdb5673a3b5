package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.internal.script.Words;
import io.lettuce.core.RedisException;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.protocol.CompleteableCommand;
import io.lettuce.core.protocol.ProtocolKeyword;
import io.lettuce.core.protocol.RedisCommand;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A request to run a script: the command that Lettuce sends, and the future of its reply.
 *
 * <p>One object is both, so that Lettuce neither sends nor resends a request that has timed out: it
 * skips commands that are done, except in a cluster (see {@link #encode}). The command also encodes
 * its own arguments. Lettuce's CommandArgs creates an object, a copy and a length string for each
 * key and value, which was a third of all memory that an acquisition allocated.
 *
 * @param <T> the type of the reply
 */
class ScriptCommand<T> extends PendingReplies.PendingReply<T>
    implements RedisCommand<String, String, T>, CompleteableCommand<T> {

  private static final int BEFORE_KEYS = 3;

  private final CommandConnection connection;
  private final ServerState target;
  private final RedisScript script;
  private final String[] keys;
  private final String[] values;
  private CommandOutput<String, String, T> output;
  private boolean sendsSource;

  // Lettuce writes a command again if a node has redirected it.
  private volatile boolean isWritten;
  private volatile boolean isRedirected;

  ScriptCommand(
      CommandConnection connection,
      CommandOutput<String, String, T> output,
      RedisScript script,
      String[] keys,
      String... values) {
    super(connection.replies());
    this.connection = connection;
    this.target = connection.serverOf(keys);
    this.output = output;
    this.script = script;
    this.keys = keys;
    this.values = values;
  }

  RedisScript script() {
    return script;
  }

  @Override
  String server() {
    return target.address();
  }

  /** Returns the server that had the keys when this command was created. */
  ServerState target() {
    return target;
  }

  /** Returns whether this command may be in flight on the connection to that server. */
  boolean mayHaveReached(ServerState server) {
    return isRedirected || (isWritten && (server == target || server == connection.serverOf(keys)));
  }

  /**
   * Makes this command send the source of the script, because the server does not know its digest.
   * Returns false if it has already sent the source.
   */
  boolean useSource() {
    if (sendsSource) {
      return false;
    }
    sendsSource = true;
    isWritten = false;
    output.setError((String) null);
    return true;
  }

  // ---- the request

  @Override
  public ProtocolKeyword getType() {
    return CommandType.EVALSHA;
  }

  /**
   * Returns the first key, by which a cluster client selects the node. Outside a cluster a script
   * may have no keys.
   */
  @Override
  public CommandArgs<String, String> getArgs() {
    CommandArgs<String, String> args = new CommandArgs<>(StringCodec.UTF8);
    return keys.length == 0 ? args : args.addKey(keys[0]);
  }

  /**
   * Writes the request, or a script without an effect if the request was given up. A late
   * acquisition could follow its own release, and block the lock for a lease time.
   *
   * <p>Lettuce's {@code ClusterCommand} wraps this command, and ignores that it is done. So it is
   * sent when its node is back or has been replaced, however late. Lettuce then expects one reply.
   */
  @Override
  public void encode(ByteBuf out) {
    if (isDone()) {
      begin(out, "EVAL", "return {}", 0, 0);
      return;
    }
    isRedirected = isRedirected || isWritten;
    isWritten = true;
    write(out, sendsSource ? "EVAL" : "EVALSHA", sendsSource ? script.text() : script.digest());
  }

  void write(ByteBuf out, String command, String source) {
    write(out, command, source, keys, values);
  }

  /** Writes a command in the Redis protocol (RESP). */
  static void write(ByteBuf out, String command, String script, String[] keys, String... values) {
    begin(out, command, script, keys.length, values.length);
    for (String key : keys) {
      RespWriter.write(out, key);
    }
    for (String value : values) {
      RespWriter.write(out, value);
    }
  }

  private static void begin(ByteBuf out, String command, String script, int keys, int values) {
    RespWriter.header(out, '*', BEFORE_KEYS + keys + values);
    RespWriter.write(out, command);
    RespWriter.write(out, script);
    RespWriter.write(out, keys);
  }

  /** Returns the command of {@code ScriptExecutor.runForAll}. */
  static ScriptCommand<List<Long>> forAll(
      CommandConnection connection, RedisScript script, Words keys, Words lines, String last) {
    return new ScriptCommand<>(
        connection, new IntegersOutput(), script, new String[] {keys.get(0)}) {
      @Override
      void write(ByteBuf out, String command, String source) {
        begin(out, command, source, keys.size(), 2);
        RespWriter.writeEach(out, keys);
        RespWriter.writeLines(out, lines);
        RespWriter.write(out, last);
      }
    };
  }

  // ---- the reply

  @Override
  public CommandOutput<String, String, T> getOutput() {
    return output;
  }

  @Override
  public void setOutput(CommandOutput<String, String, T> output) {
    this.output = output;
  }

  /** Called by Lettuce when it has read the reply, even if the request has timed out. */
  @Override
  public void complete() {
    connection.onReply(this);
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return super.completeExceptionally(isDone() ? failure : connection.onFailure(target, failure));
  }

  @Override
  public void cancel() {
    completeExceptionally(new RedisException("the connection was closed"));
  }

  @Override
  public void onComplete(Consumer<? super T> action) {
    onComplete((reply, failure) -> action.accept(reply));
  }

  @Override
  public void onComplete(BiConsumer<? super T, Throwable> action) {
    CompletionStage<T> told = this;
    told.whenComplete(action);
  }
}
