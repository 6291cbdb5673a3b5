package io.holdfast.lock.redis.matrix;

import static io.holdfast.lock.redis.matrix.Operator.awaitReply;
import static io.holdfast.lock.redis.matrix.Operator.replicate;
import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.server.testing.MovingHost;
import io.holdfast.server.testing.RealRedis;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Planned work that changes a host name. It runs with the application's own Lettuce client only,
 * because the test has to supply the resolver.
 */
@DisplayName("[real] Planned work")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Timeout(value = 5, unit = MINUTES)
@Tag("slow")
class MovingToANewRedisIT {

  private static Settings.Builder settings(MovingHost host) {
    return new Settings.Builder(settings ->
        RedisContract.patient()
            .client(host.client(""))
            .hazards(HazardPolicy.OFF)
            .connectTimeout(settings.connectTimeout())
            .defaultOptions(settings.options())
            .connect());
  }

  @Test
  void movingToANewRedis_disturbsNothing() throws Exception {
    try (RealRedis old = RealRedis.start("--repl-diskless-sync-delay", "0");
        RealRedis next = RealRedis.start();
        MovingHost host = new MovingHost(old.port());
        Workload service = new Workload(settings(host))) {
      replicate(next, old);
      host.pointAt(next.port());
      inTime().until(host.nextCheck());
      service.awaitProgress();
      awaitReply(old, "FAILOVER TO 127.0.0.1 " + next.port(), "+OK");
      awaitReply(next, "ROLE", "master");
      old.kill();

      service.assertUndisturbed();
    }
  }
}
