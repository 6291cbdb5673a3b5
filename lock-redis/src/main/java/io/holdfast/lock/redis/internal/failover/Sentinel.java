package io.holdfast.lock.redis.internal.failover;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.redis.internal.address.HostName;
import io.holdfast.lock.redis.internal.address.PinningClient;
import io.holdfast.lock.redis.internal.connection.Closing;
import io.holdfast.lock.redis.internal.connection.FailureListener.Reason;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.connection.FetchedCredentials;
import io.holdfast.lock.redis.internal.connection.FlatOutput;
import io.holdfast.lock.redis.internal.connection.KeepAlive;
import io.holdfast.lock.redis.internal.connection.NettyTimeSource;
import io.holdfast.lock.redis.internal.connection.Timeouts;
import io.holdfast.lock.redis.internal.failover.SentinelRoute.MasterAddress;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries one Sentinel for the master and the other Sentinels, and subscribes to its events. */
final class Sentinel implements Reconnector.Owner<Sentinel.Events> {

  private static final Logger LOG = LoggerFactory.getLogger(Sentinel.class);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

  /** A late reply still counts. It causes no delay, because all Sentinels are asked in parallel. */
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration ATTEMPT_INTERVAL = Duration.ofSeconds(10);

  /**
   * The channels of the events that can announce a new master. Not all channels, because behind a
   * proxy the port of a Sentinel may also carry the messages of applications.
   */
  private static final String EVENTS = "+*";

  private static final Pattern NO_SENTINEL = Pattern.compile("(?i)unknown command .sentinel");

  /**
   * What all Sentinels of a group have in common.
   *
   * @param propertyPrefix the prefix of the Spring Boot properties that messages name
   */
  record Settings(String masterName, String propertyPrefix) {}

  /** Another Sentinel of the same master. */
  record Peer(String host, int port, String id) {}

  /**
   * The reply to a query.
   *
   * @param peers those that are up; empty if the user has no permission to read them
   */
  record Reply(MasterAddress master, Set<Peer> peers) {}

  private final RedisClient client;
  private final RedisURI uri;
  private final @Nullable String expectedId;
  private final String masterName;
  private final String propertyPrefix;
  private final Runnable onEvent;
  private final NettyTimeSource time;
  private final AtomicBoolean refused = new AtomicBoolean();
  private final AtomicBoolean refusedState = new AtomicBoolean();
  private final Reconnector<Events> events;

  /** One for each query; completes when its connection is closed. */
  private final Set<CompletionStage<?>> queries = ConcurrentHashMap.newKeySet();

  /** The ID of the Sentinel to which the host name has last led. */
  private volatile @Nullable String lastId;

  /** The address of the host name that has the subscription, until the next attempt. */
  private final AtomicReference<@Nullable InetSocketAddress> subscribedAt = new AtomicReference<>();

  /**
   * Creates an object that has not connected yet.
   *
   * @param expectedId the ID that another Sentinel has reported; null if the address is configured
   * @param onEvent runs at each event about the master, when the subscription is lost, and after
   *     each reconnect because events may have been missed; must not block
   */
  Sentinel(
      RedisClient client,
      RedisURI uri,
      @Nullable String expectedId,
      Settings settings,
      Runnable onEvent) {
    this.client = client;
    this.uri = uri;
    this.expectedId = expectedId;
    this.masterName = settings.masterName();
    this.propertyPrefix = settings.propertyPrefix();
    this.onEvent = onEvent;
    this.time = new NettyTimeSource(client.getResources().timer());
    this.events = new Reconnector<>(this, time, MAX_BACKOFF, ATTEMPT_INTERVAL);
  }

  /** Subscribes to its events in the background. */
  void start() {
    events.start();
  }

