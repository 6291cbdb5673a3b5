package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A holder raises the fencing counters of a quorum above a token that its resource has stored. */
@ExtendWith(QuorumWarmUp.class)
@Tag("ci")
class QuorumFallenTokensIT {

  private final List<InMemoryRedis> servers =
      IntStream.range(0, 3).mapToObj(i -> InMemoryRedis.start()).toList();
  private final RedLockClient client =
      RedLocks.builder()
          .uris(servers.stream().map(InMemoryRedis::uri).toList())
          .nodeTimeout(Duration.ofSeconds(3))
          .delayedRestart(DelayedRestart.NO_NODE)
          .connect();

  private Lease refused;
  private long stored;

  @BeforeEach
  void acquire() throws InterruptedException {
    await().until(() -> client.status().voting() == 3);
    refused = client.lock("job").acquire();
    stored = refused.fencingToken() + 3_600_000_000L;
  }

  @AfterEach
  void close() {
    client.close();
    servers.forEach(InMemoryRedis::close);
  }

  @Test
  void raise_givesTheNextLeaseAGreaterToken() throws Exception {
    assertThat(refused.raiseFencingTokensAbove(stored)).isTrue();

    refused.release();
    assertThat(client.lock("job").acquire().fencingToken()).isGreaterThan(stored);
  }

  @Test
  void raise_withoutAMajority_isNotConfirmed() {
    servers.get(0).close();
    servers.get(1).close();

    assertThat(refused.raiseFencingTokensAbove(stored)).isFalse();
  }
}
