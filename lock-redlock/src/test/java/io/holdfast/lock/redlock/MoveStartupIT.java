package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.server.embedded.InMemoryRedis;
import io.lettuce.core.RedisClient;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** Which moves the builders accept. */
@DisplayName("[embedded]")
@TestInstance(Lifecycle.PER_CLASS)
@Tag("ci")
class MoveStartupIT {

  private final List<InMemoryRedis> servers =
      Stream.generate(InMemoryRedis::start).limit(5).toList();

  @AfterAll
  void stop() {
    servers.forEach(InMemoryRedis::close);
  }

  private String uri(int server) {
    return servers.get(server).uri();
  }

  private String otherNameOf(int server) {
    assertThat(uri(server)).contains("127.0.0.1");
    return uri(server).replace("127.0.0.1", "localhost");
  }

  private static RedisLocks.Builder redis(String uri) {
    return RedisContract.patient().uri(uri).connectTimeout(Duration.ofMinutes(1));
  }

  private RedLocks.Builder quorum(int... masters) {
    return RedLocks.builder()
        .uris(IntStream.of(masters).mapToObj(this::uri).toList())
        .nodeTimeout(Duration.ofSeconds(10))
        .connectTimeout(Duration.ofMinutes(1))
        .delayedRestart(DelayedRestart.NO_NODE);
  }

  private static void assertRefused(Supplier<LockClient> connect) {
    assertThatIllegalArgumentException()
        .isThrownBy(connect::get)
        .withMessageContainingAll("with the same key prefix", "holdfast.lock.previous.*");
  }

  private static void assertWorks(Supplier<LockClient> connect) throws InterruptedException {
    try (LockClient client = connect.get()) {
      Lease lease = client.lock("order").acquire();

      assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
    }
  }

  @Test
  void sameServer_isRefused() {
    assertRefused(redis(uri(0)).previous(redis(uri(0))::connect)::connect);
  }

  @Test
  void sameServerThatRejectsTheClient_isRefusedWithoutFailFast() {
    String rejected = uri(0).replace("://", "://nobody:wrong@") + "/1";

    assertRefused(redis(uri(0) + "/1").previous(redis(rejected).failFast(false)::connect)::connect);
  }

  @Test
  void sameServerUnderAnotherName_isRefused() {
    assertRefused(redis(uri(0)).previous(redis(otherNameOf(0))::connect)::connect);
  }

  @Test
  void sameServerWithAnotherPrefix_isAccepted() throws InterruptedException {
    assertWorks(
        redis(uri(0)).keyPrefix("shop").previous(redis(uri(0)).keyPrefix("holdfast")::connect)
            ::connect);
  }

  @Test
  void sameServerWithAnotherDatabase_isAccepted() throws InterruptedException {
    assertWorks(redis(uri(0) + "/1").previous(redis(uri(0))::connect)::connect);
  }

  @Test
  void oldServerAsAMasterOfTheQuorum_isRefused() {
    assertRefused(quorum(0, 1, 2).previous(redis(uri(0))::connect)::connect);
  }

  @Test
  void masterOfTheOldQuorumAsTheNewServer_isRefused() {
    assertRefused(redis(uri(2)).previous(quorum(0, 1, 2)::connect)::connect);
  }

  @Test
  void quorumsWithASharedMaster_areRefused() {
    assertRefused(quorum(2, 3, 4).previous(quorum(0, 1, 2)::connect)::connect);
  }

  @Test
  void quorumsWithASharedMasterUnderAnotherName_areRefused() {
    assertRefused(quorum(3, 4).uri(otherNameOf(2)).previous(quorum(0, 1, 2)::connect)::connect);
  }

  @Test
  void quorumsWithSharedMastersAndAnotherPrefix_areAccepted() throws InterruptedException {
    assertWorks(
        quorum(1, 2, 3).keyPrefix("shop").previous(quorum(0, 1, 2).keyPrefix("holdfast")::connect)
            ::connect);
  }

  @Test
  void previousWithoutAPrefix_isRefusedIfTheCurrentSideHasOne() {
    for (Supplier<LockClient> connect :
        List.<Supplier<LockClient>>of(
            redis(uri(3)).keyPrefix("shop").previous(quorum(0, 1, 2)::connect)::connect,
            quorum(0, 1, 2).keyPrefix("shop").previous(redis(uri(3))::connect)::connect)) {
      assertThatIllegalArgumentException()
          .isThrownBy(connect::get)
          .withMessageContainingAll("previous(...) has no key prefix", "keyPrefix(\"holdfast\")");
    }
  }

  @Test
  void noPrefixOnEitherSide_isAccepted() throws InterruptedException {
    assertWorks(quorum(0, 1, 2).previous(redis(uri(3))::connect)::connect);
  }

  @Test
  void previousQuorumWithoutAnAddress_isRefused() {
    assertThatThrownBy(redis(uri(0)).previous(RedLocks.builder()::connect)::connect)
        .hasMessageContaining("The previous side of the move");
  }

  @Test
  void previousWithoutAnAddress_isRefused() {
    assertThatThrownBy(redis(uri(0)).previous(RedisLocks.builder()::connect)::connect)
        .hasMessageContainingAll("The previous side of the move", "uri");
  }

  @Test
  void previousRejectsThePassword_namesThatSideWithoutAnyPassword() {
    String wrongUser = uri(1).replace("://", "://nobody:old-secret@");

    assertThatThrownBy(quorum(2, 3, 4).previous(redis(wrongUser)::connect)::connect)
        .hasMessageContaining("The previous side of the move")
        .hasMessageNotContaining("old-secret");
  }

  @Test
  void ownClientForAnotherDatabaseOfTheSameServer_isAccepted() throws InterruptedException {
    try (RedisClient own = RedisClient.create(uri(0) + "/2")) {
      assertWorks(ownClient(own).previous(redis(uri(0))::connect)::connect);
    }
  }

  @Test
  void ownClientForTheSameDatabase_isRefused() {
    try (RedisClient own = RedisClient.create(uri(0) + "/2")) {
      assertRefused(ownClient(own).previous(redis(uri(0) + "/2")::connect)::connect);
    }
  }

  /** Names the client by its server alone, as the starter does. */
  private RedisLocks.Builder ownClient(RedisClient client) {
    return RedisContract.patient().client(client).clientAddress(uri(0));
  }

  @Test
  void forceRelease_ofANewHolder_passesTheLockToAWaiterThatMovesFromAQuorum() throws Exception {
    RedLocks.Builder old = quorum(0, 1, 2).keyPrefix("forced");
    try (LockClient holder = redis(uri(3)).keyPrefix("forced").owner("holder").connect();
        LockClient moving = redis(uri(3)).keyPrefix("forced").previous(old::connect).connect()) {
      Lease lease = holder.lock("order").acquire();
      var waiter = moving.lock("order").tryAcquireAsync(Duration.ofMinutes(1));
      await().until(() -> !holder.admin().inspect("order").waiters().isEmpty());

      assertThat(moving.admin().forceRelease("order").owner()).isEqualTo("holder");

      assertThat(waiter.toCompletableFuture().get().orElseThrow().fencingToken())
          .isGreaterThan(lease.fencingToken());
    }
  }
}
