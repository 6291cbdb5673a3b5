package io.holdfast.lock.redis.internal.address;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TestServer;
import io.holdfast.server.embedded.Topology;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.resource.ClientResources;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Each lookup takes longer than the connect timeout, as it does if the first name server is dead.
 */
@DisplayName("[embedded] slow lookups")
@Tag("ci")
@Execution(ExecutionMode.CONCURRENT)
class SlowLookupIT extends ServerFixture {

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

  private final ClientResources resources =
      ClientResources.builder().addressResolverGroup(new JvmResolver(SlowLookupIT::lookUp)).build();

  private static InetAddress[] lookUp(String host) {
    InetAddress[] found = {NetUtil.LOCALHOST4};
    long millis = JvmResolver.isFixed(host) ? 0 : 3 * CONNECT_TIMEOUT.toMillis();
    return new CompletableFuture<InetAddress[]>()
        .completeOnTimeout(found, millis, MILLISECONDS)
        .join();
  }

  @Override
  public TestServer start(String... config) {
    closed(() -> resources.shutdown(0, 0, MILLISECONDS).get());
    return TestServer.embedded(config);
  }

  /** Has the timeout that a URI without a client gets. Only a client can have another resolver. */
  private static RedisURI named(String uri) {
    RedisURI named = RedisURI.create(uri.replaceAll("127.0.0.1|localhost", "locks.test"));
    named.setTimeout(CONNECT_TIMEOUT);
    return named;
  }

  private void assertConnects(RedisLocks.Builder builder) {
    LockClient client = connect(builder.connectTimeout(CONNECT_TIMEOUT).failFast(false));

    assertThat(acquire(client, NAME).isHeld()).isTrue();
  }

  @Test
  void client_ofOneServer_connectsInTheBackground() {
    assertConnects(
        RedisLocks.builder().client(closed(RedisClient.create(resources, named(server.uri())))));
  }

  @Test
  void client_ofACluster_connectsInTheBackground() {
    RedisURI node = named(closed(Topology.cluster(1, 0, Duration.ofMinutes(1))).uris().get(0));

    assertConnects(RedisLocks.builder().client(closed(RedisClusterClient.create(resources, node))));
  }

  /** A quorum keeps its Lettuce client from one attempt to the next. */
  @Test
  void laterLookup_ofTheSameLettuceClient_succeeds() {
    RedisURI uri = named(server.uri());
    HostName name =
        HostName.of(closed(new PinningClient(resources, uri, new HostNames())), uri).orElseThrow();

    await().ignoreExceptions().until(() -> name.lookUp().toCompletableFuture().get().size() == 1);
  }
}
