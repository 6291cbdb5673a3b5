package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.lock.Guarantee;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.internal.protocol.ReplicaAcknowledger;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.redis.simulation.GrantKind.Request;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.server.embedded.VirtualRedis;
import io.holdfast.server.simulation.VirtualHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What every grant must pass, for each {@linkplain GrantWay way} in which the grant can reach a
 * caller and each {@linkplain GrantKind kind} of lock. Leases last an hour, so none expires.
 */
class GrantsTest extends VirtualServerFixture {

  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration REPLICA_TIMEOUT = Duration.ofMillis(1_800);

  /** Longer than any way takes. The slowest is the repeated request, with up to a second. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** The server's clock has not reached this token, so the clock cannot make later ones greater. */
  private static final String HIGH_TOKEN = "8000000000000000";

  private final VirtualHost replicaHost = network.host("replica");

  /** The scripts for the lock that the client under test has run since the earlier lease. */
  private final List<String> scripts = new ArrayList<>();

  private ReplicaAcknowledger.@Nullable Policy replicas;
  private Lease earlier;
  private Request request;

  record Case(GrantWay way, GrantKind kind) {

    /** Returns the script whose reply has the grant, or null if there is none. */
    @Nullable RedisScript grantingScript() {
      if (way == GrantWay.REPLY && kind == GrantKind.MULTI_LOCK) {
        return Scripts.ACQUIRE_MANY;
      }
      return switch (way) {
        case REPLY, POLL, REPEATED_REQUEST ->
            kind.stored().equals(LockKind.MUTEX) ? Scripts.ACQUIRE : Scripts.SHARED_ACQUIRE;
        case WITH_RELEASE -> Scripts.RELEASE_AND_ACQUIRE;
        case DOWNGRADE -> Scripts.EXCHANGE;
        case RESUME -> Scripts.RESUME;
        case MESSAGE, RETAINED, LOCAL_HANDOVER -> null;
      };
    }

    @Override
    public String toString() {
      return way + " of " + kind;
    }
  }

  static Stream<Case> all() {
    return Stream.of(GrantWay.values())
        .flatMap(way ->
            Stream.of(GrantKind.values()).filter(way::existsFor).map(kind -> new Case(way, kind)));
  }

  static Stream<Case> notRetained() {
    return all().filter(grant -> grant.way() != GrantWay.RETAINED);
  }

  static Stream<Case> notLocal() {
    return all().filter(grant -> !grant.way().isLocal());
  }

  /** Without this, the other tests could pass on another way. */
  @ParameterizedTest
  @MethodSource("all")
  void grant_takesItsWay(Case grant) {
    prepare(grant).run();

    leaseOf(request);

    if (grant.grantingScript() == null) {
      assertThat(scripts).isEmpty();
    } else {
      assertThat(hasRun(grant.grantingScript())).isTrue();
    }
    assertThat(hasRun(Scripts.POLL)).isEqualTo(grant.way() == GrantWay.POLL);
  }

  // ---- replicas

  @ParameterizedTest
  @MethodSource("notRetained")
  void grant_withASlowReplica_reachesTheCallerOnlyAfterTheReplica(Case grant) {
    VirtualRedis replica = startAwaitedReplica();
    Runnable cause = prepare(grant);
    network.partition(serverHost, replicaHost);
    serverHost.after(Duration.ofMillis(1_500), () -> network.heal(serverHost, replicaHost));

    cause.run();

    assertThat(leaseOf(request).guarantee()).isEqualTo(new Guarantee.Replicas(1));
    assertThat(holders(replica, grant)).isNotEmpty().isEqualTo(holders(server, grant));
  }

  @ParameterizedTest
  @MethodSource("notLocal")
  void grant_thatNoReplicaAcknowledges_doesNotReachTheCaller(Case grant) {
    startAwaitedReplica();
    Runnable cause = prepare(grant);
    network.partition(serverHost, replicaHost);
    resetCounts();

    cause.run();
    network.advance(PATIENCE);

    assertThat(calls("wait")).isPositive();
    assertThat(request.lease().exceptionally(unavailable -> null).getNow(null)).isNull();
  }

