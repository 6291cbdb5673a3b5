package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Guarantee;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseEnd;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.ReservationStatus;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spi.ReservationId;
import io.holdfast.server.embedded.VirtualRedis;
import io.holdfast.server.simulation.VirtualHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reservations on one Redis: their cost, and requests that are late or have no reply. */
class ReservationScriptTest extends VirtualServerFixture {

  private static final String ANN = "session of Ann";
  private static final Duration TIME = Duration.ofMinutes(10);

  private final VirtualHost replicaHost = network.host("replica");
  private final List<String[]> sent = new ArrayList<>();
  private final LockClient client = connect(sent::add);
  private final DistributedLock lock = client.lock(NAME);
  private final DistributedLock elsewhere = connect().lock(NAME);

  private void reserve(DistributedLock seats) {
    assertThat(await(seats.tryReserveAsync(ANN, TIME))).isTrue();
  }

  private Lease resume(DistributedLock seats) {
    return await(seats.tryResumeAsync(ANN)).orElseThrow();
  }

  /** Any reply with the server's time lets the client set its deadlines. */
  private void learnTheClock() {
    acquireAndRelease(client.lock("other"));
  }

  private Duration remaining() {
    return Duration.ofMillis(Long.parseLong(command("PTTL", KEY).strip().substring(1)));
  }

  private void assertUnavailable(CompletionStage<?> call) {
    network.advance(Duration.ofSeconds(10));
    assertThatThrownBy(() -> call.toCompletableFuture().getNow(null))
        .hasCauseInstanceOf(LockUnavailableException.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 256})
  void eachStep_takesOneRoundTrip(int count) {
    DistributedLock seats =
        client.multiLock(IntStream.range(0, count).mapToObj(i -> "seat:" + i).toList());
    learnTheClock();
    resetCounts();

    CompletableFuture<Boolean> reserved = seats.tryReserveAsync(ANN, TIME).toCompletableFuture();
    network.advance(ONE_WAY.multipliedBy(3));
    assertThat(reserved).isCompletedWithValue(true);
    CompletableFuture<Optional<Lease>> resumed = seats.tryResumeAsync(ANN).toCompletableFuture();
    network.advance(ONE_WAY.multipliedBy(3));
    CompletionStage<Void> converted = resumed.getNow(null).orElseThrow().reserveAsync(ANN, TIME);
    network.advance(ONE_WAY.multipliedBy(3));

    assertThat(converted.toCompletableFuture()).isCompleted();
    assertThat(scriptsRun()).isEqualTo(3);
  }

  private static List<String> row(int count) {
    return IntStream.range(0, count).mapToObj(i -> "seat:" + (1_000 + i)).toList();
  }

  private <T> T afterRoundTrips(int count, CompletionStage<T> call) {
    network.advance(ONE_WAY.multipliedBy(2L * count + 1));
    assertThat(call.toCompletableFuture()).isCompleted();
    return call.toCompletableFuture().join();
  }

  @Test
  void extensionTakesOneRoundTrip_andACancellationTwo() {
    DistributedLock seats = client.multiLock(row(256));
    reserve(seats);

    assertThat(afterRoundTrips(1, seats.tryExtendReservationAsync(ANN, TIME))).isTrue();
    afterRoundTrips(2, seats.cancelReservationAsync(ANN));

    assertThat(command("KEYS", "holdfast:{*")).isEqualTo("*0\r\n");
  }

  @Test
  void mapOfTwoThousandSeats_takesOneRoundTrip_andACommandOnlyForTheOwnersSeats() {
    List<String> hall = row(2_000);
    assertThat(await(client.multiLock(hall.subList(0, 900)).tryReserveAsync("bob", TIME))).isTrue();
    reserve(client.multiLock(hall.subList(900, 904)));
    resetCounts();

    ReservationStatus map = afterRoundTrips(1, client.multiLock(hall).reservationStatusAsync(ANN));

    assertThat(map.taken()).containsExactlyElementsOf(hall.subList(0, 900));
    assertThat(map.owned()).containsExactlyElementsOf(hall.subList(900, 904));
    assertThat(List.of(calls("mget"), calls("pttl"), calls("get"))).containsExactly(8L, 4L, 0L);
  }

