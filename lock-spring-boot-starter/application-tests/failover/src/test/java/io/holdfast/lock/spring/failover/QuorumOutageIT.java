package io.holdfast.lock.spring.failover;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.matrix.LongOutage;
import io.holdfast.lock.redis.matrix.LongOutage.Deployment;
import io.holdfast.lock.redis.matrix.LongOutage.Remainder;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TcpLink;
import io.holdfast.lock.redlock.DelayedRestart;
import io.holdfast.lock.redlock.RedLocks;
import io.holdfast.server.testing.RealRedis;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** The long outage of the failover matrix, for one of the three masters of a quorum. */
@DisplayName("[real] A long outage in a quorum")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
@Timeout(value = 15, unit = MINUTES)
class QuorumOutageIT {

  private final Deque<AutoCloseable> toClose = new ArrayDeque<>();

  @AfterEach
  void closeAll() throws Exception {
    while (!toClose.isEmpty()) {
      toClose.pop().close();
    }
  }

  private <T extends AutoCloseable> T closed(T closeable) {
    toClose.push(closeable);
    return closeable;
  }

  @Test
  void withUris_doesNoHarm() throws Exception {
    assertHarmless(uris ->
        closed(
            RedLocks.builder()
                .uris(uris)
                .delayedRestart(DelayedRestart.NO_NODE)
                .longestLeaseTime(Duration.ofHours(1))
                .defaultOptions(ServerFixture.HELD_FOR_AN_HOUR)
                .connect()));
  }

  @Test
  void withSpringsSettings_doesNoHarm() throws Exception {
    assertHarmless(uris ->
        closed(
                SpringWay.context(
                    Map.of(
                        "holdfast.lock.lease-time", "1h",
                        "holdfast.lock.redlock.longest-lease-time", "1h",
                        "holdfast.lock.redlock.delayed-restart", "no-node",
                        "holdfast.lock.redlock.nodes", String.join(",", uris))))
            .getBean(LockClient.class));
  }

  private void assertHarmless(Function<List<String>, LockClient> connect) throws Exception {
    LongOutage.assertHarmless(
        Boolean.getBoolean("holdfast.all") ? 10 : 2,
        Remainder.MAJORITY,
        () -> {
          RealRedis server = closed(RealRedis.start());
          TcpLink link = closed(new TcpLink(server.port()));
          List<String> uris =
              List.of(link.uri(), closed(RealRedis.start()).uri(), closed(RealRedis.start()).uri());
          return new Deployment(connect.apply(uris), link, server);
        });
  }
}
