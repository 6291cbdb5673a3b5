package io.holdfast.examples.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import io.lettuce.core.RedisClient;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs the samples without Spring, except those of {@link SampleProgramsIT}. */
@Tag("ci")
class PlainSamplesIT {

  /** Within it a server replies on a machine that is busy with other tests. */
  private static final Duration BUSY = Duration.ofMinutes(1);

  private final InMemoryRedis redis = InMemoryRedis.start();
  private final LockClient locks =
      RedisLocks.builder().uri(redis.uri()).requestTimeout(BUSY).connectTimeout(BUSY).connect();

  @AfterEach
  void close() {
    locks.close();
    redis.close();
  }

  @Test
  void latch_opensWithTheThirdParty() throws Exception {
    var latch = locks.latch("import:2024-06-01", 3);
    latch.countDown("prices");
    latch.countDown("stock");

    LockCode.latch(locks);

    assertThat(latch.await(BUSY)).isTrue();
  }

  @Test
  void reservation_survivesADeclinedCard_andEndsWithTheSale() {
    var seats = locks.multiLock(List.of("seat:7a", "seat:7b"));
    assertThat(LockCode.reserve(locks, "booking:1")).isTrue();

    LockCode.resume(seats, "booking:1", declined -> false);
    assertThat(LockCode.reserve(locks, "booking:2")).isFalse();
    LockCode.resume(seats, "booking:1", paid -> true);

    assertThatThrownBy(() -> LockCode.resume(seats, "booking:1", paid -> true))
        .isInstanceOf(LockCode.ReservationEnded.class);
    assertThat(LockCode.reserve(locks, "booking:2")).isTrue();
  }

  @Test
  void seatMap_tellsOwnSeatsFromOthers() {
    assertThat(LockCode.reservePatiently(locks, List.of("box:1"), "booking:3", BUSY)).isTrue();
    assertThat(LockCode.reservePatiently(locks, List.of("box:2"), "booking:4", BUSY)).isTrue();

    LockCode.SeatMap map = LockCode.seatMap(locks, List.of("box:1", "box:2", "box:3"), "booking:3");

    assertThat(map.own()).containsExactly("box:1");
    assertThat(map.ofOthers()).containsExactly("box:2");
    assertThat(map.timeLeft()).isPositive();
  }

  @Test
  void handedOverWork_runsWithAGreaterToken() throws InterruptedException {
    var lock = locks.lock("export");
    List<Long> tokens = new ArrayList<>();

    try (var lease = lock.acquire()) {
      tokens.add(lease.fencingToken());
      LockCode.handOver(
          lease, "export:1", id -> LockCode.takeOver(lock, id, (_, token) -> tokens.add(token)));
    }

    assertThat(tokens).hasSize(2).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void stage_hasTheResultOfTheWork() {
    var receipt = new PageCode.Receipt("42");

    assertThat(
            PageCode.async(
                locks, (order, token) -> CompletableFuture.completedStage(receipt), "42"))
        .succeedsWithin(BUSY)
        .isEqualTo(receipt);
  }

  @Test
  void publishers_haveTheResultsOfTheWork() {
    var receipt = new PageCode.Receipt("42");
    var row = new PageCode.Row("tea");

    Flux<Object> results =
        PageCode.reactive(locks, (order, token) -> Mono.just(receipt), () -> Flux.just(row), "42");

    assertThat(results.collectList().block(BUSY)).containsExactly(receipt, row);
  }

  @Test
  void guardedWrite_storesItsValue() throws Exception {
    try (RedisClient client = RedisClient.create(redis.uri());
        var connection = client.connect();
        Lease lease = locks.lock("order:42").acquire()) {
      PageCode.guardedWrite(connection.sync(), lease);

      assertThat(connection.sync().get("{order:42}")).isEqualTo("shipped");
    }
  }

  @Test
  void recorder_writesTheLease() throws Exception {
    ByteArrayOutputStream file = new ByteArrayOutputStream();

    FaultCode.recorder(locks, new PrintStream(file, true, UTF_8)).acquire().close();

    Awaitility.await().atMost(BUSY).until(() -> file.toString(UTF_8).contains("order:42"));
  }

  @Test
  void serversWithFaults_startAndStop() {
    FaultCode.links(redis.port());
    FaultCode.cluster();
  }
}
