package io.holdfast.lock.redis.internal.nodes;

import io.holdfast.lock.LockContention;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockQuery;
import io.holdfast.lock.redis.RedisIdentity;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.internal.admin.ClientQueries;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.RedisNodeAdapter;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.spi.LeaseListener;
import io.holdfast.lock.spi.LockId;
import io.holdfast.lock.spi.TimeSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets the clients of a server query each other's locks, as the clients of {@code RedisLocks} do.
 * This class is for backends that run their own protocol on {@link RedisNode}s.
 *
 * <p>Thread-safe. No method blocks.
 */
public final class ClientRequests {

  private final RedisNode node;
  private final String inbox;
  private final String allClients;
  private final String ownerChannel;
  private final ClientQueries queries;
  private volatile Executor threads = Runnable::run;

  /**
   * Creates the requests of one client.
   *
   * @param node the server
   * @param identity the prefix of keys and channels, and the name of the client
   * @param inbox the channel of the client
   * @param queue the suffix that turns the key of a lock into the key of the wait queue
   * @param time limits the wait for replies
   */
  public ClientRequests(
      RedisNode node, RedisIdentity identity, String inbox, String queue, TimeSource time) {
    RedisKeys keys = new RedisKeys(identity.keyPrefix());
    this.node = node;
    this.inbox = inbox;
    this.ownerChannel = keys.ownerChannel(identity.owner());
    this.allClients = keys.operatorChannel();
    ScriptExecutor server =
        node instanceof ScriptExecutor own
            ? own
            : new RedisNodeAdapter(node, inbox, time, ClientQueries.TIMEOUT);
    ClientQueries.Self self = new ClientQueries.Self(inbox, identity.owner(), queue);
    this.queries = new ClientQueries(server, keys, self, time, task -> threads.execute(task));
  }

  /** Returns the channel to which operators send notifications for all clients. */
  public String allClients() {
    return allClients;
  }

  /**
   * Subscribes to the inbox, and to the channels of all clients and of the owner name.
   *
   * @param channels the additional channels
   * @param client returns the listener that describes the locks of this client
   * @param onMessage receives each message that belongs to the protocol of the backend
   * @param onSubscribed runs whenever the subscription is active
   */
  public void listen(
      List<String> channels,
      Supplier<LeaseListener> client,
      Consumer<String> onMessage,
      Runnable onSubscribed) {
    threads = task -> client.get().executor().execute(task);
    node.listen(
        Stream.concat(Stream.of(inbox, allClients, ownerChannel), channels.stream()).toList(),
        message -> {
          if (!queries.handleMessage(message, client.get())) {
            onMessage.accept(message);
          }
        },
        onSubscribed);
  }

  /**
   * Lists the locks that are held on so many nodes that no majority is free. The clients are
   * queried through this node. Only the nodes of {@link RedisNodes} can be searched.
   *
   * @param query selects the locks
   * @param readable the nodes whose data counts
   * @param nodes the number of all nodes
   */
  public CompletionStage<LockList> list(LockQuery query, List<ClientRequests> readable, int nodes) {
    return queries.list(query, queriesOf(readable), nodes);
  }

  /**
   * Returns the holders and waiters of a single lock, in the form of a list entry.
   *
   * @param lock the lock
   * @param readable the nodes whose data counts
   * @param nodes the number of all nodes
   */
  public CompletionStage<LockList.Entry> describe(
      LockId lock, List<ClientRequests> readable, int nodes) {
    return queries.describe(lock, queriesOf(readable), nodes);
  }

  private static List<ClientQueries> queriesOf(List<ClientRequests> nodes) {
    return nodes.stream().map(one -> one.queries).toList();
  }

  /**
   * Ends the list requests that are waiting for other clients. Call this method after the node is
   * closed.
   */
  public void cancelLists() {
    queries.close();
  }

  /**
   * Queries the holder of a lock for details.
   *
   * @param lock the lock
   * @param heldByCaller the locks that the caller holds, to report a deadlock
   */
  public CompletionStage<LockContention> contention(LockId lock, Set<LockId> heldByCaller) {
    return queries.contention(lock, heldByCaller);
  }
}
