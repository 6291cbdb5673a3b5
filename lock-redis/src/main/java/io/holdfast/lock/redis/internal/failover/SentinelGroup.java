package io.holdfast.lock.redis.internal.failover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.redis.internal.connection.Closing;
import io.holdfast.lock.redis.internal.connection.RedisAddress;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Sentinels to query: those of the URI and, while none of them answers, the peers that were
 * last reported. So a client outlives the replacement of all its Sentinels.
 *
 * <p>Peers are only a fallback, because the URI is what the operator has chosen, and what a new
 * client would use. The addresses that Sentinels announce may also be out of a client's reach.
 */
final class SentinelGroup implements SentinelRoute.Sentinels {

  private static final Logger LOG = LoggerFactory.getLogger(SentinelGroup.class);

  private enum Source {
    CONFIGURED,
    DISCOVERED,
    NONE
  }

  private final RedisClient client;
  private final RedisURI uri;
  private final Sentinel.Settings settings;
  private final List<Sentinel> configured;
  private volatile Runnable onEvent = () -> {};

  // No Sentinel is started or closed while holding the monitor.
  @GuardedBy("this")
  private final Map<Sentinel.Peer, Sentinel> discovered = new HashMap<>();

  /** The Sentinels that answered their last query, with the peers that each has reported. */
  @GuardedBy("this")
  private final Map<Sentinel, Set<Sentinel.Peer>> answering = new HashMap<>();

  @GuardedBy("this")
  private final Set<Sentinel> failing = new HashSet<>();

  @GuardedBy("this")
  private Set<Sentinel.Peer> peers = Set.of();

  @GuardedBy("this")
  private Source source = Source.CONFIGURED;

  @GuardedBy("this")
  private boolean hasAnswered;

  @GuardedBy("this")
  private boolean closed;

  /** Creates a group that has not connected yet. */
  SentinelGroup(RedisClient client, RedisURI uri, String propertyPrefix) {
    this.client = client;
    this.uri = uri;
    this.settings = new Sentinel.Settings(uri.getSentinelMasterId(), propertyPrefix);
    this.configured =
        uri.getSentinels().stream()
            .map(one -> new Sentinel(client, one, null, settings, () -> onEvent.run()))
            .toList();
  }

  @Override
  public void start(Runnable onEvent) {
    this.onEvent = onEvent;
    configured.forEach(Sentinel::start);
  }

  @Override
  public List<CompletionStage<SentinelRoute.MasterAddress>> query() {
    boolean isFirst;
    synchronized (this) {
      isFirst = !hasAnswered;
    }
    return members().stream()
        .map(one ->
            one.query(isFirst)
                .whenComplete((reply, failure) -> onReply(one, reply))
                .thenApply(Sentinel.Reply::master))
        .toList();
  }

  private synchronized List<Sentinel> members() {
    return Stream.concat(configured.stream(), discovered.values().stream()).toList();
  }

  private void onReply(Sentinel sentinel, Sentinel.@Nullable Reply reply) {
    List<Sentinel> before;
    List<Sentinel> after;
    Source previous;
    Source current;
    synchronized (this) {
      before = members();
      if (closed || !before.contains(sentinel)) {
        return;
      }
      record(sentinel, reply);
      updateDiscovered();
      after = members();
      previous = source;
      current = currentSource();
      source = current;
    }
    before.stream().filter(one -> !after.contains(one)).forEach(Sentinel::close);
    after.stream().filter(one -> !before.contains(one)).forEach(Sentinel::start);
    if (!before.containsAll(after)) {
      onEvent.run(); // Queries the new ones, also if they refuse a subscription.
    }
    if (current != previous) {
      log(current);
    }
  }

  @GuardedBy("this")
  private void record(Sentinel sentinel, Sentinel.@Nullable Reply reply) {
    if (reply == null) {
      answering.remove(sentinel);
      failing.add(sentinel);
      return;
    }
    hasAnswered = true;
    failing.remove(sentinel);
    answering.put(sentinel, reply.peers());
    peers = answering.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
  }

  @SuppressWarnings("GuardedBy") // The lambdas run at once, under the monitor.
  @GuardedBy("this")
  private void updateDiscovered() {
    if (failing.containsAll(configured)) {
      peers.forEach(peer -> discovered.computeIfAbsent(peer, this::sentinelAt));
      if (!answering.isEmpty()) { // Otherwise any of them may be the first to come back.
        discovered
            .entrySet()
            .removeIf(one -> failing.contains(one.getValue()) && !peers.contains(one.getKey()));
      }
    } else {
      discovered.clear();
    }
    answering.keySet().retainAll(members());
    failing.retainAll(members());
  }

  /** Uses the credentials and TLS settings of the configured Sentinels. */
  private Sentinel sentinelAt(Sentinel.Peer peer) {
    RedisURI like = uri.getSentinels().get(0);
    RedisURI there = RedisURI.builder(like).withHost(peer.host()).withPort(peer.port()).build();
    return new Sentinel(client, there, peer.id(), settings, onEvent);
  }

  @GuardedBy("this")
  private Source currentSource() {
    if (!hasAnswered || !failing.containsAll(configured)) { // connect() reports its own failure.
      return Source.CONFIGURED;
    }
    if (!answering.isEmpty()) {
      return Source.DISCOVERED;
    }
    return failing.containsAll(members()) ? Source.NONE : source; // Some were not queried yet.
  }

  private void log(Source current) {
    String address = RedisAddress.describe(uri);
    switch (current) {
      case CONFIGURED -> LOG.info("A Sentinel of {} answers again", address);
      case DISCOVERED ->
          LOG.warn(
              "Following other Sentinels than those of {}. Update the URI, because a new client"
                  + " cannot connect with it",
              address);
      case NONE ->
          LOG.warn(
              "No Sentinel of {} answers, so this client cannot follow a failover. If they were"
                  + " replaced, update the URI",
              address);
    }
  }

  /** Closes all connections, and blocks as {@link Closing#await} does. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    Closing.await(members().stream().map(Sentinel::close));
  }
}
