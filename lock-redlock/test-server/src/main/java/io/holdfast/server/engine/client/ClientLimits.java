package io.holdfast.server.engine.client;

import io.holdfast.server.engine.command.Acl;
import io.holdfast.server.engine.command.ClientBufferModel;
import io.holdfast.server.engine.command.ReplyBufferPolicy;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.engine.config.BufferLimit;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.engine.stats.Stats;
import io.holdfast.server.host.Host;
import io.holdfast.server.host.RedisLog;
import io.holdfast.server.keyspace.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the limits of clients: {@code maxclients}, the sizes of their buffers, and the idle
 * timeout.
 */
public final class ClientLimits {

  // Redis allocates this for each client anyway, and does not count it.
  public static final int FREE_BYTES = 16 * 1024;
  // Below this, clients would be evicted before they could raise the limit.
  private static final long MIN_FOR_CLIENTS = 128 * 1024;
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final String TOO_MANY = "ERR max number of clients reached";
  private static final String PROTECTED =
      "DENIED Redis is running in protected mode because protected mode is enabled and no password"
          + " is set for the default user. In this mode connections are only accepted from the"
          + " loopback interface. If you want to connect from external computers to Redis you may"
          + " adopt one of the following solutions: 1) Just disable protected mode sending the"
          + " command 'CONFIG SET protected-mode no' from the loopback interface by connecting to"
          + " Redis from the same host the server is running, however MAKE SURE Redis is not"
          + " publicly accessible from internet if you do so. Use CONFIG REWRITE to make this"
          + " change permanent. 2) Alternatively you can just disable the protected mode by editing"
          + " the Redis configuration file, and setting the protected mode option to 'no', and then"
          + " restarting the server. 3) If you started the server manually just for testing,"
          + " restart it with the '--protected-mode no' option. 4) Setup a an authentication"
          + " password for the default user. NOTE: You only need to do one of the above things in"
          + " order for the server to start accepting connections from the outside.";

  private static final long LOOK_AGAIN_MILLIS = 10;

  private final Host host;
  private final ServerConfig config;
  private final Keyspace keyspace;
  private final ClientRegistry clients;
  private final Stats stats;
  private ReplyBufferPolicy resizing = ReplyBufferPolicy.DEFAULT;
  private boolean scheduled;
  // Whether a client's buffers have grown beyond their usual size since the last check.
  private boolean grown;
  private long buffered;
  private long lookedAtMillis;
  private long evictedAtMillis;
  private long shrinks; // Of disconnected clients.
  private long expansions;

  /**
   * Creates the limits without a configuration.
   *
   * @param keyspace has the time at which the running command began
   */
  public ClientLimits(
      Host host, ServerConfig config, Keyspace keyspace, ClientRegistry clients, Stats stats) {
    this.host = host;
    this.config = config;
    this.keyspace = keyspace;
    this.clients = clients;
    this.stats = stats;
    host.beforeReplies(this::afterServing);
  }

  /** Called when a limit has changed. */
  public void configured() {
    grown = true;
    schedule();
  }

  private static boolean isOrdinary(Session session) {
    return session.role() == Session.Role.CLIENT && !session.isClosing();
  }

  /**
   * Evicts clients if necessary. What grows slowly, such as the names of channels, is checked only
   * from time to time.
   */
  private void afterServing() {
    long nowMillis = keyspace.nowMillis();
    if (grown || Math.abs(nowMillis - evictedAtMillis) >= LOOK_AGAIN_MILLIS) {
      evictedAtMillis = nowMillis;
      evict();
    }
  }

  /**
   * Evicts clients before another one is served, if others have used more memory in the same
   * iteration of the event loop.
   */
  public void beforeServing() {
    if (grown) {
      evict();
    }
  }