  /**
   * Queries it over a new connection that is closed after the reply.
   *
   * @param isFirst whether no Sentinel has answered yet. The first lookup and the first credentials
   *     may take as long as the URI allows
   */
  CompletionStage<Reply> query(boolean isFirst) {
    // In a stage, because the application's mapping of addresses may throw an exception.
    CompletionStage<Reply> reply =
        CompletableFuture.completedStage(uri)
            .thenApply(any -> HostName.of(client, uri))
            .thenCompose(name -> name.isEmpty() ? queryAt(null, expectedId) : query(name.get()))
            .exceptionallyCompose(failure -> CompletableFuture.failedStage(explained(failure)));
    Duration timeout =
        isFirst ? Collections.max(List.of(REPLY_TIMEOUT, uri.getTimeout())) : REPLY_TIMEOUT;
    return Timeouts.copy(
        reply, time, timeout, late -> late.completeExceptionally(new TimeoutException()));
  }

  /**
   * Adds advice if the server is no Sentinel, or rejects the login. The URI's password is that of
   * the master.
   */
  private Throwable explained(Throwable failure) {
    if (Failures.root(failure) instanceof RedisCommandExecutionException refusal) {
      String code = String.valueOf(refusal.getMessage()).split(" ", 2)[0];
      if (code.equals("NOAUTH") || code.equals("WRONGPASS")) {
        return BackendException.permanentFailure(
            ("The Sentinel at %1$s:%2$s said %3$s: Sentinels have their own user name and password."
                    + " Set them with sentinelCredentials(...); in Spring Boot with"
                    + " %4$s.redis.sentinel.username and"
                    + " %4$s.redis.sentinel.password, or"
                    + " spring.data.redis.sentinel.* if locks have no URI;"
                    + " for the command with --sentinel-user and HOLDFAST_SENTINEL_PASSWORD")
                .formatted(uri.getHost(), uri.getPort(), code, propertyPrefix),
            refusal);
      }
      if (NO_SENTINEL.matcher(String.valueOf(refusal.getMessage())).find()) {
        return BackendException.permanentFailure(
            "%s:%s is not a Sentinel; name the Sentinels, whose usual port is 26379, or connect to this server as one Redis"
                .formatted(uri.getHost(), uri.getPort()),
            refusal);
      }
    }
    return failure;
  }

  /** Without DNS, believes only the Sentinel to which the name has led before. */
  private CompletionStage<Reply> query(HostName name) {
    String id = lastId;
    return id == null
        ? name.connect(address -> queryAt(address, expectedId))
        : name.connect(address -> queryAt(address, expectedId), address -> queryAt(address, id));
  }

  /**
   * Queries one address.
   *
   * @param address an address of the host name; null to let Lettuce choose
   * @param requiredId null to believe any Sentinel
   */
  private CompletionStage<Reply> queryAt(
      @Nullable InetSocketAddress address, @Nullable String requiredId) {
    CompletionStage<StatefulRedisConnection<String, String>> connecting =
        PinningClient.pinned(address, () -> FetchedCredentials.connect(client, uri));
    CompletableFuture<Reply> reply =
        connecting
            .toCompletableFuture()
            .thenCompose(connection -> query(connection.async(), address, requiredId));
    CompletionStage<?> closed =
        reply.handle((answer, failure) -> connecting).thenCompose(Closing::whenOpened);
    queries.add(closed);
    closed.thenRun(() -> queries.remove(closed));
    return reply;
  }

  private CompletionStage<Reply> query(
      RedisAsyncCommands<String, String> sentinel,
      @Nullable InetSocketAddress address,
      @Nullable String requiredId) {
    // Before the master, so that a lost connection fails the query and is not taken for a refusal.
    CompletionStage<Set<Peer>> peers =
        ask(sentinel, "sentinels").thenApply(Sentinel::peers).exceptionally(refused -> Set.of());
    return verifyId(sentinel, requiredId)
        .thenCompose(verified -> {
          if (address != null) {
            askId(sentinel).thenAccept(id -> lastId = id);
          }
          return master(sentinel);
        })
        .thenCombine(peers, Reply::new);
  }

