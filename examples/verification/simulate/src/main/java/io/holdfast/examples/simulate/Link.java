package io.holdfast.examples.simulate;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.ServerFacts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a client to a master. Requests and replies have random delays, but keep their
 * order within a connection, as with TCP. Each direction can be delayed, and the connection can be
 * lost with requests and replies in flight. Such a request may still reach the master, so its
 * result is unknown.
 */
final class Link implements RedisNode {

  private static final long LEAST_DELAY = 30_000;
  private static final long MOST_DELAY = 400_000;
  private static final long RECONNECT = 10_000_000;

  private final Machine client;
  private final Master master;
  private final String address;
  private final CompletionException noConnection;
  private final Timeline timeline;
  private final Trace trace;
  private final SplittableRandom random;
  private final int number;
  private final long replyNanos;
  private final long requestNanos;
  private final boolean hasTracking;
  private final boolean hasLongTrouble;
  private final List<Runnable> onConnected = new ArrayList<>();
  private final ArrayDeque<Exchange<?>> unanswered = new ArrayDeque<>();
  private final ArrayDeque<Runnable> heldRequests = new ArrayDeque<>();
  private final ArrayDeque<Runnable> heldReplies = new ArrayDeque<>();
  private long session = 1;
  private boolean connected;
  private boolean isClosing;
  private boolean closed;
  private boolean holdsRequests;
  private boolean holdsReplies;
  private long slowness;
  private boolean resetsAfterNext;
  private boolean repeatsNext;
  private long overtakenNanos;
  private long lastArrival;
  private long lastReply;
  private String channel = "";
  private boolean subscribed;
  private boolean isSilent;
  private long subscription;
  private long lastMessage;
  private Consumer<String> onMessage = message -> {};
  private Consumer<@Nullable String> onChanged = key -> {};
  private Runnable onSubscribed = () -> {};

  Link(Machine client, Master master, World world, int number, SplittableRandom random) {
    this.client = client;
    this.master = master;
    this.address = master.address();
    this.noConnection = world.noConnection();
    this.timeline = master.timeline();
    this.trace = world.trace();
    this.replyNanos = world.schedule().replyNanos();
    this.requestNanos = world.schedule().requestNanos();
    this.hasTracking = world.schedule().hasTracking();
    this.hasLongTrouble = world.schedule().trouble().isPresent();
    this.number = number;
    this.random = random;
    this.connected = master.isServing();
    master.accept(this);
    if (!connected) {
      reconnectLater();
    }
  }

  // ---- for the client

  @Override
  public String address() {
    return address;
  }

  @Override
  public CompletionStage<List<Long>> run(RedisScript script, String[] keys, String... args) {
    if (script.toString().equals("announcements.lua")) {
      return CompletableFuture.completedStage(List.of()); // Its reply is only for the log.
    }
    if (hasLongTrouble && !client.isRunning()) {
      // The judge has read a lease of a frozen client, which then noticed its loss and went on.
      CompletableFuture<Void> resumed = new CompletableFuture<>();
      client.receive(() -> resumed.complete(null));
      return resumed.thenCompose(any -> run(script, keys, args));
    }
    long connection = connection();
    client.sending();
    Supplier<List<Long>> question = () -> master.run(script, keys, args, connection);
    return connected && overtakenNanos > 0 ? askLate(question) : ask(question);
  }

  private <A> CompletionStage<A> askLate(Supplier<A> question) {
    Exchange<A> exchange = new Exchange<>(question);
    unanswered.add(exchange);
    timeline.after(overtakenNanos, exchange::reachMaster);
    timeline.after(0, this::reset);
    overtakenNanos = 0;
    return exchange.answer;
  }

  @Override
  public CompletionStage<ServerFacts> facts(boolean persistence) {
    return ask(master::facts);
  }

  private <A> CompletionStage<A> ask(Supplier<A> question) {
    if (!connected) {
      return CompletableFuture.failedStage(noConnection);
    }
    Exchange<A> exchange = new Exchange<>(question);
    unanswered.add(exchange);
    lastArrival = Math.max(lastArrival + requestNanos, timeline.nowNanos() + delay());
    timeline.after(lastArrival - timeline.nowNanos(), exchange::reachMaster);
    return exchange.answer;
  }

  /** A request to the master, and its reply. */
  private final class Exchange<A> {

    private final Supplier<A> question;
    private final CompletableFuture<A> answer = new CompletableFuture<>();
    private final long askedIn = session;
    private final int life = master.life();
    private final boolean isRepeated = repeatsNext;
    private final boolean losesReply = resetsAfterNext;

    Exchange(Supplier<A> question) {
      this.question = question;
      repeatsNext = false;
      resetsAfterNext = false;
    }

    void reachMaster() {
      if (holdsRequests) {
        heldRequests.add(this::reachMaster);
      } else {
        master.arrive(life, this::serve);
      }
    }

    private void serve() {
      A served;
      try {
        served = question.get();
      } catch (BackendException refusal) {
        reply(askedIn, () -> refuse(refusal));
        return;
      }
      if (isRepeated) {
        trace.step(2, number, question.get().hashCode());
      }
      trace.step(1, number, askedIn);
      if (losesReply) {
        reset();
      } else {
        reply(askedIn, () -> end(served));
      }
    }

    private void refuse(BackendException refusal) {
      unanswered.remove(this);
      answer.completeExceptionally(refusal);
    }

    private void end(A served) {
      unanswered.remove(this); // Usually the first one, because replies keep their order.
      answer.complete(served);
    }
  }

