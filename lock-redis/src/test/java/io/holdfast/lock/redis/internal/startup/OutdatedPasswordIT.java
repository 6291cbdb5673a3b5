package io.holdfast.lock.redis.internal.startup;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.UnknownHosts;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.Topology;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StaticCredentialsProvider;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that starts on a cluster before its credentials provider has the new password. */
@DisplayName("[embedded] outdated password")
@SuppressWarnings("deprecation") // Lettuce 7.8 has only RedisCredentialsProvider.
@Tag("ci")
class OutdatedPasswordIT {

  private final ClusterTopology nodes = Topology.cluster(1, 0);
  private final int port = nodes.masters().get(0).port();
  private final RedisURI uri = RedisURI.create("redis://:old@redis:" + port);
  private final ClientResources resources =
      ClientResources.builder().addressResolverGroup(new UnknownHosts(0)).build();
  private final RedisClusterClient client = RedisClusterClient.create(resources, uri);
  private final RedisLocks.Builder builder =
      RedisLocks.builder().client(client).connectTimeout(Duration.ofMinutes(10));

  private final AtomicInteger calls = new AtomicInteger();
  private final RedisCredentialsProvider outdatedAtFirst =
      RedisCredentialsProvider.from(
          () -> RedisCredentials.just(null, calls.incrementAndGet() <= 8 ? "old" : "new"));

  @BeforeEach
  void changePassword() {
    RawRedis.at(port).command("CONFIG", "SET", "requirepass", "new");
  }

  @AfterEach
  void close() throws Exception {
    client.shutdown();
    resources.shutdown(0, 0, SECONDS).get();
    nodes.close();
  }

  @Test
  void connect_withTheBuildersProvider_waitsForTheNewPassword() {
    builder.credentials(outdatedAtFirst);

    assertThatNoException().isThrownBy(() -> builder.connect().close());
  }

  @Test
  void connect_withTheProviderOfTheApplicationsClient_waitsForTheNewPassword() {
    uri.setCredentialsProvider(outdatedAtFirst);

    assertThatNoException().isThrownBy(() -> builder.connect().close());
  }

  @Test
  void connect_withAPasswordInTheUri_failsAtOnce() {
    assertFailsAtOnce();
  }

  @Test
  void connect_withAStaticProvider_failsAtOnce() {
    builder.credentials(new StaticCredentialsProvider(null, "old".toCharArray()));

    assertFailsAtOnce();
  }

  private void assertFailsAtOnce() {
    assertThatThrownBy(builder::connect)
        .hasMessageContaining("said WRONGPASS")
        .cause()
        .matches(cause -> !((BackendException) cause).isRetryable(), "is permanent");
  }
}
