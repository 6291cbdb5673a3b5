package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.contract.Deployment;
import io.holdfast.lock.contract.LargeMultiLockContract;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** The lock contract on real masters, with the Redis user that the documentation recommends. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@ExtendWith(QuorumWarmUp.class)
@Tag("ci")
class RealContractIT {

  /** A quorum of three and one of five, which must not share masters. */
  private static final int MAX_MASTERS = 8;

  private static List<RealRedis> masters;

  @BeforeAll
  static void start() throws IOException {
    masters = IntStream.range(0, MAX_MASTERS).mapToObj(i -> RealRedis.start()).toList();
    String[] makeUser =
        Files.readString(Path.of("..", "docs", "operations.md"))
            .lines()
            .map(String::strip)
            .filter(line -> line.startsWith("ACL SETUSER locks on "))
            .findFirst()
            .orElseThrow()
            .split(" ");
    for (RealRedis master : masters) {
      try (RespClient client = master.client()) {
        assertThat(client.command(makeUser)).isEqualTo("+OK\r\n");
      }
    }
  }

  private static List<String> firstMasters(int count) {
    return masters.stream()
        .limit(count)
        .map(master -> "redis://locks:secret@127.0.0.1:" + master.port())
        .toList();
  }

  @AfterAll
  static void stop() {
    masters.forEach(RealRedis::close);
  }

  @Test
  @DisplayName("[real] clients of three and five masters")
  void clients_ofThreeAndFiveMasters_logBothLists() {
    try (ExpectedErrors errors = ExpectedErrors.with(addresses(3));
        RedLockClient first = connect(3);
        RedLockClient second = connect(5)) {
      errors.await(1, addresses(5));
      assertThat(List.of(first, second)).allMatch(client -> client.status().isServing());
    }
  }

  private static RedLockClient connect(int count) {
    return RedLocks.builder()
        .uris(firstMasters(count))
        .keyPrefix("holdfast:grown")
        .delayedRestart(DelayedRestart.NO_NODE)
        .connectTimeout(Duration.ofMinutes(1))
        .connect();
  }

  private static String addresses(int count) {
    return firstMasters(count).stream()
        .map(uri -> uri.replace("locks:secret@", ""))
        .sorted()
        .toList()
        .toString();
  }

  @Nested
  @DisplayName("[real] on three masters")
  class OnThree extends OnMasters {

    @Override
    List<String> uris() {
      return firstMasters(3);
    }

    @Nested
    class LargeMulti extends LargeMultiLockContract {
      @Override
      protected Deployment deployment() {
        return OnThree.this;
      }
    }
  }

  @Nested
  @DisplayName("[real] on five masters")
  @Tag("slow")
  class OnFive extends OnMasters {

    @Override
    List<String> uris() {
      return firstMasters(MAX_MASTERS).subList(3, MAX_MASTERS);
    }
  }
}