  /** An earlier address may since have gone to another deployment with the same master name. */
  private CompletionStage<Void> verifyId(
      RedisAsyncCommands<String, String> sentinel, @Nullable String requiredId) {
    if (requiredId == null) {
      return CompletableFuture.completedStage(null);
    }
    return askId(sentinel)
        .thenAccept(id -> {
          if (!id.equals(requiredId)) {
            throw BackendException.transientFailure(
                "%s:%s is another Sentinel now".formatted(uri.getHost(), uri.getPort()), null);
          }
        });
  }

  private static CompletionStage<String> askId(RedisAsyncCommands<String, String> sentinel) {
    CommandArgs<String, String> args = new CommandArgs<>(StringCodec.UTF8).add("myid");
    return sentinel
        .dispatch(CommandType.SENTINEL, new FlatOutput(), args)
        .thenApply(id -> String.join("", id));
  }

  /** Parses names and values in turn. The flags of a Sentinel follow its address and ID. */
  private static Set<Peer> peers(List<String> reply) {
    Set<Peer> peers = new HashSet<>();
    Map<String, String> fields = new HashMap<>();
    for (int i = 0; i + 1 < reply.size(); i += 2) {
      fields.put(reply.get(i), reply.get(i + 1));
      if (reply.get(i).equals("flags") && !reply.get(i + 1).contains("s_down")) {
        peers.add(
            new Peer(
                Objects.requireNonNull(fields.get("ip")),
                Integer.parseInt(Objects.requireNonNull(fields.get("port"))),
                Objects.requireNonNull(fields.get("runid"))));
      }
    }
    return peers;
  }

  /**
   * Reads the epoch before and after the address, and starts again if a failover has changed it.
   */
  private CompletionStage<MasterAddress> master(RedisAsyncCommands<String, String> sentinel) {
    CompletionStage<Long> before = askState(sentinel).thenApply(Sentinel::epoch);
    CompletionStage<List<String>> address = ask(sentinel, "get-master-addr-by-name");
    CompletionStage<Map<String, String>> after = askState(sentinel);
    return before
        .thenCombine(after.thenApply(Sentinel::epoch), Long::equals)
        .thenCompose(
            unchanged -> unchanged ? address.thenCombine(after, this::master) : master(sentinel));
  }

  /** Returns the fields of the master, or none if the user has no permission to read them. */
  private CompletionStage<Map<String, String>> askState(
      RedisAsyncCommands<String, String> sentinel) {
    return ask(sentinel, "master").exceptionally(this::withoutState).thenApply(Sentinel::fields);
  }

  /** Logs the first refusal. Any other failure also fails the request for the address. */
  private List<String> withoutState(Throwable failure) {
    if (Failures.root(failure) instanceof RedisCommandExecutionException refusal
        && !String.valueOf(refusal.getMessage()).contains("No such master")
        && refusedState.compareAndSet(false, true)) {
      LOG.warn(
          "The Sentinel at {}:{} refuses SENTINEL MASTER ({}): when Sentinels disagree during a"
              + " failover, the client cannot tell which one is up to date. Allow its user"
              + " +sentinel|master",
          uri.getHost(),
          uri.getPort(),
          refusal.getMessage());
    }
    return List.of();
  }

  private static Map<String, String> fields(List<String> namesAndValues) {
    Map<String, String> fields = new HashMap<>();
    for (int i = 0; i + 1 < namesAndValues.size(); i += 2) {
      fields.put(namesAndValues.get(i), namesAndValues.get(i + 1));
    }
    return fields;
  }

  private CompletionStage<List<String>> ask(
      RedisAsyncCommands<String, String> sentinel, String question) {
    CommandArgs<String, String> args =
        new CommandArgs<>(StringCodec.UTF8).add(question).add(masterName);
    return sentinel.dispatch(CommandType.SENTINEL, new FlatOutput(), args);
  }

