package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.internal.address.PinningClient;
import io.holdfast.lock.redis.testing.MovingMasterFixture;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.MovingHost;
import io.holdfast.server.testing.RealRedis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.net.UnknownHostException;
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

  @ParameterizedTest(name = "lookups hang: {0}")
  @ValueSource(booleans = {false, true})
  void reconnect_withoutDns_queriesTheLastGoodAddress(boolean hangs) {
    MovingHost host = closed(new MovingHost(sentinel().port()));
    LockClient client = connectByName(host);

    host.pointAt();
    if (hangs) {
      host.hang();
    }
    at(servers.master(), "CLIENT KILL TYPE normal");

    inTime().until(() -> canAcquire(client));
  }

  @Test
  void anotherSentinelAtTheLastGoodAddress_isNotBelieved() {
    FaultyRedis link = closed(FaultyRedis.inFrontOf("127.0.0.1", sentinel().port()));
    MovingHost host = closed(new MovingHost(link.port()));
    RedisURI uri = RedisURI.create("redis://" + MovingHost.NAME);
    RedisClient client = closed(new PinningClient(host.resources(), uri));
    Sentinel named = new Sentinel(client, uri, null, "main", () -> {});
    inTime().ignoreExceptions().until(() -> named.query().toCompletableFuture().join() != null);

    host.pointAt();
    link.leadTo("127.0.0.1", sentinel().port());

    assertThat(named.query())
        .failsWithin(1, MINUTES)
        .withThrowableThat()
        .withCauseInstanceOf(UnknownHostException.class);
  }
}
