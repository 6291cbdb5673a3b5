package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.internal.PropertyPrefix;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.internal.address.HostNames;
import io.holdfast.lock.redis.internal.address.PinningClient;
import io.holdfast.lock.redis.testing.MovingMasterFixture;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.faults.LinkFault;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.MovingHost;
import io.holdfast.server.testing.RealRedis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.net.UnknownHostException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A Sentinel whose host name has several addresses, or cannot be looked up. */
@DisplayName("[real] Sentinels and names")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Timeout(value = 5, unit = MINUTES)
@Tag("ci")
class SentinelNamesIT extends MovingMasterFixture {

  private static final Sentinel.Settings MAIN =
      new Sentinel.Settings("main", PropertyPrefix.DEFAULT);

  private RealRedis sentinel() {
    return closed(RealRedis.startSentinel(servers.master().port()));
  }

  private static String at(RealRedis server, String command) {
    return RawRedis.at(server.port()).command(command.split(" ", -1));
  }

  private LockClient connectByName(MovingHost host) {
    String uri = "redis-sentinel://%s:26379#main".formatted(MovingHost.NAME);
    return connect(RedisLocks.builder().client(closed(RedisClient.create(host.resources(), uri))));
  }

  @Test
  void sentinelWhoseFirstAddressIsDead_isQueriedAndReportsEvents() {
    RealRedis sentinel = sentinel();

    LockClient client = connectByName(closed(new MovingHost(FreePort.next(), sentinel.port())));

    assertThat(canAcquire(client)).isTrue();
    inTime().until(() -> at(sentinel, "CLIENT LIST").contains("psub=1"));
  }

  @Test
  void sentinelThatHasLostTheSubscription_isLookedUpAgain() {
    FaultyRedis old = closed(FaultyRedis.inFrontOf("127.0.0.1", sentinel().port()));
    RealRedis restarted = sentinel();
    MovingHost host = closed(new MovingHost(old.port()));
    RedisURI uri = RedisURI.create("redis://" + MovingHost.NAME);
    RedisClient client = closed(new PinningClient(host.resources(), uri, new HostNames()));
    Semaphore subscribed = new Semaphore(0);
    Sentinel named = new Sentinel(client, uri, null, MAIN, subscribed::release);
    closed(named::close);
    named.start();
    subscribed.acquireUninterruptibly();

    host.pointAt(restarted.port());
    long movedAt = System.nanoTime();
    inTime().until(() -> System.nanoTime() - movedAt > SECONDS.toNanos(1)); // The shortest period.
    old.inject(new LinkFault.Reset());

    inTime().until(() -> at(restarted, "CLIENT LIST").contains("psub=1"));
  }

  @ParameterizedTest(name = "lookups hang: {0}")
  @ValueSource(booleans = {false, true})
  void reconnect_withoutDns_queriesTheLastGoodAddress(boolean hangs) {
    MovingHost host = closed(new MovingHost(sentinel().port()));
    LockClient client = connectByName(host);

    host.pointAt();
    if (hangs) {
      host.hang();
    }
    reconnectUntil(host.afterLookups(1), client); // Until then the last answer is still in use.
    at(servers.master(), "CLIENT KILL TYPE normal");

    inTime().until(() -> canAcquire(client));
  }

  private void reconnectUntil(Callable<Boolean> condition, LockClient client) {
    inTime()
        .until(() -> {
          at(servers.master(), "CLIENT KILL TYPE normal");
          return canAcquire(client) && condition.call();
        });
  }

  @Test
  void anotherSentinelAtTheLastGoodAddress_isNotBelieved() {
    FaultyRedis link = closed(FaultyRedis.inFrontOf("127.0.0.1", sentinel().port()));
    MovingHost host = closed(new MovingHost(link.port()));
    RedisURI uri = RedisURI.create("redis://" + MovingHost.NAME);
    RedisClient client = closed(new PinningClient(host.resources(), uri, new HostNames()));
    Sentinel named = new Sentinel(client, uri, null, MAIN, () -> {});
    inTime()
        .ignoreExceptions()
        .until(() -> named.query(/* isFirst= */ false).toCompletableFuture().join() != null);

    host.pointAt();
    Callable<Boolean> hasFailedLookup = host.afterLookups(1);
    inTime().until(() -> replyOf(named).isDone() && hasFailedLookup.call());
    link.leadTo("127.0.0.1", sentinel().port());

    assertThat(replyOf(named))
        .failsWithin(1, MINUTES)
        .withThrowableThat()
        .withCauseInstanceOf(UnknownHostException.class);
  }

  /** Returns the result of a query that has ended. */
  private static CompletableFuture<Sentinel.Reply> replyOf(Sentinel sentinel) {
    CompletableFuture<Sentinel.Reply> reply =
        sentinel.query(/* isFirst= */ false).toCompletableFuture();
    inTime().until(reply::isDone);
    return reply;
  }
}
