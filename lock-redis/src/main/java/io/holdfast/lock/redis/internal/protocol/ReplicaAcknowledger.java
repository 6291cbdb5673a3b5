package io.holdfast.lock.redis.internal.protocol;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Guarantee;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.redis.internal.script.MasterConnections;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LeaseKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Waits until replicas have acknowledged a grant before the caller gets it.
 *
 * <p>WAIT blocks its connection, so only one is in flight for each master. Grants that arrive in
 * the meantime share the next one. So each grant waits for at most two WAIT commands, even if no
 * replica replies.
 */
public final class ReplicaAcknowledger implements AutoCloseable {

  /**
   * The maximum number of grants that one WAIT confirms. The script before it then blocks the
   * server no longer than a renewal does.
   */
  static final int MAX_BATCH_SIZE = 100;

  /**
   * How many replicas must acknowledge a grant, and how fast.
   *
   * @param replicas the number of replicas
   * @param timeout the longest time to wait, in whole milliseconds
   */
  public record Policy(int replicas, Duration timeout) {}

  private final MasterConnections masters;
  private final RedisKeys keys;
  private final ScriptArguments arguments;
  private final Policy policy;
  private final Map<String, MasterQueue> queues = new ConcurrentHashMap<>();

  ReplicaAcknowledger(
      MasterConnections masters, RedisKeys keys, ScriptArguments arguments, Policy policy) {
    this.masters = masters;
    this.keys = keys;
    this.arguments = arguments;
    this.policy = policy;
  }

  /**
   * Completes with the grant when enough replicas have acknowledged it; fails if they do not in
   * time.
   *
   * @param key the lock and the token of the grant
   * @param grant the grant of the master
   */
  CompletionStage<AcquireReply> acknowledged(LeaseKey key, AcquireReply.Granted grant) {
    return acknowledged(key, keys.lock(key), arguments.holder(key))
        .thenApply(replicas -> grant.withGuarantee(new Guarantee.Replicas(replicas)));
  }

  /**
   * Does the same for a request that has stored the value under a key in the slot of its lock.
   * Completes with the number of replicas.
   */
  CompletionStage<Integer> acknowledged(LeaseKey key, String storedAt, String value) {
    return masters
        .of(keys.lock(key))
        .thenCompose(
            master -> queueOf(master).confirm(new PendingGrant(key, storedAt, value)).done())
        .exceptionally(failure -> {
          throw new CompletionException(afterGrant(Stages.unwrap(failure)));
        });
  }

  /**
   * A failure after a grant is never "without effect", because the engine must release the lock.
   */
  static Throwable afterGrant(Throwable failure) {
    if (!(failure instanceof BackendException known) || !known.isWithoutEffect()) {
      return failure;
    }
    String message = String.valueOf(known.getMessage());
    return known.isRetryable()
        ? BackendException.transientFailure(message, known.getCause())
        : BackendException.permanentFailure(message, known.getCause());
  }

  /** Fails unless enough replicas have all earlier grants of the key's master. Writes nothing. */
  CompletionStage<Void> check(String key) {
    return masters.of(key).thenCompose(master -> queueOf(master).check());
  }

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  private MasterQueue queueOf(ScriptExecutor master) {
    return queues.compute(
        master.address(),
        (address, known) ->
            known != null && known.master == master ? known : new MasterQueue(master));
  }

  @Override
  public void close() {
    masters.close();
  }

  /** A grant that waits for replicas; completes with the number that have it. */
  private record PendingGrant(
      LeaseKey key, String storedAt, String value, CompletableFuture<Integer> done) {
    PendingGrant(LeaseKey key, String storedAt, String value) {
      this(key, storedAt, value, new CompletableFuture<>());
    }

    void complete(@Nullable BatchResult result, @Nullable Throwable failure) {
      if (result == null) {
        done.completeExceptionally(Objects.requireNonNull(failure));
      } else if (!result.held().contains(this)) {
        done.completeExceptionally(BackendException.transientFailure(result.notHeld(), null));
      } else if (!result.tooFew().isEmpty()) {
        done.completeExceptionally(BackendException.transientFailure(result.tooFew(), null));
      } else {
        done.complete(result.replicas());
      }
    }
  }

  /**
   * The result of one WAIT.
   *
   * @param held the grants that still exist on the master
   * @param replicas the number of replicas that acknowledged them
   * @param tooFew the message if there were too few replicas, or empty
   * @param notHeld the message for grants that no longer exist
   */
  private record BatchResult(Set<PendingGrant> held, int replicas, String tooFew, String notHeld) {}

