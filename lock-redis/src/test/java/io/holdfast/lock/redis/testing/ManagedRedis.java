package io.holdfast.lock.redis.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RealRedisCluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The Redis services that people rent, with what each refuses according to its documentation, and a
 * server like it. No service itself was tried. {@code docs/managed-redis.md} is this table for
 * users.
 */
public enum ManagedRedis {

  /**
   * Amazon ElastiCache with cluster mode disabled.
   *
   * @see <a
   *     href="https://docs.aws.amazon.com/AmazonElastiCache/latest/dg/SupportedCommands.html">Commands</a>
   */
  ELASTICACHE(Shape.MASTER, Refused.BY_ELASTICACHE),

  /** Amazon ElastiCache with cluster mode enabled. */
  ELASTICACHE_CLUSTER(Shape.CLUSTER, Refused.BY_ELASTICACHE),

  /**
   * Amazon ElastiCache Serverless: one virtual cluster node that owns all slots. That scripts may
   * not run TIME is not documented, but was reported.
   *
   * @see <a href="https://github.com/otovo/redis-rate-limiters/pull/11">Report</a>
   */
  ELASTICACHE_SERVERLESS(
      Shape.SERVERLESS,
      Refused.BY_ELASTICACHE
          + " client|caching client|id client|info client|kill client|list client|no-evict"
          + " client|tracking client|trackinginfo function keys memory monitor object psubscribe"
          + " slowlog wait"),

  /**
   * Amazon MemoryDB, always a cluster.
   *
   * @see <a
   *     href="https://docs.aws.amazon.com/memorydb/latest/devguide/restrictedcommands.html">Commands</a>
   */
  MEMORYDB(
      Shape.CLUSTER,
      "acl|deluser acl|load acl|save acl|setuser bgrewriteaof bgsave cluster|setslot config debug"
          + " migrate module psync replicaof save shutdown slaveof sync"),

  /**
   * Google Cloud Memorystore for Valkey with cluster mode disabled.
   *
   * @see <a
   *     href="https://docs.cloud.google.com/memorystore/docs/valkey/supported-commands">Commands</a>
   */
  MEMORYSTORE(Shape.MASTER, Refused.BY_MEMORYSTORE),

  /** Google Cloud Memorystore for Valkey with cluster mode enabled. */
  MEMORYSTORE_CLUSTER(Shape.CLUSTER, Refused.BY_MEMORYSTORE),

  /**
   * Azure Managed Redis with the OSS clustering policy, and Redis Cloud with the OSS Cluster API.
   *
   * @see <a href="https://learn.microsoft.com/azure/redis/architecture">Clustering policies</a>
   */
  AZURE_CLUSTER(Shape.CLUSTER, Refused.BY_REDIS_SOFTWARE),

  /**
   * Azure Managed Redis with the Enterprise clustering policy, and Redis Cloud: several shards
   * behind one address.
   *
   * @see <a
   *     href="https://redis.io/docs/latest/operate/rs/references/compatibility/commands/">Commands</a>
   */
  REDIS_CLOUD(Shape.SHARDS_BEHIND_ONE_ADDRESS, Refused.BY_REDIS_SOFTWARE + " cluster"),

  /**
   * Upstash.
   *
   * @see <a href="https://upstash.com/docs/redis/overall/compatibility">Commands</a>
   */
  UPSTASH(Shape.MASTER, "client|caching client|no-evict client|tracking client|trackinginfo debug");

  /** What clients see of the servers. */
  public enum Shape {
    MASTER,
    CLUSTER,
    SERVERLESS,
    SHARDS_BEHIND_ONE_ADDRESS
  }

  private static final class Refused {

    static final String BY_ELASTICACHE =
        "acl|deluser acl|load acl|save acl|setuser bgrewriteaof bgsave cluster|failover"
            + " cluster|forget cluster|links cluster|meet cluster|setslot config debug migrate"
            + " psync replicaof save shutdown slaveof sync";

