package io.holdfast.lock.redis.internal.script;

import io.holdfast.lock.redis.RedisScript;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The scripts of the lock protocol, each with the files that it consists of. The files are
 * resources beside {@link RedisScript}; the header of the last one describes keys, arguments and
 * reply.
 */
public final class Scripts {

  private static final String FENCING = "fencing.lua";
  private static final String OWNER = "owner.lua";

  /** The files that the scripts of mutexes have in common. */
  private static final String MUTEX = "queue.lua fencing.lua grant.lua request.lua mutex.lua";

  /** The files that the scripts of the other locks have in common. */
  private static final String SHARED = "queue.lua fencing.lua request.lua watchers.lua shared.lua";

  /** The names of the files of each script, separated by blanks. */
  private static final Map<RedisScript, String> FILES = new ConcurrentHashMap<>();

  private static final Map<RedisScript, RedisScript> RESTRICTED = new ConcurrentHashMap<>();

  // ---- mutexes

  public static final RedisScript ACQUIRE = load("uncontended-acquire.lua", MUTEX, "acquire.lua");
  public static final RedisScript RELEASE = load("uncontended-release.lua", MUTEX, "release.lua");

  /** Releases a mutex and requests it again, or releases one that its client wanted to retain. */
  public static final RedisScript RELEASE_AND_ACQUIRE = load(MUTEX, "release.lua");

  public static final RedisScript RELEASE_MANY = load(MUTEX, "release-many.lua");
  public static final RedisScript END_RETENTION = load(MUTEX, "end-retention.lua");
  public static final RedisScript RENEW = load("renew.lua");
  public static final RedisScript RENEW_BY_DEADLINE = load(FENCING, "deadline.lua", "renew.lua");
  public static final RedisScript FORCE_RELEASE = load(MUTEX, OWNER, "force-release.lua");
  public static final RedisScript INSPECT = load(MUTEX, OWNER, "check-number.lua", "inspect.lua");
  public static final RedisScript IS_LOCKED = load("is-locked.lua");
  public static final RedisScript READ_LOCKS = load(FENCING, OWNER, "read-locks.lua");
  public static final RedisScript NOTIFY = load("check-number.lua", "notify.lua");
  public static final RedisScript ASK_CLIENTS = load("ask-clients.lua");
  public static final RedisScript ANSWER_CLIENT = load("answer-client.lua");
  public static final RedisScript ASK_HOLDER =
      load("check-number.lua", "lock-state.lua", "ask-holder.lua");
  public static final RedisScript ANSWER_HOLDER =
      load("check-number.lua", "lock-state.lua", "answer-holder.lua");
  public static final RedisScript UNTRACK = load("untrack.lua");

  // ---- other synchronizers

  public static final RedisScript SHARED_ACQUIRE = load(SHARED, "shared-acquire.lua");
  public static final RedisScript SHARED_RELEASE = load(SHARED, "shared-release.lua");
  public static final RedisScript SHARED_RENEW = load(SHARED, "shared-renew.lua");
  public static final RedisScript SHARED_RENEW_BY_DEADLINE =
      load(SHARED, "deadline.lua", "shared-renew.lua");
  public static final RedisScript SHARED_IS_LOCKED = load(FENCING, "shared-is-locked.lua");
  public static final RedisScript EXCHANGE = load(SHARED, "exchange.lua");
  public static final RedisScript INSPECT_SHARED = load(SHARED, "inspect-shared.lua");
  public static final RedisScript FORCE_RELEASE_SHARED =
      load(SHARED, OWNER, "force-release-shared.lua");
  public static final RedisScript PERMITS = load(SHARED, "permits.lua");
  public static final RedisScript LEADER = load(SHARED, "leader.lua");
  public static final RedisScript LATCH = load(FENCING, "watchers.lua", "latch.lua");
  public static final RedisScript JOB = load(FENCING, "job.lua");

  // ---- checks

  public static final RedisScript POLL = load("check-number.lua", "lock-state.lua", "poll.lua");
  public static final RedisScript PROBE_KEYS = load("probe-keys.lua");
  public static final RedisScript CLOCK = load(FENCING, "clock.lua");
  public static final RedisScript STILL_HELD = load("still-held.lua");
  public static final RedisScript RAISE_COUNTER = load(FENCING, "raise-counter.lua");
  public static final RedisScript RIGHTS = load("rights.lua");

  private Scripts() {}

  /** Returns whether the script tries what a server may refuse, so that a refusal is no news. */
  public static boolean isProbe(RedisScript script) {
    return script == RIGHTS || script == PROBE_KEYS;
  }

  /** Returns the variant of one of these scripts for the {@link RestrictedExecutor}. */
  static RedisScript restricted(RedisScript script) {
    return RESTRICTED.computeIfAbsent(script, any -> load("restricted.lua " + FILES.get(script)));
  }

  /** Loads a script. An argument may name several files, separated by blanks. */
  private static RedisScript load(String... parts) {
    String files = String.join(" ", parts);
    RedisScript script = RedisScript.of(RedisScript.class, files.split(" "));
    FILES.put(script, files);
    return script;
  }
}
