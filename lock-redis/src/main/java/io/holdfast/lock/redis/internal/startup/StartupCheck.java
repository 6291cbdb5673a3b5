package io.holdfast.lock.redis.internal.startup;

import io.holdfast.lock.redis.Hazard;
import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.spi.BlockingWait;
import io.lettuce.core.RedisURI;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks a server when a client connects: the permissions of its user, and settings that endanger
 * locks.
 *
 * @param rules what to do about the settings
 * @param uris the addresses, or an empty list for the application's own client
 */
record StartupCheck(HazardRules rules, List<RedisURI> uris) {

  /**
   * Runs the checks. No timeout is needed here, because each request has its own.
   *
   * @param rights the hazards that the {@link ServerProbe} has found
   */
  void run(Connector.Connections opened, List<Hazard> rights) {
    if (rules.policy() != HazardPolicy.OFF) {
      List<Hazard> found = new ArrayList<>(rights);
      found.addAll(DeploymentProbe.tls(uris));
      found.addAll(BlockingWait.join(opened.hazards().get()));
      rules.apply(opened.redis().address(), found);
    }
  }
}
