package io.holdfast.lock.redis.internal.script;

import io.holdfast.lock.redis.RedisScript;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The scripts of the lock protocol, each with the files that it consists of. The files are
 * resources below the package of {@link RedisScript}; the header of the last one describes keys,
 * arguments and reply.
 *
 * <pre>
 * folder  contents
 * mutex   the mutex. Start with uncontended-acquire.lua and uncontended-release.lua
 * shared  read-write locks, semaphores, elections and latches
 * lease   steps that are the same for all kinds of locks
 * job     the record of a scheduled job
 * admin   inspection, lists and forced releases
 * probe   questions about the server
 * common  no whole scripts, but the fragments that scripts include
 * </pre>
 */
public final class Scripts {

  private static final String FENCING = "common/fencing.lua";
  private static final String OWNER = "common/owner.lua";
  private static final String SCORE = "common/score.lua";
  private static final String LOCK_STATE = SCORE + " common/check-number.lua common/lock-state.lua";

  /** The files that the scripts of mutexes have in common. */
  private static final String MUTEX =
      "common/queue.lua common/fencing.lua common/grant.lua common/request.lua common/mutex.lua";

  /** The files that the scripts of the other locks have in common. */
  private static final String SHARED =
      "common/queue.lua common/fencing.lua common/request.lua common/watchers.lua"
          + " common/shared.lua";

  /** The names of the files of each script, separated by blanks. */
  private static final Map<RedisScript, String> FILES = new ConcurrentHashMap<>();

  private static final Map<RedisScript, RedisScript> RESTRICTED = new ConcurrentHashMap<>();

  // ---- mutexes

  public static final RedisScript ACQUIRE =
      load("mutex/uncontended-acquire.lua", MUTEX, "mutex/acquire.lua");
  public static final RedisScript RELEASE =
      load("mutex/uncontended-release.lua", MUTEX, "mutex/release.lua");

  /** Releases a mutex and requests it again, or releases one that its client wanted to retain. */
  public static final RedisScript RELEASE_AND_ACQUIRE = load(MUTEX, "mutex/release.lua");

  public static final RedisScript RELEASE_MANY = load(MUTEX, "mutex/release-many.lua");
  public static final RedisScript END_RETENTION = load(MUTEX, "mutex/end-retention.lua");
  public static final RedisScript RENEW = load("mutex/renew.lua");
  public static final RedisScript RENEW_BY_DEADLINE =
      load(FENCING, "common/deadline.lua", "mutex/renew.lua");
  public static final RedisScript FORCE_RELEASE = load(MUTEX, OWNER, "admin/force-release.lua");
  public static final RedisScript INSPECT =
      load(MUTEX, OWNER, "common/check-number.lua", SCORE, "admin/inspect.lua");
  public static final RedisScript IS_LOCKED = load("mutex/is-locked.lua");
  public static final RedisScript READ_LOCKS = load(FENCING, OWNER, "admin/read-locks.lua");
  public static final RedisScript NOTIFY = load("common/check-number.lua", "admin/notify.lua");
  public static final RedisScript ASK_CLIENTS = load("admin/ask-clients.lua");
  public static final RedisScript ANSWER_CLIENT = load("admin/answer-client.lua");
  public static final RedisScript ASK_HOLDER = load(LOCK_STATE, "admin/ask-holder.lua");
  public static final RedisScript ANSWER_HOLDER = load(LOCK_STATE, "admin/answer-holder.lua");
  public static final RedisScript UNTRACK = load("lease/untrack.lua");

  // ---- other synchronizers

  public static final RedisScript SHARED_ACQUIRE = load(SHARED, "shared/shared-acquire.lua");
  public static final RedisScript SHARED_RELEASE = load(SHARED, "shared/shared-release.lua");
  public static final RedisScript SHARED_RENEW = load(SHARED, "shared/shared-renew.lua");
  public static final RedisScript SHARED_RENEW_BY_DEADLINE =
      load(SHARED, "common/deadline.lua", "shared/shared-renew.lua");
  public static final RedisScript SHARED_IS_LOCKED = load(FENCING, "shared/shared-is-locked.lua");
  public static final RedisScript EXCHANGE = load(SHARED, "shared/exchange.lua");
  public static final RedisScript INSPECT_SHARED = load(SHARED, SCORE, "admin/inspect-shared.lua");
  public static final RedisScript FORCE_RELEASE_SHARED =
      load(SHARED, OWNER, "admin/force-release-shared.lua");
  public static final RedisScript PERMITS = load(SHARED, "shared/permits.lua");
  public static final RedisScript LEADER = load(SHARED, "shared/leader.lua");
  public static final RedisScript LATCH = load(FENCING, "common/watchers.lua", "shared/latch.lua");
  public static final RedisScript JOB = load(FENCING, "job/job.lua");

  // ---- checks

  public static final RedisScript POLL = load(LOCK_STATE, "lease/poll.lua");
  public static final RedisScript PROBE_KEYS = load("probe/probe-keys.lua");
  public static final RedisScript CLOCK = load(FENCING, "probe/clock.lua");
  public static final RedisScript HEALTH = load("probe/health.lua");
  public static final RedisScript STILL_HELD = load("lease/still-held.lua");
  public static final RedisScript RAISE_COUNTER = load(FENCING, "lease/raise-counter.lua");
  public static final RedisScript RIGHTS = load("probe/rights.lua");

  private Scripts() {}

  /** Returns whether the script tries what a server may refuse, so that a refusal is no news. */
  public static boolean isProbe(RedisScript script) {
    return script == RIGHTS || script == PROBE_KEYS;
  }

  /** Returns the variant of one of these scripts for the {@link RestrictedExecutor}. */
  static RedisScript restricted(RedisScript script) {
    return RESTRICTED.computeIfAbsent(
        script, any -> load("common/restricted.lua " + FILES.get(script)));
  }

  /** Loads a script. An argument may name several files, separated by blanks. */
  private static RedisScript load(String... parts) {
    String files = String.join(" ", parts);
    RedisScript script = RedisScript.of(RedisScript.class, files.split(" "));
    FILES.put(script, files);
    return script;
  }
}
