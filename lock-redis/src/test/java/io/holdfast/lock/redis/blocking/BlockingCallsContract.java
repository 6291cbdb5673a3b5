package io.holdfast.lock.redis.blocking;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.blocking.BlockingCallsRun.Situation;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.lock.redis.testing.TestServer;
import io.holdfast.server.testing.Seeds;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * On every kind of thread, a blocking call gets its lock, or throws the exception that fits, and
 * leaves nothing behind.
 */
@Timeout(value = 10, unit = MINUTES)
@ExtendWith(RedisWarmUp.class)
abstract class BlockingCallsContract {

  private TestServer server;

  abstract TestServer start();

  @BeforeEach
  void startServer() {
    server = start();
  }

  @AfterEach
  void closeServer() {
    server.close();
  }

  @ParameterizedTest
  @EnumSource
  void everyCall_onEveryThread_behavesTheSame(Situation situation) throws Exception {
    try (BlockingCallsRun run = new BlockingCallsRun(situation, server.port())) {
      assertThat(run.problems(kind -> isTested(situation, kind))).isEmpty();
    }
  }

  /**
   * Without the profile {@code all}, threads that differ only in how they wait meet a held lock.
   */
  private static boolean isTested(Situation situation, String kind) {
    return Seeds.isAll()
        || situation == Situation.HELD_LOCK
        || List.of(CallingThreads.APPLICATION, CallingThreads.INTERRUPTED, CallingThreads.IO)
            .contains(kind);
  }
}
