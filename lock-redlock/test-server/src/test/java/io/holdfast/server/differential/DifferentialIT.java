package io.holdfast.server.differential;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Replies to every sequence below {@code differential} are the same as those of a real server. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion70")
@Execution(ExecutionMode.CONCURRENT) // Thousands of sequences, which mostly wait for replies.
@Tag("ci")
class DifferentialIT {

  /** Servers that no sequence uses at the moment. */
  private static final Queue<ServerPair> IDLE = new ConcurrentLinkedQueue<>();

  @AfterAll
  static void closeServers() {
    IDLE.forEach(ServerPair::close);
  }

  @TestFactory
  @Tag("slow")
  DynamicNode resp2() {
    return SequenceTests.below("", sequence -> compare(sequence, 2));
  }

  @TestFactory
  DynamicNode resp3() {
    return SequenceTests.sample(sequence -> compare(sequence, 3));
  }

  private static void compare(Sequence sequence, int protocol) {
    ServerPair idle = IDLE.poll();
    ServerPair servers = idle == null ? ServerPair.start() : idle;
    try {
      Replies.assertSame(
          sequence.source() + " in RESP" + protocol,
          () -> servers.embeddedRunner().play(sequence, protocol),
          () -> servers.realRunner().play(sequence, protocol));
    } finally {
      IDLE.add(servers);
    }
  }

  private record ServerPair(
      InMemoryRedis embedded,
      RealRedis real,
      SequenceRunner embeddedRunner,
      SequenceRunner realRunner) {

    private static final String DEBUG = "enable-debug-command";

    static ServerPair start() {
      InMemoryRedis embedded = InMemoryRedis.builder().config(DEBUG, "yes").start();
      RealRedis real = RealRedis.start("--" + DEBUG, "yes");
      return new ServerPair(
          embedded,
          real,
          SequenceRunner.withAllEvents(embedded.port()),
          SequenceRunner.withAllEvents(real.port()));
    }

    void close() {
      embeddedRunner.close();
      realRunner.close();
      embedded.close();
      real.close();
    }
  }
}
