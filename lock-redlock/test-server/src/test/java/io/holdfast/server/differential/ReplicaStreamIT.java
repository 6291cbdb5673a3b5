package io.holdfast.server.differential;

import io.holdfast.server.testing.EitherServer;
import io.holdfast.server.testing.EitherServer.Kind;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIf;

/** The replication stream is the same as that of a real server, including each SELECT. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion70")
@Tag("ci")
class ReplicaStreamIT {

  private static EitherServer embedded;
  private static EitherServer real;
  private static ReplicationRecorder embeddedRecorder;
  private static ReplicationRecorder realRecorder;

  @BeforeAll
  static void startServers() {
    embedded = EitherServer.start(Kind.EMBEDDED, "repl-diskless-sync", "no");
    real = EitherServer.start(Kind.REAL, "repl-diskless-sync", "no");
    embeddedRecorder = ReplicationRecorder.withSelects(embedded.port());
    realRecorder = ReplicationRecorder.withSelects(real.port());
  }

  @AfterAll
  static void closeServers() {
    embeddedRecorder.close();
    realRecorder.close();
    embedded.close();
    real.close();
  }

  @TestFactory
  DynamicNode propagation() {
    return SequenceTests.below("propagation", ReplicaStreamIT::compare);
  }

  private static void compare(Sequence sequence) {
    Replies.assertSame(
        sequence.source().toString(),
        () -> embeddedRecorder.of(sequence),
        () -> realRecorder.of(sequence));
  }
}