  private void reply(long askedIn, Runnable arrival) {
    lastReply = Math.max(lastReply, timeline.nowNanos() + delay() + random.nextLong(replyNanos));
    timeline.after(lastReply - timeline.nowNanos(), () -> reachClient(askedIn, arrival));
  }

  private void reachClient(long askedIn, Runnable arrival) {
    if (holdsReplies) {
      heldReplies.add(() -> reachClient(askedIn, arrival));
    } else if (askedIn == session) {
      client.receive(arrival);
    }
  }

  private long delay() {
    return random.nextLong(LEAST_DELAY, MOST_DELAY) + slowness;
  }

  /** Keeps a client that closes from waiting in real time for replies in virtual time. */
  void beginClosing() {
    isClosing = true;
  }

  @Override
  public boolean isIoThread() {
    return isClosing;
  }

  @Override
  public long session() {
    return session;
  }

  @Override
  public String connectionFailure() {
    return connected ? "" : "no connection to " + address();
  }

  @Override
  public void onConnected(Runnable task) {
    onConnected.add(task);
    if (connected) {
      task.run();
    }
  }

  @Override
  public void listen(String inbox, Consumer<String> messages, Runnable whenSubscribed) {
    channel = inbox;
    onMessage = messages;
    onSubscribed = whenSubscribed;
    subscribe();
  }

  @Override
  public boolean watch(Consumer<@Nullable String> changes) {
    onChanged = changes;
    return hasTracking;
  }

  @Override
  public CompletionStage<Long> track(String... keys) {
    long connection = connection();
    return ask(() -> master.track(keys, connection));
  }

  /** Returns the number of the connection, which changes with each reconnect. */
  long connection() {
    return ((long) number << Integer.SIZE) + session;
  }

  /** Called when another connection has changed a key that this one tracks. */
  void invalidate(String key) {
    reply(session, () -> onChanged.accept(key));
  }

  private void subscribe() {
    if (connected && !subscribed && !channel.isEmpty()) {
      subscribed = true;
      client.receive(onSubscribed);
    }
  }

  private void unsubscribe() {
    subscribed = false;
    isSilent = false;
    subscription++;
  }

  boolean isSubscribedTo(String inbox) {
    return subscribed && channel.equals(inbox);
  }

  /** Sends a message on the second connection, so it can overtake replies. */
  void tell(String message) {
    lastMessage = Math.max(lastMessage, timeline.nowNanos() + delay());
    long subscribedIn = subscription;
    timeline.after(
        lastMessage - timeline.nowNanos(),
        () -> {
          if (subscribedIn == subscription && !isSilent) {
            client.receive(() -> onMessage.accept(message));
          }
        });
  }

  @Override
  public void close() {
    closed = true;
    connected = false;
    unsubscribe();
  }

  /** Returns whether the connection is open. */
  boolean isConnected() {
    return connected;
  }

  // ---- faults

  void holdRequests(boolean hold) {
    holdsRequests = hold;
    release(hold, heldRequests);
  }

  void holdReplies(boolean hold) {
    holdsReplies = hold;
    release(hold, heldReplies);
  }

  private static void release(boolean hold, ArrayDeque<Runnable> held) {
    while (!hold && !held.isEmpty()) {
      held.poll().run();
    }
  }

  /** Loses both connections, and prevents new ones for a while. */
  void cutOff(long nanos) {
    holdReplies(true);
    reset();
    timeline.after(nanos, () -> holdReplies(false));
  }

  /**
   * Replaces a connection whose requests are held up.
   *
   * @param retransmissionNanos when the kernel sends the oldest request again; zero if the client
   *     resets the connection. The master's reply to a closed socket ends the retransmissions.
   */
  void abandon(long retransmissionNanos) {
    Runnable oldest = heldRequests.peek();
    reset();
    if (oldest != null && retransmissionNanos > 0) {
      timeline.after(retransmissionNanos, oldest);
    }
  }

  /** Sets an additional delay for all messages. */
  void slow(long nanos) {
    slowness = nanos;
  }

  /** Loses the connection after the next request has run and before its reply. */
  void resetAfterNext() {
    resetsAfterNext = true;
  }

  /** Loses the connection with the next script, which runs after the delay. */
  void overtakeNext(long nanos) {
    overtakenNanos = nanos;
  }

  /** Runs the next request twice. */
  void repeatNext() {
    repeatsNext = true;
  }

  /** Drops all messages until the client subscribes again. */
  void silenceSubscription() {
    isSilent = true;
  }

  /** Loses the connection for messages, and subscribes again soon. */
  void loseSubscription() {
    unsubscribe();
    timeline.after(random.nextLong(RECONNECT / 10, RECONNECT), this::subscribe);
  }

  /** Loses both connections, and reconnects as soon as the master replies. */
  void reset() {
    if (closed || !connected) {
      return;
    }
    session++;
    connected = false;
    unsubscribe();
    heldRequests.clear();
    heldReplies.clear();
    List<Exchange<?>> lost = List.copyOf(unanswered);
    unanswered.clear();
    client.receive(
        () -> lost.forEach(exchange -> exchange.answer.completeExceptionally(noConnection)));
    reconnectLater();
  }

  private void reconnectLater() {
    timeline.after(random.nextLong(RECONNECT / 10, RECONNECT), this::reconnect);
  }

  private void reconnect() {
    if (closed || client.isCrashed()) {
      return;
    }
    if (!master.isServing() || holdsRequests || holdsReplies) {
      reconnectLater();
      return;
    }
    connected = true;
    lastArrival = 0;
    client.receive(() -> {
      subscribe();
      onConnected.forEach(Runnable::run);
      onChanged.accept(null); // The master tracked no keys in the meantime.
    });
  }
}
