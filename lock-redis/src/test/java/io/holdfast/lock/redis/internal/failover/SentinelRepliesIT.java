package io.holdfast.lock.redis.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.internal.PropertyPrefix;
import io.holdfast.lock.redis.internal.connection.FlatOutput;
import io.holdfast.lock.redis.internal.failover.SentinelRoute.MasterAddress;
import io.lettuce.core.ConnectionFuture;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replies that a real Sentinel gives only for a moment. The test supplies them. */
@DisplayName("Replies of a Sentinel")
@Tag("ci")
class SentinelRepliesIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int CONFIGURED_PORT = 1;
  private static final RedisURI URI =
      RedisURI.Builder.sentinel("127.0.0.1", CONFIGURED_PORT, "main").build();
  private static final String OLD_STATE = "ip old port 6379 runid a config-epoch 5";
  private static final String NEW_STATE = "ip new port 6379 runid b config-epoch 6";

  private final ScriptedClient client = new ScriptedClient();
  private final SentinelGroup group = new SentinelGroup(client, URI, PropertyPrefix.DEFAULT);

  /** Opens no socket. All its connections have the same replies. */
  private static final class ScriptedClient extends RedisClient {
    private final Map<String, Queue<String>> replies = new ConcurrentHashMap<>();
    volatile boolean isConfiguredOneDown;

    /** Sets the replies to a subcommand of SENTINEL. The last one is repeated. */
    void reply(String question, String... inTurn) {
      replies.put(question, new ConcurrentLinkedQueue<>(List.of(inTurn)));
    }

    @Override
    public <K, V> ConnectionFuture<StatefulRedisConnection<K, V>> connectAsync(
        RedisCodec<K, V> codec, RedisURI uri) {
      return isConfiguredOneDown && uri.getPort() == CONFIGURED_PORT
          ? refused()
          : ConnectionFuture.completed(null, proxy(StatefulRedisConnection.class));
    }

    @Override
    public <K, V> ConnectionFuture<StatefulRedisPubSubConnection<K, V>> connectPubSubAsync(
        RedisCodec<K, V> codec, RedisURI uri) {
      return refused();
    }

    private static <T> ConnectionFuture<T> refused() {
      return ConnectionFuture.from(
          null, CompletableFuture.failedFuture(new RedisConnectionException("refused")));
    }

    @SuppressWarnings({
      "unchecked",
      "TypeParameterUnusedInFormals"
    }) // A proxy has no type parameters.
    private <T> T proxy(Class<?> type) {
      InvocationHandler handler =
          (proxy, method, arguments) ->
              switch (method.getName()) {
                case "async" -> proxy(RedisAsyncCommands.class);
                case "dispatch" -> answer((CommandArgs<?, ?>) arguments[2]);
                case "closeAsync" -> CompletableFuture.completedFuture(null);
                default -> throw new UnsupportedOperationException(method.getName());
              };
      return (T) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    }

    private AsyncCommand<String, String, List<String>> answer(CommandArgs<?, ?> question) {
      Queue<String> inTurn = replies.get(question.toCommandString().split(" ", 2)[0]);
      String reply = inTurn.size() > 1 ? inTurn.remove() : inTurn.element();
      var command = new AsyncCommand<>(new Command<>(CommandType.SENTINEL, new FlatOutput()));
      command.complete(List.of(reply.split(" ", -1)));
      return command;
    }
  }

  @BeforeEach
  void describeTheDeployment() {
    client.reply("sentinels", "ip 127.0.0.1 port 2 runid peer flags sentinel");
    client.reply("master", OLD_STATE);
    client.reply("get-master-addr-by-name", "old 6379");
  }

  @AfterEach
  void close() {
    group.close();
    client.shutdown();
  }

  private void assertMaster(MasterAddress expected) {
    assertThat(group.query().get(0)).succeedsWithin(TIMEOUT).isEqualTo(expected);
  }

  /** With the new epoch, the old address would outrank each correct reply. */
  @Test
  void failover_betweenTheAddressAndTheEpoch_repeatsTheQuestions() {
    client.reply("master", OLD_STATE, NEW_STATE);
    client.reply("get-master-addr-by-name", "old 6379", "new 6379");

    assertMaster(new MasterAddress("new", 6379, 6, "b"));
  }

  /** With that run ID, the new address would count as a spelling of the old master. */
  @Test
  void promotedReplica_duringAFailover_doesNotGetTheRunIdOfTheOldMaster() {
    client.reply("get-master-addr-by-name", "new 6379");

    assertMaster(new MasterAddress("new", 6379, 5, ""));
  }

  @Test
  void anotherSentinel_atTheAddressOfAPeer_isNotBelieved() {
    assertMaster(new MasterAddress("old", 6379, 5, "a"));
    client.isConfiguredOneDown = true;
    assertThat(group.query().get(0)).failsWithin(TIMEOUT);

    client.reply("myid", "stranger");

    assertThat(group.query().get(1))
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withMessageContaining("is another Sentinel now");
  }
}
