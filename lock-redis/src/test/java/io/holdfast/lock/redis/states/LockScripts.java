package io.holdfast.lock.redis.states;

import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.internal.protocol.GrantMessage;
import io.holdfast.lock.redis.internal.protocol.RedisBackend;
import io.holdfast.lock.redis.internal.script.Inbox;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.redis.internal.script.ServerProfile;
import io.holdfast.lock.redis.simulation.VirtualMachine;
import io.holdfast.lock.redis.states.LockState.Client;
import io.holdfast.lock.redis.states.LockState.Transit;
import io.holdfast.lock.redis.testing.ScriptServer;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.spi.Turn;
import io.holdfast.server.simulation.VirtualHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The scripts that acquire and release a lock, as functions of a {@link LockState}. Each runs on a
 * server once for all states that look the same to it.
 */
final class LockScripts {

  private static final String LOCK = "order";
  private static final String OTHER_LOCK = "invoice";
  private static final Duration LEASE_TIME = Duration.ofSeconds(30);
  private static final Duration WAIT_TIME = Duration.ofHours(1);

  /** Microseconds between two times of the model. */
  private static final long TICK = 1_000;

  /** Microseconds by which the counter is ahead of a clock that was set back. */
  private static final long CLOCK_STEP = 1_000_000_000;

  static final TimeSource CLOCK = new VirtualMachine(new VirtualHost(1));
  static final RedisKeys KEYS = new RedisKeys("holdfast");

  private final ScriptServer server;
  private final LockKind[] kinds;
  private final boolean isClockBehind;
  private final Map<Long, Effect> effects = new HashMap<>();

  /**
   * Creates the scripts of one lock.
   *
   * @param scripts can change the text of each script to plant a bug
   * @param isClockBehind whether the server's clock is behind its fencing counter
   * @param kinds what each client requests
   */
  LockScripts(UnaryOperator<String> scripts, boolean isClockBehind, LockKind... kinds) {
    this.server = new ScriptServer(scripts);
    this.isClockBehind = isClockBehind;
    this.kinds = kinds.clone();
  }

  private enum Request {
    ACQUIRE,
    RELEASE,
    ACQUIRE_OTHER_LOCK
  }

  /** What a script changes: the reply, the lock and the messages. */
  private record Effect(
      List<Long> reply,
      long counter,
      List<Boolean> isHolder,
      List<Long> queuedSince,
      List<GrantMessage> messages) {}

  /**
   * Requests the lock for a client, and changes the state as the script changes the server.
   *
   * @return the reply; its fencing token is in the order of those in the state
   */
  List<Long> acquire(LockState state, int at) {
    return run(state, at, Request.ACQUIRE);
  }

  /** Releases the lock for a client, and changes the state as the script changes the server. */
  void release(LockState state, int at) {
    run(state, at, Request.RELEASE);
  }

  /** Acquires a free lock with another name, which has the same fencing counter. */
  void acquireOtherLock(LockState state) {
    run(state, 0, Request.ACQUIRE_OTHER_LOCK);
  }

  @SuppressWarnings("EnumOrdinal") // Nothing stores it.
  private List<Long> run(LockState state, int at, Request request) {
    Client[] clients = state.clients;
    long input = (long) at << 2 | request.ordinal();
    input = (input << 4 | state.counter) << 4 | clients[at].since;
    input = input << 4 | state.latest();
    for (Client client : clients) {
      input = (input << 4 | client.queuedSince) << 1 | (client.isHolder ? 1 : 0);
    }
    Effect effect = effects.get(input);
    if (effect == null) {
      effect = effect(state, at, request);
      effects.put(input, effect);
    }
    state.counter = effect.counter();
    for (int i = 0; i < clients.length; i++) {
      clients[i].isHolder = effect.isHolder().get(i);
      clients[i].queuedSince = effect.queuedSince().get(i);
    }
    for (GrantMessage message : effect.messages()) {
      Client receiver = clients[client(message.token())];
      receiver.message = message.sentAtMicros() > 0 ? Transit.REPEAT : Transit.GRANTED;
      receiver.messageToken = message.fencingToken();
    }
    return effect.reply();
  }

