package io.holdfast.lock.redis.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;

/**
 * The lock contract on a cluster where slots with locks move to other masters and replicas are
 * promoted, all the time. Clients with a retry time must not notice.
 */
@DisplayName("[embedded] Cluster that is being changed")
@Tag("failover")
class ChangingClusterContractIT extends RedisContract {

  private static final SplittableRandom RANDOM = new SplittableRandom(8);

  private static ClusterTopology cluster;
  private static Disruptions disruptions;
  private static int promotions;

  @BeforeAll
  static void start() {
    cluster = Topology.cluster(3, 1, Duration.ofSeconds(4));
    // A node can learn that a master has become a replica before it learns of the successor. With
    // full coverage it would then refuse its own slots too, and calls without a retry time fail.
    for (InMemoryRedis node : cluster.nodes()) {
      assertThat(
              RawRedis.at(node.port())
                  .command("CONFIG", "SET", "cluster-require-full-coverage", "no"))
          .startsWith("+OK");
    }
    Disruptions.Event move = ChangingClusterContractIT::moveALock;
    disruptions =
        Disruptions.of(
            Duration.ofMillis(50), move, move, move, ChangingClusterContractIT::promoteAReplica);
  }

  @AfterAll
  static void stop() throws Exception {
    disruptions.close();
    cluster.close();
    assertThat(disruptions.events()).isGreaterThan(50); // More than one a second.
    assertThat(promotions).isGreaterThan(10);
  }

  private static InMemoryRedis anyMaster() {
    List<InMemoryRedis> masters = cluster.masters();
    return masters.get(RANDOM.nextInt(masters.size()));
  }

  private static void moveALock() {
    String key = RawRedis.at(anyMaster().port()).command("RANDOMKEY");
    if (!key.equals("$-1\r\n")) {
      cluster.moveSlotOf(key.split("\r\n", -1)[1], anyMaster());
    }
  }

  private static void promoteAReplica() {
    cluster.promote(cluster.replicasOf(anyMaster()).get(0));
    promotions++;
  }

  @Override
  public String uri() {
    return cluster.uris().get(0);
  }

  /** Adds a retry time to all locks, because a single attempt fails if its slot is being moved. */
  @Override
  public LockClient newClient() {
    LockClient client = clientOfCluster(cluster.uris());
    InvocationHandler retrying =
        (proxy, method, arguments) -> {
          try {
            return method.invoke(client, arguments == null ? null : withRetryTime(arguments));
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return (LockClient)
        Proxy.newProxyInstance(
            LockClient.class.getClassLoader(), new Class<?>[] {LockClient.class}, retrying);
  }

  private static Object[] withRetryTime(Object[] arguments) {
    return Arrays.stream(arguments)
        .map(argument ->
            argument instanceof LockOptions options
                ? options.toBuilder().retryTime(Duration.ofMinutes(1)).build()
                : argument)
        .toArray();
  }

  /** The next test opens its own clients, which find the cluster in another state. */
  @Override
  public void takeBack(LockClient client) {
    client.close();
  }
}
