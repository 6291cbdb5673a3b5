package io.holdfast.lock.redis.states;

import io.holdfast.lock.redis.states.LockState.Client;
import io.holdfast.lock.redis.states.LockState.Phase;
import io.holdfast.lock.redis.states.LockState.Transit;
import io.holdfast.lock.spi.LockKind;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Clients that compete for one lock, with the scripts that ship. Each step is one request, reply,
 * message, loss or expiry.
 */
final class LockModel implements StateSearch.Model<LockState> {

  /** Any number of requests, replies and messages may be lost or delayed. */
  static final int UNLIMITED = 7;

  private final LockKind[] kinds;
  private final int faults;
  private final boolean isClockBehind;
  private final LockScripts scripts;

  /**
   * Creates a model.
   *
   * @param scripts can change the text of each script to plant a bug
   * @param faults how many requests, replies and messages may be lost or delayed
   * @param isClockBehind whether the server's clock was set back, so that fencing tokens depend on
   *     the counter alone. Then a second lock, which shares the counter, is acquired at any time
   * @param kinds what each client requests; all of one type
   */
  LockModel(UnaryOperator<String> scripts, int faults, boolean isClockBehind, LockKind... kinds) {
    this.kinds = kinds.clone();
    this.faults = faults;
    this.isClockBehind = isClockBehind;
    this.scripts = new LockScripts(scripts, isClockBehind, kinds);
  }

  @Override
  public LockState first() {
    List<LockKind> groups = Arrays.stream(kinds).distinct().toList();
    return new LockState(Arrays.stream(kinds).mapToInt(groups::indexOf).toArray(), faults);
  }

  @Override
  public Object key(LockState state) {
    return state.key();
  }

  // ---- what must be true

  @Override
  public @Nullable String violation(LockState state) {
    if (state.violation != null) {
      return state.violation;
    }
    long held = 0;
    for (int i = 0; i < kinds.length; i++) {
      held += state.clients[i].phase == Phase.HOLDING ? kinds[i].permits() : 0;
    }
    if (held > kinds[0].capacity()) {
      return "clients hold more than there is";
    }
    for (Client client : state.clients) {
      boolean isKnown = client.isQueued() || client.isHolder;
      boolean isQuiet = client.acquire == Transit.NONE && client.message == Transit.NONE;
      if (client.phase == Phase.WAITING && isQuiet && !isKnown && !client.lostReply) {
        return "a waiter is forgotten";
      }
      if (client.phase == Phase.ENDING && client.isQuiet() && !client.releases && isKnown) {
        return "an acquisition that has ended stays in Redis";
      }
    }
    return null;
  }

  /** Returns whether the first waiter could have what it waits for. */
  private boolean isFirstWaiterIdle(LockState state) {
    long free = kinds[0].capacity();
    int first = -1;
    for (int i = 0; i < kinds.length; i++) {
      Client client = state.clients[i];
      free -= client.isHolder ? kinds[i].permits() : 0;
      if (client.isQueued()
          && (first < 0 || client.queuedSince < state.clients[first].queuedSince)) {
        first = i;
      }
    }
    return first >= 0 && kinds[first].permits() <= free;
  }

  // ---- steps

  @Override
  public void next(LockState state, BiConsumer<String, LockState> steps) {
    if (isClockBehind) {
      LockState after = new LockState(state);
      scripts.acquireOtherLock(after);
      steps.accept("another lock is acquired", after.normalized());
    }
    for (int i = 0; i < kinds.length; i++) {
      int at = i;
      Client client = state.clients[i];
      Steps next =
          (name, change) -> {
            LockState after = new LockState(state);
            change.accept(after);
            steps.accept(name + " " + at, after.normalized());
          };
      clientSteps(client, at, next);
      networkSteps(client, at, next);
      if (state.faults > 0) {
        faultSteps(client, at, next);
      }
      if (client.isHolder && client.phase != Phase.HOLDING) {
        next.add("lease expires", after -> expire(after.clients[at]));
      }
    }
  }

  /** Takes a step and its effect on a copy of the state. */
  private interface Steps {
    void add(String name, Consumer<LockState> change);
  }

  private static void clientSteps(Client client, int at, Steps next) {
    switch (client.phase) {
      case IDLE -> next.add("acquire", after -> begin(after, at));
      case WAITING -> {
        next.add("cancel", after -> end(after.clients[at]));
        if (client.acquire == Transit.NONE) {
          next.add("poll", after -> after.clients[at].acquire = Transit.REQUEST);
        }
      }
      case HOLDING -> next.add("release", after -> end(after.clients[at]));
      default -> {}
    }
  }

  private static void begin(LockState state, int at) {
    Client client = state.clients[at];
    client.phase = Phase.WAITING;
    client.acquire = Transit.REQUEST;
    client.since = 1 + state.latest();
  }

