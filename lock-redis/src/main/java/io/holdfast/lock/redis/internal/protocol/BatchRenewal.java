package io.holdfast.lock.redis.internal.protocol;

import io.holdfast.lock.engine.runtime.RenewalReplies;
import io.holdfast.lock.redis.internal.script.ClusterSlots;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.Renewal.Shortening;
import io.holdfast.lock.spi.RenewalReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Renews many leases with few commands. One script renews all mutexes of a slot, and another one
 * all other locks. Then the renewed locks are tracked again, because a renewal ends that.
 *
 * <p>A renewal that shortens a lease is rare. It is sent alone, in two steps. The first step renews
 * the lock for at least the new time, and reads the server's clock. The second step shortens the
 * lock, with a deadline. So the lease survives on a network that is too slow for the second step.
 */
public final class BatchRenewal {

  /** The reply of renew.lua for a lock that was renewed, but may no longer be retained. */
  public static final int RETENTION_ENDED = 5;

  /** The reply of deadline.lua for a request that has not run. */
  private static final List<Long> NOT_RENEWED = List.of(4L);

  private final ScriptExecutor redis;
  private final RedisKeys keys;
  private final ScriptArguments arguments;
  private final TrackedLocks trackedLocks;
  private final Recalls recalls;
  private final ShorteningDeadlines deadlines;

  BatchRenewal(
      ScriptExecutor redis,
      RedisKeys keys,
      ScriptArguments arguments,
      TrackedLocks trackedLocks,
      Recalls recalls,
      ShorteningDeadlines deadlines) {
    this.redis = redis;
    this.keys = keys;
    this.arguments = arguments;
    this.trackedLocks = trackedLocks;
    this.recalls = recalls;
    this.deadlines = deadlines;
  }

  /** Returns a reply for each lease, in the same order. Fails if no command got a reply. */
  CompletionStage<List<RenewalReply>> of(List<Renewal> renewals) {
    deadlines.onRenewals(renewals);
    int first = batchKey(renewals.get(0).key());
    if (renewals.stream().allMatch(one -> !isSentAlone(one) && batchKey(one.key()) == first)) {
      return send(renewals);
    }
    Map<Integer, List<Integer>> parts = new TreeMap<>();
    for (int i = 0; i < renewals.size(); i++) {
      Renewal renewal = renewals.get(i);
      int part = isSentAlone(renewal) ? -1 - i : batchKey(renewal.key());
      parts.computeIfAbsent(part, any -> new ArrayList<>()).add(i);
    }
    return sendAll(renewals, parts.values());
  }

  /** Behind a sharding proxy, even two locks of one slot can be on different shards. */
  private boolean isSentAlone(Renewal renewal) {
    return needsDeadline(renewal) || keys.profile().hasHiddenShards();
  }

  private static boolean needsDeadline(Renewal renewal) {
    return renewal.shortening() == Shortening.UNLESS_LATE && !renewal.leaseTime().isZero();
  }

  private int batchKey(LeaseKey key) {
    int group = ScriptArguments.isMutex(key) ? 0 : 1;
    return group * ClusterSlots.COUNT + keys.slot(key.lockName());
  }

