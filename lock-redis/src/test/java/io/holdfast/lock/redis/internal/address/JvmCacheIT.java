package io.holdfast.lock.redis.internal.address;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Shows that the real cache of this JDK keeps each spelling apart. A file with all spellings of a
 * name stands in for DNS, which needs a new JVM.
 */
@Tag("ci")
class JvmCacheIT {

  private static final String HOSTS_FILE = "jdk.net.hosts.file";

  @ParameterizedTest(name = "the cache is switched off too late: {0}")
  @ValueSource(booleans = {false, true})
  void movedName_isFound_whileTheJvmStillHasTheOldAddress(
      boolean isSwitchedOff, @TempDir Path folder) throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-D" + HOSTS_FILE + "=" + folder.resolve("dns"),
                "-Dsun.net.inetaddr.ttl=3600",
                "-cp",
                System.getProperty("java.class.path"),
                JvmCacheIT.class.getName(),
                String.valueOf(isSwitchedOff))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
          .contains("JVM: db/127.0.0.1, Holdfast: 127.0.0.2");
    } finally {
      process.destroyForcibly();
    }
  }

  public static void main(String[] args) throws IOException {
    Path dns = Path.of(System.getProperty(HOSTS_FILE));
    Files.writeString(dns, "127.0.0.1 db Db dB DB");
    var _ = InetAddress.getAllByName("db"); // The JVM reads its setting now.
    if (Boolean.parseBoolean(args[0])) {
      Security.setProperty("networkaddress.cache.ttl", "0");
    }
    Duration cacheTime = SystemNameService.ofThisJvm().cacheTime();
    AtomicLong now = new AtomicLong();
    SystemNameService names =
        new SystemNameService(
            InetAddress::getAllByName, dns.resolveSibling("none"), cacheTime, now::get);
    names.lookUp("db");

    Files.writeString(dns, "127.0.0.2 db Db dB DB");
    now.set(cacheTime.dividedBy(2).toNanos());

    System.out.printf(
        "JVM: %s, Holdfast: %s%n",
        InetAddress.getAllByName("db")[0], names.lookUp("db")[0].getHostAddress());
  }
}
