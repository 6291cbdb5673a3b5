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
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

  // The states in the reply of status.lua. Any other number is the end of a value.
  private static final long FREE = -1;
  private static final long OWNED = -2;
  private static final long OWNED_ALIKE = -3;

  /** Limits the memory that receipts need with a very long retry time. */
  private static final Duration LONGEST_RETRY = Duration.ofMinutes(10);

  @Override
  public CompletionStage<ReserveReply> reserve(
      List<LeaseKey> mutexes, ReservationId id, Duration duration, Mode mode, Duration retryTime) {
    LeaseKey first = mutexes.get(0);
    Duration receipt = receiptTime(retryTime, grants.areAwaited());
    String[] values = {
      count(mutexes),
      first.token(),
      id.keyOf(first).token(),
      millis(duration),
      mode.name(),
      millis(receipt)
    };
    return runInTime(
            Scripts.RESERVE, mutexes, keysOf(mutexes, receipt), withIds(mutexes, id, values))
        .thenCompose(answer ->
            switch (answer.get(0).intValue()) {
              case SUCCESS ->
                  grants.afterReceipt(first, keys.receipt(first), new ReserveReply.Reserved());
              case NOT_EXTENDED -> done(new ReserveReply.NotExtended());
              case UNDECIDED -> done(new ReserveReply.Undecided(answer.get(2).intValue()));
              default -> done(new ReserveReply.Taken());
            });
  }

  /** Only a reservation without a tag needs a second request, which has the ID of each mutex. */
  @Override
  public CompletionStage<List<State>> read(List<LeaseKey> mutexes, ReservationId id) {
    String[] locks = keys.locks(mutexes);
    String value = id.keyOf(mutexes.get(0)).token();
    return redis
        .run(Scripts.RESERVATION_STATUS, locks, value)
        .thenCompose(answer -> {
          Status status = Status.of(mutexes, id, answer);
          return status.mayLackTag()
              ? redis
                  .run(Scripts.RESERVATION_STATUS, locks, withIds(mutexes, id, value))
                  .thenApply(exact -> Status.of(mutexes, id, exact).states())
              : done(status.states());
        });
  }

  /**
   * The reply of status.lua.
   *
   * @param mayLackTag whether a mutex that counts as taken ends like an ID of the owner
   */
  private record Status(List<State> states, boolean mayLackTag) {

    static Status of(List<LeaseKey> mutexes, ReservationId id, List<Long> answer) {
      Iterator<Long> numbers = answer.iterator();
      List<State> states = new ArrayList<>(mutexes.size());
      boolean mayLackTag = false;
      String value = "";
      for (LeaseKey mutex : mutexes) {
        long state = numbers.next();
        if (state == FREE) {
          states.add(new State.Free());
        } else if (state == OWNED || state == OWNED_ALIKE) {
          Duration remaining = Duration.ofMillis(Math.max(0, numbers.next()));
          value = state == OWNED ? nextText(numbers) : value;
          states.add(new State.Owned(withToken(mutex, value), remaining));
        } else {
          states.add(new State.Taken());
          mayLackTag |= state == endOf(id.name()) || state == endOf(id.nameFor(mutex.lockName()));
        }
      }
      return new Status(states, mayLackTag);
    }

    /** Returns the last six characters of an ID as one number. */
    private static long endOf(String name) {
      return name.chars()
          .skip(name.length() - 6L)
          .asLongStream()
          .reduce(0, (end, next) -> end * 256 + next);
    }

    private static String nextText(Iterator<Long> numbers) {
      StringBuilder text = new StringBuilder();
      for (long left = numbers.next(); left > 0; left--) {
        text.append((char) numbers.next().intValue());
      }
      return text.toString();
    }
  }

  @Override
  public CompletionStage<List<Resumed>> resume(
      List<LeaseKey> mutexes, ReservationId id, Duration retryTime) {
    LeaseKey first = mutexes.get(0);
    Duration receipt = receiptTime(retryTime, /* isReplicated= */ false);
    String[] values = {
      count(mutexes),
      first.token(),
      id.keyOf(first).token(),
      arguments.owner(),
      millis(first.leaseTime()),
      keys.fencingCounterOf(first.lockName()),
      millis(receipt)
    };
    long sentAt = time.nanoTime(); // Taken before the request is sent, as for any acquisition.
    return runInTime(
            Scripts.RESUME, mutexes, keysOf(mutexes, receipt), withIds(mutexes, id, values))
        .thenCompose(answer ->
            answer.get(0) == SUCCESS
                ? resumed(
                    mutexes,
                    answer.subList(3, answer.size()),
                    new AcquireReply.Granted(answer.get(2), sentAt))
                : done(List.of()));
  }

  private CompletionStage<List<Resumed>> resumed(
      List<LeaseKey> mutexes, List<Long> expiries, AcquireReply.Granted grant) {
    List<LeaseKey> held =
        IntStream.range(0, mutexes.size())
            .mapToObj(
                i -> withToken(mutexes.get(i), mutexes.get(i).token() + '.' + expiries.get(i)))
            .toList();
    List<AcquireReply.Granted> each = Collections.nCopies(held.size(), grant);
    return grants
        .acknowledged(held, new BatchReply(each, held.size(), /* isRetained= */ false))
        .thenApply(all ->
            IntStream.range(0, held.size())
                .mapToObj(i -> new Resumed(held.get(i), all.grants().get(i)))
                .toList());
  }

  @Override
  public CompletionStage<Void> putBack(List<LeaseKey> mutexes, ReservationId id) {
    LeaseKey first = mutexes.get(0);
    String[] values =
        arguments.mutex(first.lockName(), count(mutexes), first.token(), id.keyOf(first).token());
    return redis
        .run(Scripts.PUT_BACK, keys.acquired(mutexes, null), values)
        .thenAccept(answer -> unanswered.onReply(first));
  }

  @Override
  public CompletionStage<List<ReleaseReply>> convert(
      List<LeaseKey> held, ReservationId id, Duration duration) {
    LeaseKey first = held.get(0);
    Duration receipt = receiptTime(Duration.ZERO, grants.areAwaited());
    List<String> values =
        new ArrayList<>(List.of(millis(duration), first.token(), millis(receipt)));
    for (LeaseKey grant : held) {
      backend.recalls().onOwnRequest(grant);
      Collections.addAll(
          values,
          arguments.value(grant),
          arguments.value(id.keyOf(grant)),
          grant.turn().retained() ? "1" : "0",
          Long.toString(grant.turn().lastToken()));
    }
    String[] all = arguments.mutex(first.lockName(), values.toArray(String[]::new));
    return redis
        .run(Scripts.CONVERT, keysOf(held, receipt), all)
        .thenApply(answer -> answer.stream().map(RedisBackend::releaseReply).toList())
        .thenCompose(replies ->
            replies.stream().allMatch(ReleaseReply.RELEASED::equals)
                ? grants.afterReceipt(first, keys.receipt(first), replies)
                : done(replies));
  }

  // ---- deadlines

  /**
   * Runs a script whose last argument is a deadline, and whose reply begins with result and time.
   */
  private CompletionStage<List<Long>> runInTime(
      RedisScript script, List<LeaseKey> mutexes, String[] scriptKeys, String[] values) {
    LeaseKey first = mutexes.get(0);
    return unanswered
        .send(
            first,
            () -> {
              long now = redis.clock(arguments.slot(first)).latestServerMicros(time.nanoTime());
              return run(script, first, scriptKeys, values, now)
                  .thenCompose(answer ->
                      answer.get(0) == TOO_LATE
                          ? run(script, first, scriptKeys, values, answer.get(1))
                          : done(answer));
            })
        .whenComplete((answer, failure) -> unanswered.onResult(first, failure))
        .thenApply(RedisReservations::requireInTime);
  }

  private CompletionStage<List<Long>> run(
      RedisScript script, LeaseKey first, String[] scriptKeys, String[] values, long serverMicros) {
    String[] all = Arrays.copyOf(values, values.length + 1);
    all[values.length] = Long.toString(serverMicros + backend.requestTimeout().toNanos() / 1_000);
    long sentAt = time.nanoTime();
    return redis
        .run(script, scriptKeys, all)
        .thenApply(answer -> {
          backend.checkClock(first, sentAt, answer.get(1));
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

  // ---- receipts

  /**
   * Returns for how long a request needs a receipt, or zero. A receipt outlasts the deadline of the
   * last retry, and the wait for replicas.
   *
   * @param isReplicated whether replicas have to acknowledge the receipt
   */
  private Duration receiptTime(Duration retryTime, boolean isReplicated) {
    if (retryTime.isZero() && !isReplicated) {
      return Duration.ZERO;
    }
    Duration retries = retryTime.compareTo(LONGEST_RETRY) < 0 ? retryTime : LONGEST_RETRY;
    return retries.plus(backend.requestTimeout().multipliedBy(2)).plusSeconds(1);
  }

  private String[] keysOf(List<LeaseKey> mutexes, Duration receiptTime) {
    String[] locks = keys.acquired(mutexes, null);
    return receiptTime.isZero()
        ? locks
        : Stream.concat(Stream.of(locks), Stream.of(keys.receipt(mutexes.get(0))))
            .toArray(String[]::new);
  }

  /** Appends the owner's ID for each mutex to the arguments of a script. */
  private static String[] withIds(List<LeaseKey> mutexes, ReservationId id, String... values) {
    return Stream.concat(Stream.of(values), mutexes.stream().map(key -> id.nameFor(key.lockName())))
        .toArray(String[]::new);
  }

  private static LeaseKey withToken(LeaseKey key, String token) {
    return new LeaseKey(key.lockName(), token, key.leaseTime(), Duration.ZERO);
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