  /** A replica would not know the fencing tokens of the later leases. */
  @Test
  void retention_withAwaitReplicas_isRejected() {
    startAwaitedReplica();
    LockClient client = connectFor(GrantWay.RETAINED);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> client.lock(NAME))
        .withMessageContaining("cannot be retained");
  }

  // ---- fencing tokens

  @ParameterizedTest
  @MethodSource("all")
  void grant_hasATokenBetweenThoseOfTheLastAndTheNextHolder(Case grant) {
    if (grant.way() != GrantWay.RETAINED) { // Its tokens are never ahead of the server's clock.
      command("SET", "holdfast:fence", HIGH_TOKEN);
    }
    prepare(grant).run();

    long token = leaseOf(request).fencingToken(NAME);
    request.end().run();

    assertThat(token)
        .isGreaterThan(earlier.fencingToken())
        .isLessThan(leaseOfAnotherClient(grant).fencingToken());
  }

  // ---- the end

  @ParameterizedTest
  @MethodSource("all")
  void grant_thatIsNoLongerWantedWhenItArrives_isReleased(Case grant) {
    Runnable cause = prepare(grant);
    List<String> before = holders(server, grant);
    cause.run();
    advanceUntil(() -> grant.way().isLocal() || isOnItsWay(grant, before));
    assertThat(request.lease()).isNotDone();

    request.end().run();

    assertThat(leaseOfAnotherClient(grant).isHeld()).isTrue();
  }

  private boolean isOnItsWay(Case grant, List<String> earlierHolders) {
    List<String> holders = holders(server, grant);
    RedisScript script = grant.grantingScript();
    return !holders.isEmpty()
        && !holders.equals(earlierHolders)
        && (script == null || hasRun(script));
  }

  // ---- the ways

  /** Grants the earlier lease, and returns the step after which the request gets the lock. */
  private Runnable prepare(Case grant) {
    GrantWay way = grant.way();
    LockClient client = connectFor(way);
    boolean isOwn = way.isLocal() || way == GrantWay.WITH_RELEASE || way == GrantWay.DOWNGRADE;
    if (way == GrantWay.LOCAL_HANDOVER) {
      // Only the grant of a waiter reserves fencing tokens for handovers.
      Request first = GrantKind.MUTEX.request(client);
      leaseOf(first);
      serverHost.after(ONE_WAY, first.end());
    }
    Request holder = grant.kind().conflicting().request(isOwn ? client : connectOther());
    earlier = leaseOf(holder);
    Runnable send = () -> request = grant.kind().request(client);
    Runnable cause =
        switch (way) {
          case REPLY, RETAINED -> after(holder.end(), send);
          case MESSAGE, POLL, WITH_RELEASE, LOCAL_HANDOVER -> after(send, holder.end());
          case REPEATED_REQUEST -> after(send, () -> command("DEL", grant.kind().key()));
          case DOWNGRADE -> () -> request = downgrade(client);
          case RESUME -> reserveAfter(holder, grant.kind(), client);
        };
    scripts.clear();
    return cause;
  }

  /** Runs the first step and awaits its effects. Returns the second step. */
  private Runnable after(Runnable first, Runnable second) {
    first.run();
    network.advance(Duration.ofMillis(2));
    return second;
  }

  /**
   * Reserves the lock, and returns the step that resumes it. The time is short, because a resume
   * that is no longer wanted puts the reservation back.
   */
  private Runnable reserveAfter(Request holder, GrantKind kind, LockClient client) {
    holder.end().run();
    network.advance(Duration.ofMillis(2));
    CompletableFuture<Boolean> isReserved =
        kind.lock(connectOther())
            .tryReserveAsync("ann", Duration.ofSeconds(2))
            .toCompletableFuture();
    advanceUntil(isReserved::isDone);
    assertThat(isReserved).isCompletedWithValue(true);
    return () -> request = Request.ofResume(kind.lock(client), "ann");
  }

  /** A downgrade cannot be cancelled. It is no longer wanted when the write lease has ended. */
  private Request downgrade(LockClient client) {
    CompletableFuture<Lease> read =
        client.readWriteLock(NAME).downgradeAsync(earlier).toCompletableFuture();
    return new Request(read, () -> read.getNow(earlier).releaseAsync());
  }

  private LockClient connectFor(GrantWay way) {
    LockOptions.Builder options = patient();
    switch (way) {
      case POLL -> {
        return connectPolling(options.build(), replicas, this::record);
      }
      case RETAINED -> options.retain(HOUR);
      case LOCAL_HANDOVER -> options.localHandover(1, HOUR);
      default -> {}
    }
    RedisLocks.Builder builder = RedisLocks.builder().defaultOptions(options.build());
    if (replicas != null) {
      builder.awaitReplicas(replicas.replicas(), replicas.timeout());
    }
    return connect(builder, this::record);
  }

  private LockClient connectOther() {
    return connect(RedisLocks.builder().defaultOptions(patient().build()), words -> {});
  }

  private static LockOptions.Builder patient() {
    return LockOptions.builder().leaseTime(HOUR).waitTime(HOUR);
  }

  private VirtualRedis startAwaitedReplica() {
    replicas = new ReplicaAcknowledger.Policy(1, REPLICA_TIMEOUT);
    VirtualRedis replica = VirtualRedis.start(network, replicaHost);
    replica.execute("REPLICAOF", serverHost.address(), Integer.toString(VirtualRedis.PORT));
    network.advance(Duration.ofSeconds(2));
    assertThat(command("INFO", "replication")).contains("state=online");
    return replica;
  }

  // ---- observations

  private void record(String[] words) {
    if (Stream.of(words).skip(2).anyMatch(word -> word.startsWith(KEY))) {
      scripts.add(words[1]);
    }
  }

  /** A restricted server gets more text in front of each script. */
  private boolean hasRun(RedisScript script) {
    return scripts.stream().anyMatch(text -> text.endsWith(script.text()));
  }

  private static List<String> holders(VirtualRedis redis, Case grant) {
    String reply =
        grant.kind().stored().equals(LockKind.MUTEX)
            ? redis.execute("GET", grant.kind().key())
            : redis.execute("ZRANGE", grant.kind().key(), "0", "-1");
    return reply.lines().filter(line -> line.contains("@")).toList();
  }

  private Lease leaseOfAnotherClient(Case grant) {
    return leaseOf(grant.kind().conflicting().request(connectOther()));
  }

  private Lease leaseOf(Request sent) {
    advanceUntil(sent.lease()::isDone);
    return await(sent.lease());
  }

  private void advanceUntil(BooleanSupplier condition) {
    for (long step = PATIENCE.dividedBy(ONE_WAY); step > 0 && !condition.getAsBoolean(); step--) {
      network.advance(ONE_WAY);
    }
    assertThat(condition.getAsBoolean()).as("done within %s", PATIENCE).isTrue();
  }
}
