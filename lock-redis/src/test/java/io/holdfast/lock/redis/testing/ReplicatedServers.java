package io.holdfast.lock.redis.testing;

import static org.awaitility.Awaitility.await;

import io.holdfast.server.testing.RealRedis;
import java.time.Duration;
import org.awaitility.core.ConditionFactory;

/** A real master with a replica. Either may take the other's role. */
public final class ReplicatedServers implements AutoCloseable {

  private RealRedis master;
  private RealRedis replica;

  private ReplicatedServers(RealRedis master, RealRedis replica) {
    this.master = master;
    this.replica = replica;
  }

  public static ReplicatedServers start(String... config) {
    RealRedis master = RealRedis.start(config);
    RealRedis replica = RealRedis.start(config);
    RawRedis.at(master.port()).command("CONFIG", "SET", "repl-diskless-sync-delay", "0");
    RawRedis.at(replica.port()).command("CONFIG", "SET", "repl-diskless-sync-delay", "0");
    RawRedis.at(replica.port()).command("REPLICAOF", "127.0.0.1", Integer.toString(master.port()));
    ReplicatedServers servers = new ReplicatedServers(master, replica);
    servers.awaitReplica();
    return servers;
  }

  private void awaitReplica() {
    inTime().until(() -> info(master, "replication").contains("state=online"));
    inTime().until(() -> info(replica, "replication").contains("master_link_status:up"));
  }

  public static ConditionFactory inTime() {
    return await().atMost(Duration.ofSeconds(50)).pollInterval(Duration.ofMillis(20));
  }

  private static String info(RealRedis server, String section) {
    return RawRedis.at(server.port()).command("INFO", section);
  }

  public RealRedis master() {
    return master;
  }

  public RealRedis replica() {
    return replica;
  }

  /** A planned failover: nothing is lost, and all connections of clients stay. */
  public void swapRoles() {
    RawRedis.at(master.port()).command("FAILOVER");
    inTime().until(() -> info(replica, "replication").contains("role:master"));
    inTime().until(() -> info(master, "replication").contains("role:slave"));
    RealRedis demoted = master;
    master = replica;
    replica = demoted;
    awaitReplica();
  }

  @Override
  public void close() {
    replica.close();
    master.close();
  }
}
