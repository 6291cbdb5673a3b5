package io.holdfast.lock.redis.internal.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemNameServiceTest {

  private static final String NAME = "locks.test";
  private static final InetAddress[] FOUND = {InetAddress.getLoopbackAddress()};

  private final List<String> asked = new ArrayList<>();
  @TempDir private Path folder;
  private long nanoTime = -Duration.ofMinutes(1).toNanos(); // The clock may pass zero.

  private SystemNameService service(int cacheSeconds, JvmResolver.NameService jvm) {
    return new SystemNameService(
        host -> {
          asked.add(host);
          return jvm.lookUp(host);
        },
        folder.resolve("hosts"),
        Duration.ofSeconds(cacheSeconds),
        () -> nanoTime);
  }

  @ParameterizedTest
  @CsvSource({"locks.test, 30, 1000", "Redis-0.EXAMPLE, 60, 1000", "redis, 30, 1000"})
  void lookUp_behindTheCacheOfTheJvm_getsARecentAnswer(
      String host, int cacheSeconds, long maxAgeMillis) throws Exception {
    long cacheNanos = Duration.ofSeconds(cacheSeconds).toNanos();
    Map<String, Long> cachedAt = new HashMap<>();
    SystemNameService names =
        service(
            cacheSeconds,
            spelling -> {
              long since =
                  cachedAt.merge(
                      spelling, nanoTime, (then, now) -> now - then > cacheNanos ? now : then);
              assertThat(Duration.ofNanos(nanoTime - since).toMillis()).isLessThan(maxAgeMillis);
              return FOUND;
            });

    for (int i = 0; i < 3000; i++) {
      names.lookUp(host);
      nanoTime += Duration.ofMillis(70).toNanos();
    }

    assertThat(asked).hasSize(3000).allMatch(host::equalsIgnoreCase);
    assertThat(cachedAt).hasSizeLessThanOrEqualTo(128);
  }

  @Test
  void lookUp_inASourceThatIsCaseSensitive_findsTheName() throws Exception {
    SystemNameService names =
        service(
            30,
            host -> {
              if (!host.equals(NAME)) {
                throw new UnknownHostException(host);
              }
              return FOUND;
            });

    assertThat(names.lookUp(NAME)).isEqualTo(FOUND);
    assertThat(asked).hasSize(2);
  }

  @Test
  void lookUp_ofANameInTheHostsFile_returnsItsEntries() throws IOException {
    Files.writeString(
        folder.resolve("hosts"),
        """
        # 127.0.0.9 locks.test
        127.0.0.8 other-locks.test # locks.test
        invalid locks.test

        127.0.0.2\tother LOCKS.test
          ::1 locks.test
        """);

    assertThat(service(30, host -> FOUND).lookUp(NAME))
        .containsExactly(InetAddress.getByAddress(new byte[] {127, 0, 0, 2}), NetUtil.LOCALHOST6);
  }

  @Test
  void lookUp_usesOneSpellingEachSecond() throws Exception {
    SystemNameService names = service(30, host -> FOUND);

    for (int i = 0; i < 600; i++) {
      names.lookUp(NAME);
      nanoTime += Duration.ofMillis(100).toNanos();
    }

    assertThat(Set.copyOf(asked)).hasSize(60);
  }

  @Test
  void cacheTime_ofZero_isTheDefault_becauseTheJvmMayHaveReadTheSettingEarlier() {
    assertThat(SystemNameService.cacheTime("0")).isEqualTo(Duration.ofSeconds(30));
  }

  @Test
  void lookUp_withACacheForever_keepsTheSpelling() throws Exception {
    service(-1, host -> FOUND).lookUp(NAME);

    assertThat(asked).containsExactly(NAME);
  }

  @ParameterizedTest
  @CsvSource({"5, 5", "-1, -1", "'', 30", "soon, 30"})
  void cacheTime_isReadAsTheJvmReadsIt(String setting, long seconds) {
    assertThat(SystemNameService.cacheTime(setting)).isEqualTo(Duration.ofSeconds(seconds));
  }
}