  private static void end(Client client) {
    client.phase = Phase.ENDING;
    client.releases = true;
    client.repeats = false;
  }

  private static void expire(Client client) {
    client.isHolder = false;
    client.acquire = client.acquire == Transit.GRANTED ? Transit.EXPIRED : client.acquire;
    client.message = client.message == Transit.GRANTED ? Transit.EXPIRED : client.message;
  }

  private void networkSteps(Client client, int at, Steps next) {
    if (client.acquire == Transit.REQUEST) {
      next.add("request runs", after -> runAcquire(after, at, true));
    } else if (client.acquire != Transit.NONE) {
      next.add("reply", after -> reply(after, at));
    }
    if (client.late) {
      next.add("delayed request runs", after -> runAcquire(after, at, false));
    }
    if (client.releases && client.acquire != Transit.REQUEST) {
      next.add("release runs", after -> runRelease(after, at));
    }
    if (client.message != Transit.NONE) {
      next.add("message", after -> message(after, at));
    }
  }

  private static void faultSteps(Client client, int at, Steps next) {
    Steps fault =
        (name, change) ->
            next.add(
                name,
                after -> {
                  after.faults -= after.faults == UNLIMITED ? 0 : 1;
                  change.accept(after);
                });
    if (client.acquire == Transit.REQUEST) {
      fault.add("request is lost", after -> reconnect(after.clients[at], false));
      fault.add("request is delayed", after -> reconnect(after.clients[at], true));
    } else if (client.acquire != Transit.NONE) {
      fault.add("reply is lost", after -> reconnect(after.clients[at], false));
    }
    if (client.message != Transit.NONE) {
      fault.add("message is lost", after -> loseMessage(after.clients[at]));
    }
  }

  /** The connection for commands is replaced; the client has no reply to its request. */
  private static void reconnect(Client client, boolean mayRun) {
    client.late |= mayRun;
    client.lostReply = true;
    client.repeats = false;
    client.acquire = client.phase == Phase.WAITING ? Transit.REQUEST : Transit.NONE;
    client.releases |= client.phase == Phase.ENDING;
  }

  private void reply(LockState state, int at) {
    Client client = state.clients[at];
    Transit reply = client.acquire;
    client.acquire = Transit.NONE;
    if (client.phase == Phase.ENDING) {
      client.releases = true; // It may have acquired the lock again.
    } else if (client.phase == Phase.WAITING && reply == Transit.GRANTED) {
      hold(state, at, client.repliedToken);
    } else if (client.phase == Phase.WAITING && (reply == Transit.EXPIRED || client.repeats)) {
      request(client);
    }
  }

  private void message(LockState state, int at) {
    Client client = state.clients[at];
    Transit message = client.message;
    client.message = Transit.NONE;
    if (client.phase == Phase.WAITING && message == Transit.GRANTED) {
      hold(state, at, client.messageToken);
    } else {
      request(client);
    }
  }

  /** Sends a request if the client waits, now or after the reply to the one in flight. */
  private static void request(Client client) {
    client.repeats = client.phase == Phase.WAITING && client.acquire != Transit.NONE;
    if (client.phase == Phase.WAITING && !client.repeats) {
      client.acquire = Transit.REQUEST;
    }
  }

  /** A message is lost only with its subscription, after which the client sends a request. */
  private static void loseMessage(Client client) {
    client.message = Transit.NONE;
    request(client);
  }

  private void hold(LockState state, int at, long token) {
    Client client = state.clients[at];
    client.phase = Phase.HOLDING;
    client.repeats = false;
    boolean isExclusive = kinds[at].permits() == kinds[at].capacity();
    if (token <= state.newestExclusive || (isExclusive && token <= state.newestShared)) {
      state.violation = "a fencing token is not greater than that of an earlier lease";
    }
    if (isExclusive) {
      state.newestExclusive = token;
    } else {
      state.newestShared = Math.max(state.newestShared, token);
    }
  }

  // ---- scripts

  private void runAcquire(LockState state, int at, boolean hasReply) {
    List<Long> answer = scripts.acquire(state, at);
    Client client = state.clients[at];
    boolean isGranted = answer.get(0) == 1;
    if (hasReply) {
      client.acquire = isGranted ? Transit.GRANTED : Transit.TAKEN;
      client.repliedToken = isGranted ? answer.get(1) : 0;
    } else {
      client.late = false;
    }
    if (!state.isHeld()) {
      state.violation = "a free lock was not granted";
    }
  }

  private void runRelease(LockState state, int at) {
    boolean wasHolder = state.clients[at].isHolder;
    scripts.release(state, at);
    Client client = state.clients[at];
    // The second release is sent when no earlier request can run any more.
    client.releases = client.lostReply;
    client.late &= client.lostReply;
    client.lostReply = false;
    if (wasHolder && isFirstWaiterIdle(state)) {
      state.violation = "a released lock was not handed over";
    }
  }
}