  private Effect effect(LockState state, int at, Request type) {
    boolean acquires = type != Request.RELEASE;
    long now = server.clockMicros();
    long start = now - TICK * (2 + state.latest());
    String counter = KEYS.fencingCounterOf(LOCK);
    long firstToken = isClockBehind ? now + CLOCK_STEP : start;
    store(state, start, now, firstToken + state.counter);
    LeaseKey key =
        type == Request.ACQUIRE_OTHER_LOCK
            ? new LeaseKey(OTHER_LOCK, "other", LEASE_TIME, WAIT_TIME)
            : key(at, now - start - TICK * state.clients[at].since);
    String lock = KEYS.lock(key(at, 0));
    ScriptArguments arguments = arguments(at);
    boolean isMutex = ScriptArguments.isMutex(key);
    String[] request = acquires ? arguments.acquire(key) : arguments.release(key);
    RedisScript acquire = isMutex ? Scripts.ACQUIRE : Scripts.SHARED_ACQUIRE;
    RedisScript release = isMutex ? Scripts.RELEASE : Scripts.SHARED_RELEASE;
    List<Long> reply = server.run(acquires ? acquire : release, arguments.keys(key), request);
    if (acquires) {
      reply = new ArrayList<>(RedisBackend.complete(reply, request));
      reply.set(1, Math.max(0, reply.get(1) - firstToken));
    }
    return new Effect(
        reply,
        Math.max(0, Long.parseLong(server.execute("GET", counter).get(0)) - firstToken),
        holders(lock),
        queued(lock + ":queue", start),
        server.messages().stream()
            .map(GrantMessage::parse)
            // Only a time in the future matters: no client trusts it.
            .map(m ->
                new GrantMessage(
                    Math.max(0, m.fencingToken() - firstToken),
                    Math.max(0, m.sentAtMicros() - now),
                    m.token()))
            .toList());
  }

  /** Writes what the scripts would have written to get to this state. */
  private void store(LockState state, long start, long now, long lastToken) {
    server.execute("FLUSHALL");
    server.execute("SET", KEYS.fencingCounterOf(LOCK), Long.toString(lastToken));
    long permits = 0;
    for (int i = 0; i < kinds.length; i++) {
      LeaseKey key = key(i, 0);
      String lock = KEYS.lock(key);
      String holder = arguments(i).holder(key);
      if (state.clients[i].isHolder && ScriptArguments.isMutex(key)) {
        server.execute("SET", lock, holder, "PX", "30000");
      } else if (state.clients[i].isHolder) {
        permits += kinds[i].permits();
        String ends = Long.toString(now + 1_000 * LEASE_TIME.toMillis());
        String last = Long.toString(-lastToken);
        server.execute("ZADD", lock, ends, holder, Long.toString(permits), "#", last, "!");
      }
      if (state.clients[i].isQueued()) {
        String score = Long.toString(start + TICK * state.clients[i].queuedSince);
        server.execute("ZADD", lock + ":queue", score, member(i));
      }
    }
  }

  private List<Boolean> holders(String lock) {
    Boolean[] isHolder = new Boolean[kinds.length];
    Arrays.fill(isHolder, false);
    List<String> values =
        kinds[0].equals(LockKind.MUTEX)
            ? server.execute("GET", lock)
            : server.execute("ZRANGE", lock, "0", "-1");
    for (String value : values) {
      if (value.contains("token")) {
        isHolder[client(value)] = true;
      }
    }
    return List.of(isHolder);
  }

  private List<Long> queued(String queue, long start) {
    long[] since = new long[kinds.length];
    List<String> members = server.execute("ZRANGE", queue, "0", "-1", "WITHSCORES");
    for (int i = 0; i < members.size(); i += 2) {
      since[client(members.get(i))] = (Long.parseLong(members.get(i + 1)) - start) / TICK;
    }
    return Arrays.stream(since).boxed().toList();
  }

  static String value(int client) {
    return "token" + client + "@client";
  }

  /** Returns the client whose token the text contains. */
  static int client(String text) {
    return text.charAt(text.indexOf("token") + "token".length()) - '0';
  }

  private LeaseKey key(int client, long waitedMicros) {
    Turn turn = new Turn(OptionalLong.of(CLOCK.nanoTime() - 1_000 * waitedMicros), true, 0);
    return new LeaseKey(LOCK, kinds[client], "token" + client, LEASE_TIME, WAIT_TIME, turn);
  }

  private String member(int client) {
    LockKind kind = kinds[client];
    return "%s %s %s %s %s"
        .formatted(
            inbox(client).channel(),
            LEASE_TIME.toMillis(),
            WAIT_TIME.toMillis(),
            kind.equals(LockKind.MUTEX) ? "0" : kind.permits() + " " + kind.capacity(),
            value(client));
  }

  static ScriptArguments arguments(int client) {
    return new ScriptArguments("client", inbox(client), KEYS, CLOCK, Duration.ofSeconds(1));
  }

  static Inbox inbox(int client) {
    return new Inbox() {
      @Override
      public String channel() {
        return "inbox:" + client;
      }

      @Override
      public void listen(
          ServerProfile profile, Consumer<String> onMessage, Runnable onSubscribed) {}

      @Override
      public void close() {}
    };
  }
}