  private MasterAddress master(List<String> address, Map<String, String> state) {
    if (address.size() != 2) {
      throw BackendException.permanentFailure(
          "The Sentinel at %s:%s knows no master named '%s'"
              .formatted(uri.getHost(), uri.getPort(), masterName),
          null);
    }
    // During a failover the address is already that of the promoted replica, but the state is not.
    boolean isStateOfAnother =
        !state.isEmpty() && !address.equals(Arrays.asList(state.get("ip"), state.get("port")));
    return new MasterAddress(
        address.get(0),
        Integer.parseInt(address.get(1)),
        epoch(state),
        isStateOfAnother ? "" : state.get("runid"));
  }

  private static long epoch(Map<String, String> state) {
    return Long.parseLong(state.getOrDefault("config-epoch", "0"));
  }

  // ---- events

  /** A connection that is subscribed to the events. */
  record Events(
      StatefulRedisPubSubConnection<String, String> connection, @Nullable InetSocketAddress address)
      implements Reconnector.Connection {

    @Override
    public boolean hasAnsweredSince(long nanoTime) {
      return connection.isOpen();
    }

    @Override
    public CompletionStage<Void> end() {
      return Closing.start(connection);
    }
  }

  @Override
  public CompletionStage<Void> attempt(Reconnector.Attempt<Events> attempt) {
    Optional<HostName> name = HostName.of(client, uri);
    if (name.isEmpty()) {
      return attempt.open(() -> open(null));
    }
    InetSocketAddress lost = subscribedAt.getAndSet(null);
    if (lost != null) {
      name.get().failed(lost); // The Sentinel may restart with another address.
    }
    return name.get().connect(address -> attempt.open(() -> open(address)));
  }

  private CompletionStage<Events> open(@Nullable InetSocketAddress address) {
    CompletionStage<StatefulRedisPubSubConnection<String, String>> connecting =
        PinningClient.pinned(address, () -> FetchedCredentials.connectPubSub(client, uri));
    return connecting.thenCompose(connection -> {
      Events opened = new Events(connection, address);
      connection.addListener(
          new RedisPubSubAdapter<String, String>() {
            @Override
            public void message(String pattern, String event, String details) {
              if ((" " + details + " ").contains(" " + masterName + " ")) {
                onEvent.run();
              }
            }
          });
      connection.addListener(
          new RedisConnectionStateListener() {
            @Override
            public void onRedisDisconnected(RedisChannelHandler<?, ?> lost) {
              onLost(opened);
            }
          });
      KeepAlive.start(connection, () -> onLost(opened));
      return Reconnector.endIfFailed(connection.async().psubscribe(EVENTS), opened::end)
          .thenApply(subscribed -> opened);
    });
  }

  private void onLost(Events lost) {
    if (events.replace(lost, Reason.LOST)) {
      onEvent.run(); // It may have been the last Sentinel that reported events.
    }
  }

  @Override
  public void opened(Events opened) {
    subscribedAt.set(opened.address());
    onEvent.run();
    if (!opened.connection().isOpen()) { // Closed before the reconnector used it.
      onLost(opened);
    }
  }

  @Override
  public void kept(Events connection) {
    // Not called: a connection without messages is normal, because there may be no events.
  }

  /**
   * Logs the first refusal. A Sentinel that cannot be reached is not logged, because the others
   * report the same events.
   */
  @Override
  public void failed(Throwable cause) {
    if (!(Failures.root(cause) instanceof RedisCommandExecutionException refusal)
        || !refused.compareAndSet(false, true)) {
      return;
    }
    if (explained(refusal) instanceof BackendException login) {
      LOG.warn("{}", login.getMessage());
    } else {
      LOG.warn(
          "The Sentinel at {}:{} does not report failovers ({}): the client notices them later."
              + " Allow its user +psubscribe and the channels &*",
          uri.getHost(),
          uri.getPort(),
          refusal.getMessage());
    }
  }

  /** Unsubscribes. Completes when all connections are closed, also those of queries. */
  CompletionStage<Void> close() {
    return events.close().thenCompose(closed -> Stages.allOf(queries.stream()));
  }
}