  /** Sends one command for each part. A failed one does not affect the leases of the others. */
  private CompletionStage<List<RenewalReply>> sendAll(
      List<Renewal> renewals, Collection<List<Integer>> parts) {
    RenewalReply[] replies = new RenewalReply[renewals.size()];
    Arrays.fill(replies, RenewalReply.FAILED);
    List<CompletableFuture<?>> sent = new ArrayList<>();
    for (List<Integer> part : parts) {
      sent.add(
          send(part.stream().map(renewals::get).toList())
              .thenAccept(some -> {
                for (int i = 0; i < part.size(); i++) {
                  replies[part.get(i)] = some.get(i);
                }
              })
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
        .handle((done, failure) -> {
          if (sent.stream().allMatch(CompletableFuture::isCompletedExceptionally)) {
            throw (CompletionException) failure; // As allOf promises.
          }
          return new RenewalReplies(List.of(replies), failure);
        });
  }

  private CompletionStage<List<RenewalReply>> send(List<Renewal> renewals) {
    Renewal first = renewals.get(0);
    if (needsDeadline(first)) {
      return renewAndShorten(first);
    }
    List<LeaseKey> leases = renewals.stream().map(Renewal::key).toList();
    return run(renewals, leases).thenApply(codes -> onReply(leases, codes));
  }

  private List<RenewalReply> onReply(List<LeaseKey> leases, List<Long> codes) {
    List<RenewalReply> replies = replies(codes, leases.size());
    trackedLocks.onRenewed(leases, replies);
    for (int i = 0; i < codes.size(); i++) {
      if (codes.get(i) == RETENTION_ENDED) {
        recalls.onEndedByAnother(leases.get(i));
      }
    }
    return replies;
  }

  private CompletionStage<List<Long>> run(List<Renewal> renewals, List<LeaseKey> leases) {
    return ScriptArguments.isMutex(leases.get(0))
        ? sendMutexes(renewals, leases)
        : redis.run(
            Scripts.SHARED_RENEW, keys.renewedShared(leases), arguments.renewShared(renewals));
  }

  /**
   * Fails if either step has no reply, because the engine must then expect that the request runs
   * late.
   */
  private CompletionStage<List<RenewalReply>> renewAndShorten(Renewal renewal) {
    List<LeaseKey> lease = List.of(renewal.key());
    Renewal atLeast = new Renewal(renewal.key(), renewal.leaseTime(), Shortening.NEVER);
    CompletionStage<List<Long>> renewed = run(List.of(atLeast), lease);
    return deadlines
        .of(renewal)
        .thenCompose(deadline ->
            deadline.isEmpty()
                ? renewed.thenApply(first -> onFirstStepOnly(lease, first))
                : shorten(renewal, deadline.getAsLong())
                    .thenCombine(renewed, (second, first) -> onBothSteps(renewal, first, second)));
  }

  private List<RenewalReply> onBothSteps(
      Renewal renewal, List<Long> renewed, List<Long> shortened) {
    List<LeaseKey> lease = List.of(renewal.key());
    if (!shortened.equals(NOT_RENEWED)) {
      return onReply(lease, shortened);
    }
    if (reply(renewed.get(0)) == RenewalReply.RENEWED) {
      deadlines.reportTooSlow(renewal);
    }
    return onFirstStepOnly(lease, renewed);
  }

  private List<RenewalReply> onFirstStepOnly(List<LeaseKey> lease, List<Long> codes) {
    RenewalReply reply = onReply(lease, codes).get(0);
    return List.of(reply == RenewalReply.RENEWED ? RenewalReply.NOT_SHORTENED : reply);
  }

  private CompletionStage<List<Long>> shorten(Renewal renewal, long deadline) {
    List<LeaseKey> lease = List.of(renewal.key());
    return ScriptArguments.isMutex(renewal.key())
        ? redis.run(
            Scripts.RENEW_BY_DEADLINE,
            keys.locks(lease),
            with(arguments.renewMutexes(List.of(renewal), recalls::isRetainable), deadline))
        : redis.run(
            Scripts.SHARED_RENEW_BY_DEADLINE,
            keys.renewedShared(lease),
            with(arguments.renewShared(List.of(renewal)), deadline));
  }

  private static String[] with(String[] args, long deadline) {
    String[] all = Arrays.copyOf(args, args.length + 1);
    all[args.length] = Long.toString(deadline);
    return all;
  }

  private CompletionStage<List<Long>> sendMutexes(List<Renewal> renewals, List<LeaseKey> leases) {
    Renewal first = renewals.get(0);
    boolean areAlike =
        renewals.stream()
            .allMatch(one ->
                ScriptArguments.haveSameTime(one, first) && !recalls.isRetainable(one.key()));
    return areAlike
        ? redis.runForAll(
            Scripts.RENEW,
            keys.lockWords(leases),
            arguments.values(leases),
            arguments.leaseTime(first))
        : redis.run(
            Scripts.RENEW,
            keys.locks(leases),
            arguments.renewMutexes(renewals, recalls::isRetainable));
  }

  /** Returns the reply for each lease; renew.lua returns a single code if all were renewed. */
  private static List<RenewalReply> replies(List<Long> codes, int count) {
    return codes.size() < count
        ? Collections.nCopies(count, reply(codes.get(0)))
        : codes.stream().map(BatchRenewal::reply).toList();
  }

  private static RenewalReply reply(long code) {
    return switch ((int) code) {
      case 1, RETENTION_ENDED -> RenewalReply.RENEWED;
      case 2 -> RenewalReply.NOT_OWNER;
      case 3 -> RenewalReply.GONE;
      default -> RenewalReply.FAILED;
    };
  }
}