  private static Set<PendingGrant> both(Set<PendingGrant> some, Set<PendingGrant> others) {
    Set<PendingGrant> all = new HashSet<>(some);
    all.addAll(others);
    return all;
  }

  /** Confirms the grants of one master, one batch at a time. */
  private final class MasterQueue {

    private final ScriptExecutor master;
    private final Queue<PendingGrant> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean inFlight = new AtomicBoolean();

    MasterQueue(ScriptExecutor master) {
      this.master = master;
    }

    PendingGrant confirm(PendingGrant grant) {
      waiting.add(grant);
      sendNext();
      return grant;
    }

    /** Needs no place in the queue: it waits only for writes that a batch has waited for. */
    CompletionStage<Void> check() {
      return master
          .awaitReplicas(policy.replicas(), policy.timeout())
          .thenAccept(replicas -> {
            if (replicas < policy.replicas()) {
              throw BackendException.transientFailure(tooFew(replicas), null);
            }
          });
    }

    private void sendNext() {
      // Called again after each batch: a grant that arrived just before its end found it in flight.
      while (!waiting.isEmpty() && inFlight.compareAndSet(false, true)) {
        List<PendingGrant> batch = pollBatch();
        if (batch.isEmpty()) {
          inFlight.set(false);
        } else {
          sendBatch(batch);
        }
      }
    }

    private List<PendingGrant> pollBatch() {
      List<PendingGrant> batch = new ArrayList<>();
      PendingGrant next = waiting.poll();
      while (next != null) {
        batch.add(next);
        next = batch.size() < MAX_BATCH_SIZE ? waiting.poll() : null;
      }
      return batch;
    }

    private void sendBatch(List<PendingGrant> batch) {
      // In a stage, so that the next batch is sent whatever this one throws.
      CompletableFuture.completedStage(batch)
          .thenCompose(this::awaitReplicas)
          .whenComplete((result, failure) -> {
            inFlight.set(false);
            batch.forEach(grant -> grant.complete(result, failure));
            sendNext();
          });
    }

    private CompletionStage<BatchResult> awaitReplicas(List<PendingGrant> batch) {
      long session = master.session();
      CompletionStage<Set<PendingGrant>> held = CompletableFuture.completedStage(Set.of());
      for (List<PendingGrant> part : bySlot(batch)) {
        held = held.thenCombine(findHeld(part), ReplicaAcknowledger::both);
      }
      // Send WAIT only after the script's reply: a script that is resent as EVAL would be written
      // after the WAIT.
      return held.thenCompose(there ->
          master
              .awaitReplicas(policy.replicas(), policy.timeout())
              .thenApply(replicas -> result(session, there, replicas)));
    }

    private Iterable<List<PendingGrant>> bySlot(List<PendingGrant> batch) {
      Map<Integer, List<PendingGrant>> parts = new LinkedHashMap<>();
      for (PendingGrant grant : batch) {
        parts
            .computeIfAbsent(keys.slot(grant.key().lockName()), any -> new ArrayList<>())
            .add(grant);
      }
      return parts.values();
    }

    /** Returns the grants that still exist on this master. */
    private CompletionStage<Set<PendingGrant>> findHeld(List<PendingGrant> part) {
      List<String> lockKeys = new ArrayList<>();
      List<String> values = new ArrayList<>();
      lockKeys.add(keys.replicationMark(part.get(0).key()));
      for (PendingGrant grant : part) {
        lockKeys.add(grant.storedAt());
        values.add(grant.value());
      }
      return master
          .run(Scripts.STILL_HELD, lockKeys.toArray(String[]::new), values.toArray(String[]::new))
          .thenApply(answers ->
              IntStream.range(0, part.size())
                  .filter(i -> answers.get(i) == 1)
                  .mapToObj(part::get)
                  .collect(Collectors.toSet()));
    }

    private BatchResult result(long session, Set<PendingGrant> held, long replicas) {
      // A new connection has written nothing, so WAIT would count every connected replica.
      return new BatchResult(
          master.session() == session ? held : Set.of(),
          (int) replicas,
          replicas < policy.replicas() ? tooFew(replicas) : "",
          master.address() + " no longer has the grant that its replicas were to acknowledge");
    }

    private String tooFew(long replicas) {
      return ("%s of the %s replicas that awaitReplicas requires acknowledged the grant at %s"
              + " within %s ms; check that they are connected (INFO replication), or require"
              + " fewer")
          .formatted(replicas, policy.replicas(), master.address(), policy.timeout().toMillis());
    }
  }
}
