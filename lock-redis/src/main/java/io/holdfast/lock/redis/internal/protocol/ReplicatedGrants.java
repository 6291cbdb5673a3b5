package io.holdfast.lock.redis.internal.protocol;

import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.BatchReply;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.LeaseKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Passes each grant of the master on to its acquisition: at once, or after enough replicas have
 * acknowledged it.
 *
 * <p>A grant that is not acknowledged counts as a lost reply: the acquisition repeats its request
 * with the same token until its deadline, and then releases whatever the master may have granted.
 * This class releases nothing itself, because a late release could remove a later grant of the same
 * token.
 */
final class ReplicatedGrants implements AutoCloseable {

  private volatile @Nullable ReplicaAcknowledger replicas;

  /** Makes all later grants wait for replicas. */
  void await(ReplicaAcknowledger acknowledger) {
    replicas = acknowledger;
  }

  /** Returns whether grants wait for replicas. */
  boolean areAwaited() {
    return replicas != null;
  }

  /** Returns the reply to a request; a grant in it only after replicas have acknowledged it. */
  CompletionStage<AcquireReply> acknowledged(LeaseKey key, CompletionStage<AcquireReply> answer) {
    ReplicaAcknowledger acknowledger = replicas;
    return acknowledger == null
        ? answer
        : answer.thenCompose(reply ->
            switch (reply) {
              case AcquireReply.Granted grant -> acknowledger.acknowledged(key, grant);
              case AcquireReply.Taken _ -> CompletableFuture.completedStage(reply);
            });
  }

  /** Returns the reply for several mutexes, after replicas have acknowledged each grant in it. */
  CompletionStage<BatchReply> acknowledged(List<LeaseKey> keys, BatchReply reply) {
    ReplicaAcknowledger acknowledger = replicas;
    if (acknowledger == null) {
      return CompletableFuture.completedStage(reply);
    }
    List<CompletableFuture<AcquireReply>> all = new ArrayList<>();
    for (AcquireReply.Granted grant : reply.grants()) {
      all.add(acknowledger.acknowledged(keys.get(all.size()), grant).toCompletableFuture());
    }
    return Stages.allOf(all.stream())
        .thenApply(done -> all.stream().map(one -> (AcquireReply.Granted) one.join()).toList())
        .thenApply(grants -> new BatchReply(grants, reply.free(), reply.isRetained()));
  }

  /** Returns the reply after replicas have acknowledged a receipt: see reservation.lua. */
  <T> CompletionStage<T> afterReceipt(LeaseKey request, String receipt, T reply) {
    ReplicaAcknowledger acknowledger = replicas;
    return acknowledger == null
        ? CompletableFuture.completedStage(reply)
        : acknowledger.acknowledged(request, receipt, "1").thenApply(count -> reply);
  }

  /** Returns a listener that delays each grant which arrives as a message in the same way. */
  GrantListener acknowledged(LeaseKey key, GrantListener listener) {
    ReplicaAcknowledger acknowledger = replicas;
    return acknowledger == null ? listener : new DelayedListener(key, listener, acknowledger);
  }

  /** Fails if grants wait for more replicas than the master of the key has. */
  CompletionStage<Void> checkReplicas(String key) {
    ReplicaAcknowledger acknowledger = replicas;
    return acknowledger == null ? CompletableFuture.completedStage(null) : acknowledger.check(key);
  }

  private record DelayedListener(
      LeaseKey key, GrantListener listener, ReplicaAcknowledger acknowledger)
      implements GrantListener {

    @Override
    public void granted(AcquireReply.Granted grant) {
      acknowledger
          .acknowledged(key, grant)
          .whenComplete((reply, failure) -> {
            if (reply instanceof AcquireReply.Granted acknowledged) {
              listener.granted(acknowledged);
            } else {
              // The request fails for the same reason, and the acquisition can report it.
              listener.askAgain();
            }
          });
    }

    @Override
    public void askAgain() {
      listener.askAgain();
    }

    @Override
    public void refused() {
      listener.refused();
    }
  }

  @Override
  public void close() {
    ReplicaAcknowledger acknowledger = replicas;
    if (acknowledger != null) {
      acknowledger.close();
    }
  }
}