  /**
   * Disconnects the largest clients until all together use no more than {@code maxmemory-clients}.
   */
  private void evict() {
    grown = false;
    long limit = config.maxMemoryClients.get();
    long wanted = limit < 0 ? config.maxMemory.get() / 100 * -limit : limit;
    long most = Math.max(wanted, MIN_FOR_CLIENTS);
    long used = wanted == 0 ? 0 : figures().usedBytes();
    if (used <= most) {
      return;
    }
    Map<Session, Long> sizes = evictable();
    List<Session> largestFirst = new ArrayList<>(sizes.keySet());
    // Redis compares sizes only by powers of two, and then prefers the oldest client.
    largestFirst.sort(
        Comparator.comparingInt(
            session -> Long.numberOfLeadingZeros(Objects.requireNonNull(sizes.get(session)))));
    for (Session session : largestFirst) {
      if (used <= most) {
        return;
      }
      used -= Objects.requireNonNull(sizes.get(session));
      stats.evictedClient();
      RedisLog.NOTICE.log("Evicting client: " + lineOf(session));
      clients.closeNow(session);
    }
  }

  /** Returns the clients that may be evicted, the oldest first, with their sizes. */
  public Map<Session, Long> evictable() {
    long nowMillis = host.wallMillis();
    Map<Session, Long> sizes = new LinkedHashMap<>();
    for (Session session : clients.all()) {
      if (isOrdinary(session) && !session.isNoEvict()) {
        sizes.put(session, ClientMemory.of(session, nowMillis).total());
      }
    }
    return sizes;
  }

  /** Returns the error that rejects a new client, or null. */
  public @Nullable String rejection(Session session, Acl acl) {
    if (clients.all().size() >= config.maxClients.get()) {
      return TOO_MANY;
    }
    schedule();
    return config.protectedMode.get()
            && acl.isWithoutPassword()
            && !isOfThisMachine(session.peer().address())
        ? PROTECTED
        : null;
  }

  private static boolean isOfThisMachine(String address) {
    boolean unixSocket = address.endsWith(":0"); // The address of a Unix socket is its path.
    return unixSocket || address.startsWith("127.") || address.startsWith("[::1]");
  }

  public ReplyBufferPolicy resizing() {
    return resizing;
  }

  /** Changes the resize policy of the reply buffers. */
  public void resizing(ReplyBufferPolicy other) {
    resizing = other;
    long nowMillis = host.wallMillis();
    clients.all().forEach(session -> session.buffers().resizing(other, nowMillis));
  }

  /** Returns the memory of all clients. */
  public ClientMemoryStats figures() {
    long nowMillis = host.wallMillis();
    long used = 0;
    long largestInput = 0;
    long largestOutput = 0;
    for (Session session : clients.all()) {
      ClientMemory memory = ClientMemory.of(session, nowMillis);
      used += isOrdinary(session) ? memory.total() : 0;
      largestInput = Math.max(largestInput, memory.input());
      largestOutput = Math.max(largestOutput, memory.moreReplies());
    }
    return new ClientMemoryStats(used, largestInput, largestOutput);
  }

  /** Returns how often a reply buffer was shrunk since the start. */
  public long shrinks() {
    return shrinks + sum(ClientBufferModel::shrinks);
  }

  /** Returns how often a reply buffer was expanded since the start. */
  public long expansions() {
    return expansions + sum(ClientBufferModel::expansions);
  }

  private long sum(ToLongFunction<ClientBufferModel> figure) {
    long nowMillis = host.wallMillis();
    long sum = 0;
    for (Session session : clients.all()) {
      sum += figure.applyAsLong(session.buffers().at(nowMillis));
    }
    return sum;
  }

  /** Called when the session has ended. */
  public void forget(Session session) {
    ClientBufferModel buffers = session.buffers().at(host.wallMillis());
    shrinks += buffers.shrinks();
    expansions += buffers.expansions();
    lookedAtMillis = 0; // No key is evicted because of its buffers.
  }

  /**
   * Called after something was sent to the session. Disconnects it if too much output is pending.
   */
  public void checkOutputBuffer(Session session) {
    if (session.isCut()) {
      return;
    }
    long nowMillis = keyspace.nowMillis();
    session.buffers().replied(session.out().size(), nowMillis);
    grown |= session.out().size() > FREE_BYTES;
    lookAtOutput(session, nowMillis);
  }

