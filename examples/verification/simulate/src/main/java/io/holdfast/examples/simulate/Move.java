package io.holdfast.examples.simulate;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.moving.MovingBackend;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.internal.protocol.RedisBackend;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.RedisNodeAdapter;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redlock.RedLocks;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of each client in a schedule that moves the locks. The first masters of the schedule
 * are the previous side, and the others are the current side.
 */
final class Move {

  /** Which sides a client uses. */
  enum State {
    OLD,
    MOVING,
    NEW
  }

  private final Schedule schedule;
  private final MovePlan plan;
  private final Timeline timeline;
  private final List<State> states = new ArrayList<>();

  /** When the last old or new client has stopped. */
  private long oneSidedUntilNanos = Long.MIN_VALUE / 2;

  Move(Schedule schedule, Timeline timeline) {
    this.schedule = schedule;
    this.plan = schedule.movePlan();
    this.timeline = timeline;
    for (int client = 0; client < Schedule.CLIENTS; client++) {
      states.add(plan.firstState(client));
    }
  }

  /**
   * Sets the state of a client's next process. Returns false if the manual forbids that step, as it
   * does in a reduced schedule that lacks an earlier step.
   */
  boolean deploy(int client, State next) {
    if (next != State.MOVING) {
      boolean hasOtherSide = states.stream().anyMatch(any -> any != next && any != State.MOVING);
      if (hasOtherSide || timeline.nowNanos() - oneSidedUntilNanos < plan.waitNanos()) {
        return false;
      }
    } else if (states.get(client) != State.MOVING) {
      oneSidedUntilNanos = timeline.nowNanos();
    }
    states.set(client, next);
    return true;
  }

  /** Creates a client in its state, and closes its links to a side that it does not use. */
  LockClient client(int index, String name, List<Link> links, Machine machine) {
    List<Link> previous = links.subList(0, plan.previousMasters());
    List<Link> current = links.subList(plan.previousMasters(), links.size());
    State state = states.get(index);
    if (state == State.MOVING) {
      return client(name, current, machine, () -> client(name, previous, machine, null));
    }
    (state == State.OLD ? current : previous).forEach(Link::close);
    return client(name, state == State.OLD ? previous : current, machine, null);
  }

  private LockClient client(
      String name, List<Link> side, Machine machine, @Nullable Supplier<LockClient> previous) {
    LockOptions options = LockOptions.builder().leaseTime(schedule.leaseTime()).build();
    if (side.size() > 1) {
      RedLocks.Builder quorum =
          RedLocks.builder().keyPrefix(World.KEY_PREFIX).owner(name).defaultOptions(options);
      return (previous == null ? quorum : quorum.previous(previous))
          .build(List.<RedisNode>copyOf(side), machine);
    }
    if (schedule.kind() == Schedule.Kind.MOVING_JOBS) {
      RedisBackend backend = backendForJobs(name, side.get(0), machine);
      return DefaultLockClient.create(
          previous == null
              ? backend
              : MovingBackend.open(
                  previous,
                  backend,
                  options.leaseTime(),
                  /* isKeyPrefixImplicit= */ false,
                  /* mayBlock= */ false),
          options,
          machine);
    }
    RedisLocks.Builder server =
        RedisLocks.builder()
            .keyPrefix(World.KEY_PREFIX)
            .owner(name)
            .defaultOptions(options)
            .requestTimeout(schedule.requestTimeout());
    return (previous == null ? server : server.previous(previous)).build(side.get(0), machine);
  }

  /** Adds scripts that return text, which a {@link RedisNode} lacks and a job's record needs. */
  private RedisBackend backendForJobs(String name, Link link, Machine machine) {
    Duration timeout = schedule.requestTimeout();
    RedisNodeAdapter node =
        new RedisNodeAdapter(link, World.KEY_PREFIX + ":inbox:" + name, machine, timeout);
    ScriptExecutor withText =
        (ScriptExecutor)
            Proxy.newProxyInstance(
                Move.class.getClassLoader(),
                new Class<?>[] {ScriptExecutor.class},
                (any, method, args) ->
                    method.getName().equals("read")
                        ? node.run((RedisScript) args[0], (String[]) args[1], (String[]) args[2])
                            .thenApply(ServerScripts::texts)
                        : method.invoke(node, args));
    RedisKeys keys = new RedisKeys(World.KEY_PREFIX);
    RedisBackend backend = new RedisBackend(withText, node, keys, machine, name, timeout, () -> {});
    backend.listen();
    return backend;
  }
}
