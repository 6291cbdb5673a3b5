package io.holdfast.examples.failoverlab;

import io.holdfast.examples.failoverlab.Address.Kind;
import io.holdfast.examples.launch.RedisProcess;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.faults.LinkFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The failovers, which run on real servers while clients use the deployment. */
enum Event {
  ROLE_SWAP("roles swap behind one address, connections stay open") {
    @Override
    Outcome play(Library library) {
      try (RedisProcess master = RedisProcess.start();
          RedisProcess replica = RedisProcess.startReplicaOf(master, master.port());
          FaultyRedis front = FaultyRedis.inFrontOf("127.0.0.1", master.port())) {
        Address address = new Address(Kind.SERVER, List.of("127.0.0.1:" + front.port()));
        try (Contest contest = new Contest(library.connect(address))) {
          swapRoles(master, replica);
          front.leadTo("127.0.0.1", replica.port());
          contest.findable(replica);
          contest.enter(() -> library.connect(address));
          return contest.await(Duration.ofSeconds(3), LIMIT);
        }
      }
    }
  },
  HOST_NAME("a host name moves after a planned failover") {
    @Override
    Outcome play(Library library) {
      int port = RedisProcess.freePort();
      HostsFile.lead("127.0.0.1");
      try (RedisProcess master = RedisProcess.startAt("127.0.0.1", port);
          RedisProcess replica =
              RedisProcess.startAt("127.0.0.2", port, "--replicaof", "127.0.0.1 " + port)) {
        replica.awaitReply("INFO replication", "master_link_status:up");
        master.awaitReply("INFO replication", "state=online");
        Address address = new Address(Kind.HOST_NAME, List.of(HostsFile.NAME + ":" + port));
        try (Contest contest = new Contest(library.connect(address))) {
          swapRoles(master, replica);
          HostsFile.lead("127.0.0.2");
          Contest.pause(1_000); // The time for which the JVM caches the old address.
          contest.findable(replica);
          contest.enter(() -> library.connect(address));
          return contest.await(Duration.ofSeconds(3), LIMIT);
        }
      }
    }
  },
  SILENT_MASTER("Sentinel: the master's process hangs") {
    @Override
    Outcome play(Library library) {
      return withSentinels(
          library,
          (deployment, contest) -> {
            deployment.master().freeze();
            contest.findable(deployment.awaitPromotion());
          });
    }
  },
  LOST_HOST("Sentinel: no packet reaches the master's host") {
    @Override
    Outcome play(Library library) {
      return withSentinels(
          library,
          (deployment, contest) -> {
            deployment.front().inject(new LinkFault.Cut(LinkFault.Direction.REQUESTS));
            deployment.front().inject(new LinkFault.Drop());
            contest.findable(deployment.awaitPromotion());
          });
    }
  },
  PLANNED("Sentinel: planned SENTINEL FAILOVER") {
    @Override
    Outcome play(Library library) {
      return withSentinels(
          library,
          (deployment, contest) -> {
            deployment
                .sentinels()
                .get(0)
                .awaitReply("SENTINEL FAILOVER " + Address.MASTER_NAME, "OK");
            contest.findable(deployment.awaitPromotion());
          });
    }
  },
  CLUSTER("Cluster: a master hangs, its replica is promoted") {
    @Override
    Outcome play(Library library) {
      try (ClusterProcesses cluster = ClusterProcesses.start()) {
        Address address = new Address(Kind.CLUSTER, cluster.addresses());
        Peer first = library.connect(address);
        try (Contest contest = new Contest(first)) {
          RedisProcess promoted = cluster.replaceMasterOf(first.key());
          contest.findable(promoted);
          contest.enter(() -> library.connect(address));
          return contest.await(Duration.ofSeconds(3), LIMIT);
        }
      }
    }
  };

  /** After this time a client counts as not recovered. */
  static final Duration LIMIT = Duration.ofSeconds(30);

  private final String title;

  Event(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  /** Runs the failover for one library. */
  abstract Outcome play(Library library);

  private static void swapRoles(RedisProcess master, RedisProcess replica) {
    master.awaitReply("FAILOVER", "OK");
    replica.awaitReply("INFO replication", "role:master");
    master.awaitReply("INFO replication", "role:slave");
  }

  /** A failover of a deployment with Sentinels. */
  private interface Failover {
    void happen(Watched deployment, Contest contest);
  }

  /** A master behind a proxy, its replica, and the Sentinels that monitor both. */
  private record Watched(
      RedisProcess master, RedisProcess replica, FaultyRedis front, List<RedisProcess> sentinels) {

    /** Waits until a Sentinel reports the replica as the master, and it has been promoted. */
    RedisProcess awaitPromotion() {
      RedisProcess.await(
          "the promotion",
          () ->
              sentinels.stream()
                  .anyMatch(sentinel ->
                      sentinel
                          .reply("SENTINEL GET-MASTER-ADDR-BY-NAME " + Address.MASTER_NAME)
                          .contains("\r\n" + replica.port() + "\r\n")));
      replica.awaitReply("INFO replication", "role:master");
      return replica;
    }
  }

  private static Outcome withSentinels(Library library, Failover failover) {
    List<RedisProcess> sentinels = new ArrayList<>();
    try (RedisProcess master = RedisProcess.start();
        FaultyRedis front = FaultyRedis.inFrontOf("127.0.0.1", master.port());
        RedisProcess replica = RedisProcess.startReplicaOf(master, front.port())) {
      IntStream.range(0, 3)
          .forEach(i -> sentinels.add(RedisProcess.startSentinel(front.port(), 2)));
      for (RedisProcess sentinel : sentinels) {
        sentinel.awaitReply("INFO sentinel", "slaves=1,sentinels=3");
      }
      Address address =
          new Address(Kind.SENTINELS, sentinels.stream().map(RedisProcess::address).toList());
      try (Contest contest = new Contest(library.connect(address))) {
        failover.happen(new Watched(master, replica, front, sentinels), contest);
        contest.enter(() -> library.connect(address));
        // After a planned failover, the old master can keep its role for up to ten seconds.
        return contest.await(Duration.ofSeconds(12), LIMIT);
      }
    } finally {
      sentinels.forEach(RedisProcess::close);
    }
  }
}
