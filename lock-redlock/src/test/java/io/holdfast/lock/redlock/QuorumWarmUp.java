package io.holdfast.lock.redlock;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.testkit.WarmUp;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.util.List;

/** Loads the classes of a quorum client and of the embedded server. */
final class QuorumWarmUp extends WarmUp {

  @Override
  protected void useAClient() throws InterruptedException {
    try (InMemoryRedis one = InMemoryRedis.start();
        InMemoryRedis two = InMemoryRedis.start();
        InMemoryRedis three = InMemoryRedis.start();
        RedLockClient client =
            RedLocks.builder()
                .uris(List.of(one.uri(), two.uri(), three.uri()))
                .connectTimeout(PATIENCE)
                .nodeTimeout(Duration.ofSeconds(10))
                .delayedRestart(DelayedRestart.NO_NODE)
                .defaultOptions(LockOptions.builder().waitTime(PATIENCE).build())
                .connect()) {
      client.lock("warm-up").acquire().release();
    }
  }
}
