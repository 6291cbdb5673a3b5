package io.holdfast.lock.redis.matrix;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.matrix.LongOutage.Deployment;
import io.holdfast.lock.redis.matrix.LongOutage.Remainder;
import io.holdfast.lock.redis.testing.LinkedCluster;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TcpLink;
import io.holdfast.server.testing.RealRedis;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** A master is away for a long time, and no other server replaces it. */
@DisplayName("[real] A long outage")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
@Timeout(value = 15, unit = MINUTES)
class LongOutageIT extends MatrixFixture {

  @Test
  void ofOneRedis_doesNoHarm() throws Exception {
    LongOutage.assertHarmless(
        factor(),
        Remainder.NOTHING,
        () -> {
          RealRedis server = closed(RealRedis.start());
          TcpLink link = closed(new TcpLink(server.port()));
          return new Deployment(connect(settings().uri(link.uri())), link, server);
        });
  }

  @Test
  void ofTheMasterOfASentinel_doesNoHarm() throws Exception {
    LongOutage.assertHarmless(
        factor(),
        Remainder.NOTHING,
        () -> {
          RealRedis server = closed(RealRedis.start());
          TcpLink link = closed(new TcpLink(server.port()));
          RealRedis sentinel = closed(RealRedis.startSentinel(link.port()));
          String uri = "redis-sentinel://127.0.0.1:" + sentinel.port() + "#main";
          return new Deployment(connect(settings().uri(uri)), link, server);
        });
  }

  @Test
  void ofAMasterOfACluster_doesNoHarm() throws Exception {
    LongOutage.assertHarmless(
        factor(),
        Remainder.OTHER_SHARD,
        () -> {
          LinkedCluster cluster = closed(new LinkedCluster());
          LockClient client = connect(settings().cluster().uri(cluster.healthy.uri()));
          return new Deployment(client, cluster.link, cluster.linked);
        });
  }

  /** The whole length takes a minute, so only the first way has it, and only with {@code -Pall}. */
  private int factor() {
    boolean isFirst = way.toString().equals(allWays().get(0).toString());
    return isFirst && Boolean.getBoolean("holdfast.all") ? 10 : 2;
  }

  private static LockClient connect(Settings.Builder settings) {
    return settings.defaultOptions(ServerFixture.HELD_FOR_AN_HOUR).connect();
  }
}
