package io.holdfast.lock.redlock;

import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.spi.LeaseKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Builds the script calls of one client. The headers of the scripts describe the replies.
 *
 * @param keyPrefix the prefix of all keys
 * @param owner the client's name, for operators who look at a lock
 * @param inbox the channel on which nodes notify this client of released locks
 * @param fenced whether grants have a fencing token
 */
record NodeCommands(String keyPrefix, String owner, String inbox, boolean fenced) {

  private static final RedisScript VOTE = RedisScript.of(NodeCommands.class, "vote.lua");
  private static final RedisScript WITHDRAW = RedisScript.of(NodeCommands.class, "withdraw.lua");
  private static final RedisScript RAISE = RedisScript.of(NodeCommands.class, "raise.lua");
  private static final RedisScript INSPECT = RedisScript.of(NodeCommands.class, "inspect.lua");
  private static final RedisScript FORCE_RELEASE =
      RedisScript.of(NodeCommands.class, "force-release.lua");
  private static final RedisScript HEALTH = RedisScript.of(NodeCommands.class, "health.lua");
  private static final RedisScript RENEW = RedisScript.renewal();
  private static final String NO_WAIT = "0";

  /** Follows the key of a lock in the key of its waiters. */
  static final String WAITERS = ":waiters";

  /**
   * Requests the node's vote. If it refuses, it notifies a waiting client when the lock is
   * released.
   */
  ScriptCall vote(Attempt attempt, long minFencingToken) {
    return lock(attempt, attempt.key().leaseTime(), minFencingToken, waitMillis(attempt.key()));
  }

  /** Locks one more node for an attempt that has already been granted. Never waits. */
  ScriptCall reacquire(Attempt attempt, Duration leaseTime) {
    return lock(attempt, leaseTime, attempt.fencingToken(), NO_WAIT);
  }

  private ScriptCall lock(
      Attempt attempt, Duration leaseTime, long minFencingToken, String waitMillis) {
    LeaseKey key = attempt.key();
    String lock = lock(key.lockName());
    return new ScriptCall(
        VOTE,
        key.leaseTime(),
        new String[] {lock, waiters(lock), fencingCounter()},
        key.token(),
        Integer.toString(attempt.number()),
        owner,
        Long.toString(leaseTime.toMillis()),
        waitMillis,
        inbox,
        fenced ? Long.toString(minFencingToken) : "");
  }

  /**
   * Removes the lock and the waiter that this or an earlier attempt of the acquisition left on the
   * node.
   *
   * @param goesOn whether the acquisition makes another attempt, and therefore keeps its place in
   *     the queue
   */
  ScriptCall withdrawal(LeaseKey key, int attempt, boolean goesOn) {
    String lock = lock(key.lockName());
    return new ScriptCall(
        WITHDRAW,
        key.leaseTime(),
        new String[] {lock, waiters(lock)},
        key.token(),
        Integer.toString(attempt),
        waitMillis(key),
        inbox,
        goesOn ? "1" : "0");
  }

  /** Removes the locks and the waiters that several acquisitions left on the node. */
  ScriptCall withdrawal(List<LeaseKey> keys, int attempt, Duration usefulFor) {
    List<String> names = new ArrayList<>();
    List<String> args = new ArrayList<>();
    for (LeaseKey key : keys) {
      String lock = lock(key.lockName());
      Collections.addAll(names, lock, waiters(lock));
      Collections.addAll(args, key.token(), Integer.toString(attempt), waitMillis(key), inbox, "0");
    }
    return new ScriptCall(
        WITHDRAW, usefulFor, names.toArray(String[]::new), args.toArray(String[]::new));
  }

  /** Raises the node's fencing counter while the attempt's vote is in force. */
  ScriptCall raise(Attempt attempt, long fencingToken) {
    return new ScriptCall(
        RAISE,
        attempt.key().leaseTime(),
        new String[] {lock(attempt.key().lockName()), fencingCounter()},
        attempt.value(owner),
        Long.toString(fencingToken));
  }

  /** Renews the leases that the node still has. */
  ScriptCall renewal(List<RenewalItem> leases, Duration usefulFor) {
    String[] locks = new String[leases.size()];
    String[] args = new String[2 * leases.size()];
    for (int i = 0; i < locks.length; i++) {
      RenewalItem lease = leases.get(i);
      locks[i] = lock(lease.attempt().key().lockName());
      args[2 * i] = lease.attempt().value(owner);
      args[2 * i + 1] = (lease.mayShorten() ? "" : ">") + lease.leaseTime().toMillis();
    }
    return new ScriptCall(RENEW, usefulFor, locks, args);
  }

  /** Checks which of the leases the node has, with the replies of a renewal. Extends no lease. */
  ScriptCall verification(List<Attempt> leases, Duration usefulFor) {
    return renewal(
        leases.stream().map(lease -> new RenewalItem(lease, Duration.ZERO, true)).toList(),
        usefulFor);
  }

  /** A lease to renew: the attempt that was granted, and the values of its {@code Renewal}. */
  record RenewalItem(Attempt attempt, Duration leaseTime, boolean mayShorten) {}

  /** Checks that the node accepts the writes of a vote. */
  ScriptCall health(Duration usefulFor) {
    return new ScriptCall(HEALTH, usefulFor, new String[] {lock("health") + ":health"});
  }

  /** Reads the state of a lock for an operator. */
  ScriptCall inspect(String lockName) {
    return new ScriptCall(INSPECT, new String[] {lock(lockName), fencingCounter()});
  }

  /**
   * Releases a lock on behalf of its holder, for an operator.
   *
   * @param allClients the channel to which all clients are subscribed
   * @param digest releases it only if its value has this digest
   * @param fencingToken the fencing token to use up
   */
  ScriptCall forceRelease(String lockName, String allClients, long digest, long fencingToken) {
    String lock = lock(lockName);
    return new ScriptCall(
        FORCE_RELEASE,
        new String[] {lock, waiters(lock), fencingCounter()},
        allClients,
        lockName,
        Long.toString(digest),
        Long.toString(fencingToken));
  }

  /** Returns the key of the lock, which is the same as on a single Redis. */
  private String lock(String lockName) {
    return keyPrefix + ":{" + lockName + '}';
  }

  private static String waiters(String lock) {
    return lock + WAITERS;
  }

  /** Returns the key of the counter that all locks share. */
  private String fencingCounter() {
    return keyPrefix + ":fence";
  }

  /** Rounded up, because zero means that the acquisition does not wait. */
  private static String waitMillis(LeaseKey key) {
    return Long.toString(key.waitTime().plusNanos(999_999).toMillis());
  }
}
