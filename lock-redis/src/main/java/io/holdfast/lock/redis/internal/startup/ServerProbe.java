package io.holdfast.lock.redis.internal.startup;

import io.holdfast.lock.redis.Hazard;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.RestrictedExecutor;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.redis.internal.script.ServerProfile;
import io.holdfast.lock.redis.internal.script.ServerProfile.KeyRule;
import io.holdfast.lock.spi.BackendException;
import io.holdfast.lock.spi.BlockingWait;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out what scripts may do on a server, by trying it when a client connects. It takes three
 * round trips, four behind a sharding proxy, or one in a cluster. What cannot be tried counts as it
 * does on an open source Redis.
 *
 * <p>A proxy may send each script to the shard of its first key, and check nothing. So one script
 * writes a marker, and scripts with other first keys look for it. Each step waits for the one
 * before, because a proxy need not keep the order of requests for different keys.
 *
 * @param keys the keys, with the profile that the connection has shown
 * @param inbox the channel of this client, which is unique
 */
record ServerProbe(ScriptExecutor redis, RedisKeys keys, String inbox) {

  private static final Logger LOG = LoggerFactory.getLogger(ServerProbe.class);

  /** All of them are on the marker's shard with a probability of 1 in 65,536, for two shards. */
  private static final int READS = 16;

  private static final long REFUSED = -1;
  private static final long UNAVAILABLE = -2;
  private static final String UNCHECKED =
      "Could not check what scripts may do at {}, so it counts as an open source Redis: {}";

  /**
   * The findings.
   *
   * @param hazards the permissions that the user lacks
   */
  record Result(ServerProfile profile, List<Hazard> hazards) {}

  /**
   * Probes the server, and logs how it differs from an open source Redis. A late reply gets a
   * second attempt, because the result counts for as long as the client lives.
   *
   * @throws BackendException if no lock can be acquired
   */
  Result run() {
    for (int attempt = 1; ; attempt++) {
      try {
        return probe();
      } catch (CompletionException e) {
        if (isRefusal(e)) {
          throw RightsCheck.explained(Failures.at(redis.address(), e));
        }
        if (attempt == 2 || !Failures.isTimeout(e)) {
          LOG.info(UNCHECKED, redis.address(), Failures.root(e).getMessage());
          return new Result(keys.profile(), List.of());
        }
      }
    }
  }

  private Result probe() {
    String[] lock = keys.mutex("rights-check");
    CompletionStage<List<String>> asked = redis.read(Scripts.RIGHTS, lock, inbox);
    KeyRule rule = keys.profile().isSharded() ? keys.profile().keyRule() : findKeyRule();
    RightsCheck rights = new RightsCheck(redis.address(), BlockingWait.join(asked));
    List<Hazard> hazards = rights.hazards(lock[0]);
    // The shards behind a proxy may not forward messages to each other.
    boolean deliversMessages =
        rights.allows("PUBLISH") && rule != KeyRule.FIRST_KEY && rule != KeyRule.ONE_LOCK;
    ServerProfile found = new ServerProfile(rule, rights.allows("TIME"), deliversMessages);
    if (!found.hasTime()
        && join(new RestrictedExecutor(redis).run(Scripts.CLOCK, lock)) == REFUSED) {
      throw rights.noLockWithout("TIME", "6.2");
    }
    if (!found.equals(keys.profile())) {
      LOG.info("Adapting to the Redis at {}.{}", redis.address(), differences(found));
    }
    return new Result(found, hazards);
  }

  /**
   * Needs no vendor's error text: a refusal counts if the same script runs with the marker alone.
   */
  private KeyRule findKeyRule() {
    String marker = probeKey(inbox.substring(inbox.lastIndexOf(':') + 1));
    CompletionStage<List<Long>> written = step("write", marker);
    CompletionStage<List<Long>> undeclared = readCounter(marker);
    try {
      BlockingWait.join(written);
    } catch (CompletionException e) {
      if (isRefusal(e)) {
        return KeyRule.ANY;
      }
      throw e;
    }
    List<CompletionStage<List<Long>>> sent =
        IntStream.range(0, READS).mapToObj(i -> step("read", probeKey("" + i), marker)).toList();
    List<Long> reads = sent.stream().map(ServerProbe::join).toList();
    // A miss proves nothing if the marker was not written, or was evicted or lost in a failover.
    boolean hasLasted = join(step("delete", marker)) == 1;
    if (reads.contains(REFUSED) || (hasLasted && reads.contains(0L))) {
      return findRuleOfShards();
    }
    return join(undeclared) == REFUSED ? KeyRule.DECLARED : KeyRule.ANY;
  }

  /**
   * Where every shard allows it, clients of earlier versions use one undeclared fencing counter on
   * each. That counter can be ahead of the clock, so tokens would fall with any other counter.
   */
  private KeyRule findRuleOfShards() {
    List<CompletionStage<List<Long>>> sent =
        IntStream.range(0, READS).mapToObj(i -> readCounter(probeKey("" + i))).toList();
    return sent.stream().map(ServerProbe::join).toList().contains(REFUSED)
        ? KeyRule.ONE_LOCK
        : KeyRule.FIRST_KEY;
  }

  /** Reads the fencing counter on the shard of the key, without declaring the counter. */
  private CompletionStage<List<Long>> readCounter(String key) {
    String counter = keys.fencingCounterOf("rights-check");
    return redis.run(Scripts.PROBE_KEYS, new String[] {key}, "undeclared", counter);
  }

  private String probeKey(String hashTag) {
    return keys.lock(hashTag) + ":probe";
  }

  private CompletionStage<List<Long>> step(String name, String... scriptKeys) {
    return redis.run(Scripts.PROBE_KEYS, scriptKeys, name);
  }

  /** Returns the number in the reply, {@link #REFUSED} or {@link #UNAVAILABLE}. */
  private static long join(CompletionStage<List<Long>> reply) {
    try {
      return BlockingWait.join(reply).get(0);
    } catch (CompletionException e) {
      return isRefusal(e) ? REFUSED : UNAVAILABLE;
    }
  }

  private static boolean isRefusal(CompletionException e) {
    return e.getCause() instanceof BackendException failure && !failure.isRetryable();
  }

  private static String differences(ServerProfile profile) {
    return (profile.keyRule() == KeyRule.DECLARED ? " Scripts must declare all keys." : "")
        + (profile.hasHiddenShards() ? " It has shards, so each script uses one lock." : "")
        + (profile.hasTime() ? "" : " Scripts cannot run TIME, so they read the clock from a key.")
        + (profile.deliversMessages() ? "" : " Messages may not arrive, so waiters poll.");
  }
}