    static final String BY_MEMORYSTORE =
        "acl bgrewriteaof bgsave client|no-evict client|pause config debug failover migrate module"
            + " move psync replicaof save shutdown slaveof swapdb sync";

    static final String BY_REDIS_SOFTWARE =
        "acl|setuser asking bgrewriteaof bgsave client|no-evict client|pause cluster|myid"
            + " cluster|replicas cluster|shards debug failover migrate move psync readonly"
            + " readwrite replicaof reset role save select shutdown slaveof swapdb sync wait";
  }

  private final Shape shape;
  private final String refused;

  ManagedRedis(Shape shape, String refused) {
    this.shape = shape;
    this.refused = refused;
  }

  /**
   * A running server.
   *
   * @param uris the addresses of a cluster, or the only one
   * @param isCluster whether its address is used with {@code cluster()}
   */
  public record Model(List<String> uris, boolean isCluster, List<AutoCloseable> servers)
      implements AutoCloseable {

    /** Returns a builder with the recommended address. */
    public RedisLocks.Builder client() {
      RedisLocks.Builder builder = RedisContract.patient();
      uris.forEach(builder::uri);
      return isCluster ? builder.cluster() : builder;
    }

    @Override
    public void close() {
      for (AutoCloseable server : servers) {
        try {
          server.close();
        } catch (Exception e) {
          throw new IllegalStateException(e);
        }
      }
    }
  }

  /** Starts a server like that of the service. */
  public Model start() {
    return start(shape, List.of(refused.split(" ")));
  }

  /** Starts a server that refuses what any service of that shape refuses. */
  public static Model strictest(Shape shape) {
    return start(
        shape,
        Arrays.stream(values())
            .filter(service -> service.shape == shape)
            .flatMap(service -> Stream.of(service.refused.split(" ")))
            .distinct()
            .toList());
  }

  private static Model start(Shape shape, List<String> refused) {
    return switch (shape) {
      case MASTER -> {
        RealRedis master = RealRedis.start();
        yield new Model(List.of(userOn(master.port(), refused)), false, List.of(master));
      }
      case CLUSTER -> {
        RealRedisCluster cluster = RealRedisCluster.start(2);
        List<String> uris =
            cluster.nodes().stream().map(node -> userOn(node.port(), refused)).toList();
        yield new Model(uris, true, List.of(cluster));
      }
      case SERVERLESS -> {
        InMemoryRedis node =
            InMemoryRedis.builder()
                .config("server-version", "7.2")
                .config("cluster-enabled", "yes")
                .config("holdfast-script-refuses", "time")
                .start();
        assertThat(RawRedis.at(node.port()).command("CLUSTER", "ADDSLOTSRANGE", "0", "16383"))
            .isEqualTo("+OK\r\n");
        yield new Model(List.of(userOn(node.port(), refused)), true, List.of(node));
      }
      default -> {
        RealRedisCluster shards = RealRedisCluster.start(2);
        shards.nodes().forEach(shard -> allowAllBut(refused, shard.port(), "default", "nopass"));
        ShardProxy address = ShardProxy.inFrontOf(shards);
        yield new Model(List.of(address.uri()), false, List.of(address, shards));
      }
    };
  }

  /** Creates a user who may run all other commands, and returns the URI with the password. */
  private static String userOn(int port, List<String> refused) {
    allowAllBut(refused, port, "app", ">secret");
    return "redis://app:secret@127.0.0.1:" + port;
  }

  private static void allowAllBut(
      List<String> refused, int port, String user, String authentication) {
    List<String> command = new ArrayList<>(List.of("ACL", "SETUSER", user, "on", authentication));
    Stream.of("~*", "&*", "+@all").forEach(command::add);
    refused.forEach(one -> command.add("-" + one));
    assertThat(RawRedis.at(port).command(command.toArray(String[]::new))).isEqualTo("+OK\r\n");
  }
}
