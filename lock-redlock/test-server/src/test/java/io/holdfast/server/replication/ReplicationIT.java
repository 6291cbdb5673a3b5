package io.holdfast.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.testing.EitherServer;
import io.holdfast.server.testing.EitherServer.Kind;
import io.holdfast.server.testing.Seeds;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Embedded and real servers replicate each other. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class ReplicationIT {

  /**
   * Returns the kinds of master and replica, and whether replication is diskless. Without the
   * profile {@code all}, each of these occurs once.
   */
  static Stream<Arguments> pairs() {
    return Stream.of(
            Arguments.of(Kind.EMBEDDED, Kind.REAL, "yes"),
            Arguments.of(Kind.REAL, Kind.EMBEDDED, "no"),
            Arguments.of(Kind.EMBEDDED, Kind.REAL, "no"),
            Arguments.of(Kind.REAL, Kind.EMBEDDED, "yes"),
            Arguments.of(Kind.EMBEDDED, Kind.EMBEDDED, "yes"))
        .limit(Seeds.isAll() ? Long.MAX_VALUE : 2);
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void follow_dataOfAllTypesAndConcurrentWrites_areReplicated(
      Kind masters, Kind replicas, String diskless) {
    try (EitherServer master = EitherServer.start(masters, "repl-diskless-sync", diskless);
        EitherServer replica = EitherServer.start(replicas)) {
      write(master, 1);
      replica.follow(master);

      write(master, 2);

      replica.awaitAllOf(master);
      assertThat(replica.digest()).isEqualTo(master.digest());
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void link_isCut_resynchronizesPartially(Kind masters, Kind replicas, String diskless) {
    try (EitherServer master = EitherServer.start(masters, "repl-diskless-sync", diskless);
        EitherServer replica = EitherServer.start(replicas)) {
      replica.follow(master);
      write(master, 1);
      String fullBefore = master.info("sync_full");

      master.line("CLIENT KILL TYPE replica");
      write(master, 2);
      replica.awaitAllOf(master);

      assertThat(master.info("sync_full")).isEqualTo(fullBefore);
      assertThat(master.info("sync_partial_ok")).isEqualTo("1");
      assertThat(replica.digest()).isEqualTo(master.digest());
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void chain_middleServerIsPromoted_lastOneContinuesWithoutFullSync(
      Kind odd, Kind even, String diskless) {
    try (EitherServer first = EitherServer.start(odd, "repl-diskless-sync", diskless);
        EitherServer middle = EitherServer.start(even, "repl-diskless-sync", diskless);
        EitherServer last = EitherServer.start(odd)) {
      middle.follow(first);
      last.follow(middle);
      write(first, 1);
      last.awaitAllOf(first);
      String fullBefore = middle.info("sync_full");

      middle.line("REPLICAOF NO ONE");
      write(middle, 2);
      last.awaitConnected();
      last.awaitAllOf(middle);

      assertThat(middle.info("sync_full")).isEqualTo(fullBefore);
      assertThat(last.digest()).isEqualTo(middle.digest());
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void wait_forOneReplica_returnsOnceItHasTheWrites(Kind masters, Kind replicas, String diskless) {
    try (EitherServer master = EitherServer.start(masters, "repl-diskless-sync", diskless);
        EitherServer replica = EitherServer.start(replicas)) {
      replica.follow(master);
      write(master, 1);

      assertThat(master.line("WAIT 1 50000")).isEqualTo(":1\r\n");
      assertThat(replica.line("GET text:1")).isEqualTo(master.line("GET text:1"));
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void failover_changesRolesWithoutDataLoss(Kind masters, Kind replicas, String diskless) {
    try (EitherServer master = EitherServer.start(masters, "repl-diskless-sync", diskless);
        EitherServer replica = EitherServer.start(replicas)) {
      replica.follow(master);
      write(master, 1);

      assertThat(master.line("FAILOVER TIMEOUT 50000")).isEqualTo("+OK\r\n");
      master.awaitConnected();
      write(replica, 2);
      master.awaitAllOf(replica);

      assertThat(replica.info("role")).isEqualTo("master");
      assertThat(master.info("role")).isEqualTo("slave");
      assertThat(master.digest()).isEqualTo(replica.digest());
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void script_thatWritesOnReplica_isRejected(Kind masters, Kind replicas, String diskless) {
    try (EitherServer master = EitherServer.start(masters, "repl-diskless-sync", diskless);
        EitherServer replica = EitherServer.start(replicas)) {
      replica.follow(master);

      assertThat(replica.line("EVAL return(redis.call('SET','a','b')) 0"))
          .startsWith("-READONLY You can't write against a read only replica.");
    }
  }

  private static void write(EitherServer node, int round) {
    for (int i = 0; i < 50; i++) {
      node.line("RPUSH list:" + round + " " + i + " word" + i);
      node.line("HSET hash:" + round + " field" + i + " " + i);
      node.line("SADD set:" + round + " " + i + " member" + i);
      node.line("ZADD sorted:" + round + " " + i + ".5 member" + i);
      node.line("XADD stream:" + round + " * field " + i);
      node.line("INCRBYFLOAT real:" + round + " 0.1");
    }
    node.line("SELECT 5");
    node.line("SET text:" + round + " elsewhere EX 1000");
    node.line("SELECT 0");
    node.line("SET text:" + round + " here PX 1000000");
    node.line("MULTI");
    node.line("SPOP set:" + round + " 3");
    node.line("EXPIRE hash:" + round + " 1000");
    node.line("EXEC");
    node.line("EVAL redis.call('SET','script',KEYS[1]);redis.call('INCR','count') 1 " + round);
  }
}
