package io.holdfast.lock.redis.testing;

import static io.holdfast.lock.redis.testing.ShardProxy.Rule.DECLARED_KEYS;
import static io.holdfast.lock.redis.testing.ShardProxy.Rule.NEEDS_KEY;
import static io.holdfast.lock.redis.testing.ShardProxy.Rule.NO_PUBLISH;
import static io.holdfast.lock.redis.testing.ShardProxy.Rule.NO_TIME;
import static io.holdfast.lock.redis.testing.ShardProxy.Rule.OWN_HASH;
import static io.holdfast.lock.redis.testing.ShardProxy.Rule.SAME_SLOT;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.ShardProxy.Rule;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Servers behind a proxy that enforces the published rules of a service. A stand-in proves nothing
 * about unpublished rules.
 *
 * @param proxy the address for clients
 * @param servers the shards, or the only server
 */
public record StandIn(ShardProxy proxy, List<TestServer> servers) implements AutoCloseable {

  /** The services whose scripts can do less than those of a current open source Redis. */
  public enum Service {
    /** Independent servers behind a proxy that checks nothing, such as predixy. */
    SHARDING_PROXY(3, OWN_HASH, NEEDS_KEY),

    /** Shards behind a proxy that refuses keys of several slots, but does not say CROSSSLOT. */
    CHECKING_PROXY(2, SAME_SLOT, NEEDS_KEY),

    /** Dragonfly with its default settings. */
    DECLARED_KEYS_ONLY(1, DECLARED_KEYS, Rule.NUMBERS),

    /** Kvrocks with {@code lua-strict-key-accessing yes}. */
    DECLARED_WRITES_ONLY(1, Rule.DECLARED_WRITES),

    /** ElastiCache Serverless: one node of a cluster that has all slots. */
    SERVERLESS(1, NEEDS_KEY, DECLARED_KEYS, NO_TIME, NO_PUBLISH, Rule.SUBSCRIBE_ONE_SLOT),

    /** Azure Cache for Redis. */
    REDIS_6_0(1, Rule.REDIS_6_0);

    private final int shards;

    @SuppressWarnings("ImmutableEnumChecker") // Nothing changes the array.
    private final Rule[] rules;

    Service(int shards, Rule... rules) {
      this.shards = shards;
      this.rules = rules;
    }

    /** Starts the stand-in, with servers that the function starts from their configuration. */
    public StandIn start(Function<String[], TestServer> start) {
      String[] config =
          this == SERVERLESS ? new String[] {"--cluster-enabled", "yes"} : new String[0];
      List<TestServer> servers = Stream.generate(() -> start.apply(config)).limit(shards).toList();
      StandIn standIn =
          new StandIn(
              ShardProxy.inFrontOf(servers.stream().map(TestServer::port).toList(), rules),
              servers);
      if (this == SERVERLESS) {
        standIn.formCluster();
      }
      return standIn;
    }
  }

  /** Gives the only node all slots, and makes it announce the address of the proxy. */
  public void formCluster() {
    RawRedis node = RawRedis.at(servers.get(0).port());
    node.command("CONFIG", "SET", "cluster-announce-ip", "127.0.0.1");
    node.command("CONFIG", "SET", "cluster-announce-port", Integer.toString(proxy.port()));
    node.command("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
    await().until(() -> node.command("CLUSTER", "INFO").contains("state:ok"));
  }

  public String uri() {
    return proxy.uri();
  }

  /** Returns a builder with the address of the proxy, and nothing that names the service. */
  public RedisLocks.Builder client() {
    return RedisContract.patient().uri(uri()).connectTimeout(Duration.ofMinutes(1));
  }

  @Override
  public void close() throws IOException {
    proxy.close();
    servers.forEach(TestServer::close);
  }
}
