package io.holdfast.lock.redis.internal.protocol;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.BatchReply;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.spi.ReservationBackend;
import io.holdfast.lock.spi.ReservationId;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Runs the scripts for reservations. reservation.lua describes what they store.
 *
 * <p>A request to reserve or resume names only the owner, so a late one could find that owner's
 * next reservation. It therefore has a deadline by the server's clock, which the client knows from
 * earlier replies. If that clock is unknown or has jumped ahead, the server refuses the request and
 * reports its time, and the request is sent once more.
 */
record RedisReservations(
    RedisBackend backend,
    ScriptExecutor redis,
    RedisKeys keys,
    ScriptArguments arguments,
    TimeSource time,
    UnansweredAcquisitions unanswered,
    ReplicatedGrants grants)
    implements ReservationBackend {

  // The results of the scripts.
  private static final int SUCCESS = 1;
  private static final int NOT_EXTENDED = 2;
  private static final int UNDECIDED = 3;
  private static final int TOO_LATE = 4;

  @Override
  public CompletionStage<ReserveReply> reserve(
      List<LeaseKey> mutexes, ReservationId id, Duration duration, boolean extendsOthers) {
    String[] values = {
      count(mutexes), mutexes.get(0).token(), id.name(), millis(duration), extendsOthers ? "1" : "0"
    };
    return runInTime(Scripts.RESERVE, mutexes, values)
        .thenCompose(
            answer ->
                switch (answer.get(0).intValue()) {
                  case SUCCESS -> replicated(mutexes, id, new ReserveReply.Reserved());
                  case NOT_EXTENDED -> done(new ReserveReply.NotExtended());
                  case UNDECIDED -> done(new ReserveReply.Undecided(answer.get(2).intValue()));
                  default -> done(new ReserveReply.Taken());
                });
  }

  @Override
  public CompletionStage<List<Resumed>> resume(List<LeaseKey> mutexes, ReservationId id) {
    LeaseKey first = mutexes.get(0);
    String[] values = {
      count(mutexes),
      first.token(),
      id.name(),
      arguments.owner(),
      millis(first.leaseTime()),
      keys.fencingCounterOf(first.lockName())
    };
    long sentAt = time.nanoTime(); // Taken before the request is sent, as for any acquisition.
    return runInTime(Scripts.RESUME, mutexes, values)
        .thenCompose(
            answer ->
                answer.get(0) == SUCCESS
                    ? resumed(
                        mutexes, answer.get(3), new AcquireReply.Granted(answer.get(2), sentAt))
                    : done(List.of()));
  }

  private CompletionStage<List<Resumed>> resumed(
      List<LeaseKey> mutexes, long expiry, AcquireReply.Granted grant) {
    String token = mutexes.get(0).token() + '.' + expiry;
    List<LeaseKey> held =
        mutexes.stream()
            .map(key -> new LeaseKey(key.lockName(), token, key.leaseTime(), key.waitTime()))
            .toList();
    return replicated(held, grant)
        .thenApply(
            all ->
                IntStream.range(0, held.size())
                    .mapToObj(i -> new Resumed(held.get(i), all.grants().get(i)))
                    .toList());
  }

  @Override
  public CompletionStage<Void> putBack(List<LeaseKey> mutexes, ReservationId id) {
    LeaseKey first = mutexes.get(0);
    String[] values = arguments.mutex(first.lockName(), count(mutexes), first.token(), id.name());
    return redis
        .run(Scripts.PUT_BACK, keys.acquired(mutexes, null), values)
        .thenAccept(answer -> unanswered.onReply(first));
  }

  @Override
  public CompletionStage<List<ReleaseReply>> convert(
      List<LeaseKey> held, ReservationId id, Duration duration) {
    List<String> values = new ArrayList<>(List.of(millis(duration)));
    for (LeaseKey grant : held) {
      backend.recalls().onOwnRequest(grant);
      Collections.addAll(
          values,
          arguments.value(grant),
          arguments.value(id.keyOf(grant)),
          grant.turn().retained() ? "1" : "0",
          Long.toString(grant.turn().lastToken()));
    }
    String[] all = arguments.mutex(held.get(0).lockName(), values.toArray(String[]::new));
    return redis
        .run(Scripts.CONVERT, keys.acquired(held, null), all)
        .thenApply(answer -> answer.stream().map(RedisBackend::releaseReply).toList())
        .thenCompose(
            replies ->
                replies.stream().allMatch(ReleaseReply.RELEASED::equals)
                    ? replicated(held, id, replies)
                    : done(replies));
  }

  // ---- deadlines

  /**
   * Runs a script whose last argument is a deadline, and whose reply begins with result and time.
   */
  private CompletionStage<List<Long>> runInTime(
      RedisScript script, List<LeaseKey> mutexes, String... values) {
    LeaseKey first = mutexes.get(0);
    return unanswered
        .send(
            first,
            () -> {
              long now = redis.clock(arguments.slot(first)).latestServerMicros(time.nanoTime());
              return run(script, mutexes, values, now)
                  .thenCompose(
                      answer ->
                          answer.get(0) == TOO_LATE
                              ? run(script, mutexes, values, answer.get(1))
                              : done(answer));
            })
        .whenComplete((answer, failure) -> unanswered.onResult(first, failure))
        .thenApply(RedisReservations::requireInTime);
  }

  private CompletionStage<List<Long>> run(
      RedisScript script, List<LeaseKey> mutexes, String[] values, long serverMicros) {
    String[] all = Arrays.copyOf(values, values.length + 1);
    all[values.length] = Long.toString(serverMicros + backend.requestTimeout().toNanos() / 1_000);
    long sentAt = time.nanoTime();
    return redis
        .run(script, keys.acquired(mutexes, null), all)
        .thenApply(
            answer -> {
              backend.checkClock(mutexes.get(0), sentAt, answer.get(1));
              return answer;
            });
  }

  private static List<Long> requireInTime(List<Long> answer) {
    if (answer.get(0) == TOO_LATE) {
      throw BackendException.transientFailure("the request arrived after its timeout", null)
          .withoutEffect();
    }
    return answer;
  }

  // ---- replicas

  /** Returns the reply after the replicas that grants wait for have the reservation. */
  private <T> CompletionStage<T> replicated(List<LeaseKey> requests, ReservationId id, T reply) {
    return grants.areAwaited()
        ? replicated(requests.stream().map(id::keyOf).toList(), new AcquireReply.Granted(0, 0))
            .thenApply(all -> reply)
        : done(reply);
  }

  private CompletionStage<BatchReply> replicated(List<LeaseKey> held, AcquireReply.Granted grant) {
    return grants.acknowledged(
        held,
        new BatchReply(
            Collections.nCopies(held.size(), grant), held.size(), /* isRetained= */ false));
  }

  private static <T> CompletionStage<T> done(T reply) {
    return CompletableFuture.completedStage(reply);
  }

  private static String count(List<LeaseKey> mutexes) {
    return Integer.toString(mutexes.size());
  }

  private static String millis(Duration duration) {
    return Long.toString(duration.toMillis());
  }
}