  /** Returns the maximum number of bytes that may be pending for the session. */
  public long mostUnread(Session session) {
    long hardBytes = limitOf(session).hardBytes();
    if (hardBytes == 0) {
      return Long.MAX_VALUE;
    }
    // A returning replica is sent up to the size of the backlog.
    return session.role() == Session.Role.REPLICA
        ? Math.max(hardBytes, config.replication.backlogBytes.get())
        : hardBytes;
  }

  private BufferLimit limitOf(Session session) {
    return Objects.requireNonNull(config.outputBufferLimits.get().get(clientClass(session)));
  }

  private void lookAtOutput(Session session, long nowMillis) {
    BufferLimit limit = limitOf(session);
    ClientBufferModel buffers = session.buffers();
    int waiting = session.out().size();
    long size = (waiting <= FREE_BYTES ? 0 : waiting) + session.replication().pendingBytes();
    if (limit.softBytes() == 0 || size <= limit.softBytes()) {
      buffers.overSoftLimitSince(ClientBufferModel.NEVER);
    } else if (buffers.overSoftLimitSince() == ClientBufferModel.NEVER) {
      buffers.overSoftLimitSince(nowMillis);
      host.after(Duration.ofSeconds(limit.softSeconds()), () -> lookAgain(session));
    }
    boolean tooLong =
        buffers.overSoftLimitSince() != ClientBufferModel.NEVER
            && nowMillis - buffers.overSoftLimitSince() >= limit.softSeconds() * 1_000;
    if (tooLong || size > mostUnread(session)) {
      RedisLog.WARNING.log(
          "Client "
              + lineOf(session)
              + " scheduled to be closed ASAP for overcoming of output buffer limits.");
      session.closeAsap();
    }
  }

  private void lookAgain(Session session) {
    if (clients.find(session.id()) == session && !session.isClosing()) {
      lookAtOutput(session, host.wallMillis());
    }
  }

  private static String clientClass(Session session) {
    if (session.role() == Session.Role.REPLICA) {
      return "slave";
    }
    return session.subscriptions() > 0 ? "pubsub" : "normal";
  }

  /**
   * Called after the session has sent something. Disconnects it if its request exceeds the limit.
   */
  public void checkQueryBuffer(Session session) {
    grown |= session.pendingInput() > FREE_BYTES;
    if (session.pendingInput() > config.queryBufferLimit.get()) {
      RedisLog.WARNING.log(
          "Closing client that reached max query buffer length: " + lineOf(session));
      session.closeAsap();
    }
  }

  private String lineOf(Session session) {
    return ClientDescription.of(session, host, config).stripTrailing();
  }

  // ---- idle clients

  private void schedule() {
    if (!scheduled && config.timeoutSeconds.get() > 0) {
      scheduled = true;
      host.after(PERIOD, this::closeIdle);
    }
  }

  private void closeIdle() {
    scheduled = false;
    long mostMillis = config.timeoutSeconds.get() * 1_000;
    long nowMillis = host.wallMillis();
    for (Session session : List.copyOf(clients.all())) {
      if (mostMillis > 0
          && nowMillis - session.lastRequestMillis() > mostMillis
          && session.role() == Session.Role.CLIENT
          && !session.isBlocked()
          && session.subscriptions() == 0
          && !session.isMonitor()) {
        RedisLog.VERBOSE.log("Closing idle client");
        session.closeAfterReply();
      }
    }
    if (!clients.all().isEmpty()) {
      schedule();
    }
  }

  // ---- memory usage for maxmemory

  /**
   * Returns the size of the output buffers of all clients except replicas, as of some milliseconds
   * ago.
   */
  public long bufferedBytes() {
    long nowMillis = keyspace.nowMillis();
    if (Math.abs(nowMillis - lookedAtMillis) >= LOOK_AGAIN_MILLIS) {
      lookedAtMillis = nowMillis;
      buffered = 0;
      for (Session session : clients.all()) {
        // Evicting keys would make these buffers grow.
        if (session.role() != Session.Role.REPLICA) {
          if (session != clients.running()) { // Requests that are about to be processed.
            buffered += session.pendingInput() + session.input().decodedBytes();
          }
          buffered += session.out().size() + session.replication().pendingBytes();
        }
      }
    }
    return buffered;
  }
}