  @Test
  void status_countsTheKeysOfOtherProgramsAsTaken() {
    List<String> names = List.of("empty", "free", "negative", "set", "text");
    command("SET", "holdfast:{empty}", "");
    command("SET", "holdfast:{negative}", "-1");
    command("SADD", "holdfast:{set}", "member");
    command("SET", "holdfast:{text}", "of another program");

    assertThat(await(client.multiLock(names).reservationStatusAsync(ANN)).taken())
        .containsExactly("empty", "negative", "set", "text");
  }

  /** Stores what commit 1bd4b96a1 stores. */
  private void reserveWithoutTag(List<String> names) {
    String value = "0123456789abcdefghijkl@" + ReservationId.of(ANN, names).name();
    names.forEach(name -> command("SET", "holdfast:{" + name + "}", value, "PX", "600000"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reservationsWithoutATag_areReadExtendedResumedAndCancelled(boolean areSingle) {
    List<String> names = List.of("a", "b");
    DistributedLock seats = client.multiLock(names);
    Runnable reserve =
        areSingle
            ? () -> names.forEach(name -> reserveWithoutTag(List.of(name)))
            : () -> reserveWithoutTag(names);
    reserve.run();
    assertThat(await(seats.reservationStatusAsync("bob")).taken()).hasSize(2);

    assertThat(afterRoundTrips(2, seats.reservationStatusAsync(ANN)).owned()).hasSize(2);
    assertThat(await(seats.tryExtendReservationAsync(ANN, TIME))).isTrue();
    reserve.run();
    await(resume(seats).releaseAsync());
    reserve.run();
    await(seats.cancelReservationAsync(ANN));

    assertThat(command("KEYS", "holdfast:{*")).isEqualTo("*0\r\n");
  }

  @Test
  void owner_reachesRedisOnlyAsADigest() {
    reserve(lock);
    assertThat(await(lock.reservationStatusAsync(ANN)).owned()).containsExactly(NAME);
    await(resume(lock).reserveAsync(ANN, TIME));

    assertThat(sent).isNotEmpty().noneMatch(words -> String.join(" ", words).contains("Ann"));
  }

  @Test
  void closedLease_leavesOnlyTheFencingCounter() {
    reserve(lock);
    await(resume(lock).reserveAsync(ANN, TIME));

    await(resume(elsewhere).releaseAsync());

    assertThat(command("KEYS", "*")).isEqualTo("*1\r\n$14\r\nholdfast:fence\r\n");
  }

  @Test
  void resumedLease_noticesThatItsKeyWasDeleted() {
    reserve(elsewhere);
    Lease lease = resume(lock);
    network.advance(Duration.ofSeconds(1));

    command("DEL", KEY);

    assertThat(await(lease.ended())).isInstanceOf(LeaseEnd.Lost.class);
  }

  // ---- waiters

  @Test
  void freeLockWithAWaiter_isLeftToThatWaiter() {
    acquire(connect().lock(NAME));
    CompletionStage<Lease> waiter = elsewhere.acquireAsync();
    network.advance(Duration.ofMillis(10));
    command("DEL", KEY);

    assertThat(await(lock.tryReserveAsync(ANN, TIME))).isFalse();

    assertThat(await(waiter).isHeld()).isTrue();
  }

  @Test
  void freeLockWithADeadWaiter_isReserved() {
    command("ZADD", KEY + ":queue", "1", "holdfast:inbox:gone 30000 10000 0 token@gone");

    reserve(lock);

    assertThat(remaining()).isGreaterThan(TIME.minusSeconds(1));
  }

  @Test
  void multiLockOfRetainedMutexes_isReserved() {
    List<String> names = List.of("a", "b", "c");
    LockOptions retained = LockOptions.builder().retain(Duration.ofMinutes(1)).build();
    acquireAndRelease(connect().multiLock(names, retained));

    reserve(client.multiLock(names));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void doubleClick_onARetainedLock_succeedsTwice(int delay) {
    LockOptions retained = LockOptions.builder().retain(Duration.ofMinutes(1)).build();
    acquireAndRelease(connect().lock(NAME, retained));
    learnTheClock();
    await(elsewhere.tryResumeAsync(ANN)); // Learns the clock.

    CompletionStage<Boolean> first = lock.tryReserveAsync(ANN, TIME);
    network.advance(ONE_WAY.multipliedBy(delay));
    CompletionStage<Boolean> second = elsewhere.tryReserveAsync(ANN, TIME);
    network.advance(Duration.ofSeconds(1));

    assertThat(List.of(await(first), await(second))).containsOnly(true);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 15, 90})
  void doubleClick_onManyRetainedMutexes_succeedsTwice(int delayMillis) {
    List<String> names = IntStream.range(0, 20).mapToObj(i -> "seat:" + i).toList();
    LockOptions retained = LockOptions.builder().retain(Duration.ofMinutes(1)).build();
    acquireAndRelease(connect().multiLock(names, retained));
    DistributedLock seats = connect().multiLock(names);
    network.delay(Duration.ofMillis(15), Duration.ofMillis(19));

    CompletionStage<Boolean> first = client.multiLock(names).tryReserveAsync(ANN, TIME);
    network.advance(Duration.ofMillis(delayMillis));
    CompletionStage<Boolean> second = seats.tryReserveAsync(ANN, TIME);
    network.advance(Duration.ofSeconds(10));

    assertThat(List.of(await(first), await(second))).containsOnly(true);
  }

  @Test
  void doubleClick_onALockThatASlowClientRetains_succeedsTwice() {
    LockOptions retained = LockOptions.builder().retain(Duration.ofMinutes(1)).build();
    acquireAndRelease(connect().lock(NAME, retained));
    network.advance(Duration.ofMillis(10));
    VirtualHost retaining = network.host("client-3");
    network.partition(serverHost, retaining);

    CompletionStage<Boolean> first = lock.tryReserveAsync(ANN, TIME);
    CompletionStage<Boolean> second = elsewhere.tryReserveAsync(ANN, TIME);
    network.advance(Duration.ofMillis(400));
    network.heal(serverHost, retaining);
    network.advance(Duration.ofSeconds(2));

    assertThat(List.of(await(first), await(second))).containsOnly(true);
  }

  /** inspection.lua reports a value of any other form as set by another program. */
  @Test
  void mutexThatACallIsFreeing_hasAValueThatListsRecognize() {
    LockOptions retained = LockOptions.builder().retain(Duration.ofMinutes(1)).build();
    acquireAndRelease(connect().lock(NAME, retained));
    CompletableFuture<Boolean> call = lock.tryReserveAsync(ANN, TIME).toCompletableFuture();

    while (command("GET", KEY).contains("~") && !call.isDone()) {
      network.advance(ONE_WAY.dividedBy(2));
    }

    assertThat(call).isNotDone();
    assertThat(command("GET", KEY)).containsPattern("\n[\\w-]{22}\\.\\d+@");
  }

  @Test
  void retainedLockThatThisClientUses_isRefusedWithoutAPause() {
    Lease lease =
        acquire(client.lock(NAME, LockOptions.builder().retain(Duration.ofMinutes(1)).build()));

    CompletionStage<Boolean> call = lock.tryReserveAsync(ANN, TIME);
    network.advance(ONE_WAY.multipliedBy(10));

    assertThat(call.toCompletableFuture()).isCompletedWithValue(false);
    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void reserve_ofARetainedLock_keepsLaterTokensAboveItsOwn() {
    DistributedLock retained =
        client.lock(NAME, LockOptions.builder().retain(Duration.ofMinutes(1)).build());
    acquireAndRelease(retained);
    network.advance(Duration.ofMillis(10));
    Lease last = acquire(retained);
    serverHost.jump(Duration.ofMillis(-400));

    await(last.reserveAsync(ANN, TIME));

    assertThat(resume(elsewhere).fencingToken()).isGreaterThan(last.fencingToken());
  }

  // ---- late requests

  @Test
  void lateRequests_ofAFinishedSale_changeNothing() {
    reserve(lock);
    await(resume(lock).reserveAsync(ANN, TIME));
    await(resume(lock).releaseAsync());
    network.advance(Duration.ofSeconds(2));

    sent.forEach(this::command);
    assertThat(command("EXISTS", KEY)).isEqualTo(":0\r\n");

    reserve(elsewhere);
    String next = command("GET", KEY);
    sent.forEach(this::command);
    assertThat(command("GET", KEY)).isEqualTo(next);
  }

  /** Each request of such a call may be a retry that has overtaken the first request. */
  private DistributedLock lockWithARetryTime() {
    return client.lock(NAME, LockOptions.builder().retryTime(Duration.ofSeconds(5)).build());
  }

  @Test
  void reserveWithARetryTime_thatArrivesAgainBeforeItsDeadline_leavesASoldLockFree() {
    reserve(lockWithARetryTime());
    await(resume(elsewhere).releaseAsync());

    sent.forEach(this::command);

    assertThat(command("EXISTS", KEY)).isEqualTo(":0\r\n");
  }

  @Test
  void resumeWithARetryTime_thatArrivesAgainBeforeItsDeadline_leavesTheNextReservation() {
    reserve(elsewhere);
    await(resume(lockWithARetryTime()).releaseAsync());
    reserve(elsewhere);

    sent.forEach(this::command);

    assertThat(resume(elsewhere).isHeld()).isTrue();
  }

  @Test
  void receipt_outlastsTheDeadlineOfTheLastRetry() {
    reserve(lockWithARetryTime());

    network.advance(Duration.ofSeconds(5).plus(RedisLocks.DEFAULT_REQUEST_TIMEOUT.multipliedBy(2)));

    assertThat(command("KEYS", "*:receipt:*")).startsWith("*1");
  }

  @Test
  void resumedLease_countsFromItsRequest() {
    learnTheClock();
    Duration ofAcquisition = await(client.lock("other").acquireAsync().thenApply(Lease::validity));
    reserve(elsewhere);

    Duration ofResume =
        await(lock.tryResumeAsync(ANN).thenApply(lease -> lease.orElseThrow().validity()));

    assertThat(ofResume).isLessThanOrEqualTo(ofAcquisition);
  }

  @Test
  void receipts_expire() {
    reserve(lockWithARetryTime());
    await(resume(lockWithARetryTime()).releaseAsync());

    network.advance(Duration.ofSeconds(10));

    assertThat(command("KEYS", "holdfast:{*")).isEqualTo("*0\r\n");
  }

  @Test
  void repeatedResume_doesNotShortenItsLease() {
    reserve(elsewhere);
    Lease lease = resume(lock);
    List<String[]> late = List.copyOf(sent);
    await(lease.renewAsync(Duration.ofHours(1)));

    late.forEach(this::command);

    assertThat(remaining()).isGreaterThan(Duration.ofMinutes(59));
    assertThat(await(lease.releaseAsync())).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void jumpOfTheServersClock_failsNoCall() {
    learnTheClock();
    serverHost.jump(Duration.ofMinutes(1));
    reserve(lock);
    serverHost.jump(Duration.ofMinutes(1));

    assertThat(resume(lock).isHeld()).isTrue();
  }

  // ---- failures

  /** Lets the request that was just sent arrive, and delays its reply beyond the timeout. */
  private void loseReply() {
    network.advance(ONE_WAY.dividedBy(2));
    network.delay(Duration.ofSeconds(3), Duration.ofSeconds(3));
    network.advance(ONE_WAY.multipliedBy(2));
    network.delay(ONE_WAY, ONE_WAY);
  }

  @Test
  void reserve_retriedAfterItsReservationWasUsed_doesNotReserveAgain() {
    learnTheClock();
    CompletionStage<Boolean> call = lockWithARetryTime().tryReserveAsync(ANN, TIME);
    loseReply();
    await(resume(elsewhere).releaseAsync());

    network.advance(Duration.ofSeconds(5));

    assertThat(await(call)).isTrue();
    assertThat(command("EXISTS", KEY)).isEqualTo(":0\r\n");
  }

  @Test
  void resumeWithARetryTime_succeedsAfterALostReply() {
    reserve(lock);
    CompletionStage<Optional<Lease>> call = lockWithARetryTime().tryResumeAsync(ANN);
    loseReply();

    network.advance(Duration.ofSeconds(5));

    assertThat(await(await(call).orElseThrow().releaseAsync())).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void resumeWithoutAReply_putsTheReservationBack_withItsOriginalEnd() {
    reserve(lock);
    CompletionStage<?> call = lock.tryResumeAsync(ANN);
    loseReply();
    assertThat(command("GET", KEY)).doesNotContain("reservation:");

    assertUnavailable(call);

    assertThat(remaining()).isBetween(TIME.minusMillis(10_010), TIME.minusMillis(9_990));
    assertThat(resume(elsewhere).isHeld()).isTrue();
  }

  @Test
  void resumeWithoutAReply_putsEachNameBack_withItsOwnEnd() {
    reserve(lock);
    assertThat(await(client.lock("brief").tryReserveAsync(ANN, Duration.ofMinutes(1)))).isTrue();
    CompletionStage<?> call = client.multiLock(List.of("brief", NAME)).tryResumeAsync(ANN);
    loseReply();

    assertUnavailable(call);

    assertThat(remaining()).isGreaterThan(TIME.minusSeconds(11));
  }

  @Test
  void resumeWithoutAReply_whoseReservationHasExpiredSince_servesTheNextWaiter() {
    assertThat(await(lock.tryReserveAsync(ANN, Duration.ofMillis(500)))).isTrue();
    CompletionStage<Lease> waiter = elsewhere.acquireAsync();
    network.advance(Duration.ofMillis(10));
    CompletionStage<?> call = lock.tryResumeAsync(ANN);
    loseReply();

    assertUnavailable(call);

    assertThat(await(waiter).isHeld()).isTrue();
  }

  @Test
  void calls_onAServerThatHasBecomeAReplica_throwInsteadOfFindingNoReservation() {
    learnTheClock();
    command("REPLICAOF", "nowhere", "6379");

    assertUnavailable(lock.tryResumeAsync(ANN));
    assertUnavailable(lock.tryExtendReservationAsync(ANN, TIME));
  }

  @Test
  void fullMemory_refusesNewReservations_butNotThatOfALease() {
    Lease lease = acquire(lock);
    command("CONFIG", "SET", "maxmemory", "1");

    await(lease.reserveAsync(ANN, TIME));

    assertUnavailable(client.multiLock(List.of("a", "b")).tryReserveAsync(ANN, TIME));
    assertThat(command("KEYS", "holdfast:{*")).startsWith("*1\r\n").contains(KEY);
  }

  // ---- replicas

  private DistributedLock lockThatAwaitsAReplica() {
    VirtualRedis replica = VirtualRedis.start(network, replicaHost);
    replica.execute("REPLICAOF", serverHost.address(), Integer.toString(VirtualRedis.PORT));
    network.advance(Duration.ofSeconds(2));
    return connect(RedisLocks.builder().awaitReplicas(1, Duration.ofMillis(200)), words -> {})
        .lock(NAME);
  }

  @Test
  void eachStep_waitsForReplicas() {
    DistributedLock replicated = lockThatAwaitsAReplica();
    resetCounts();

    reserve(replicated);
    reserve(replicated);
    assertThat(await(replicated.tryExtendReservationAsync(ANN, TIME))).isTrue();
    Lease lease = resume(replicated);
    await(lease.reserveAsync(ANN, TIME));

    assertThat(lease.guarantee()).isEqualTo(new Guarantee.Replicas(1));
    assertThat(calls("wait")).isEqualTo(5);
  }

  @Test
  void reservation_thatIsResumedBeforeReplicasAreAsked_isConfirmed() {
    DistributedLock replicated = lockThatAwaitsAReplica();
    acquireAndRelease(replicated);
    await(elsewhere.tryResumeAsync(ANN)); // Learns the clock.

    CompletionStage<Boolean> reserved = replicated.tryReserveAsync(ANN, TIME);
    network.advance(ONE_WAY.dividedBy(2));
    await(resume(elsewhere).releaseAsync());

    assertThat(await(reserved)).isTrue();
  }

  @Test
  void convertedLease_thatIsResumedBeforeReplicasAreAsked_isConfirmed() {
    Lease lease = acquire(lockThatAwaitsAReplica());
    await(elsewhere.tryResumeAsync(ANN)); // Learns the clock.

    CompletionStage<Void> converted = lease.reserveAsync(ANN, TIME);
    network.advance(ONE_WAY.dividedBy(2));
    await(resume(elsewhere).releaseAsync());
    network.advance(Duration.ofSeconds(1));

    assertThat(converted.toCompletableFuture()).isCompleted();
  }

  @Test
  void reservation_thatTheMasterHasLostBeforeReplicasAreAsked_isNotConfirmed() {
    DistributedLock replicated = lockThatAwaitsAReplica();
    acquireAndRelease(replicated);

    CompletionStage<Boolean> reserved = replicated.tryReserveAsync(ANN, TIME);
    network.advance(ONE_WAY.multipliedBy(3).dividedBy(2));
    command("FLUSHALL");

    assertUnavailable(reserved);
  }

  @Test
  void callsThatNoReplicaAcknowledges_throwAndAreUndone() {
    DistributedLock replicated = lockThatAwaitsAReplica();
    network.partition(serverHost, replicaHost);

    assertUnavailable(replicated.tryReserveAsync(ANN, TIME));
    assertThat(command("EXISTS", KEY)).isEqualTo(":0\r\n");

    reserve(elsewhere);
    assertUnavailable(replicated.tryResumeAsync(ANN));
    assertThat(resume(elsewhere).isHeld()).isTrue();
  }
}
