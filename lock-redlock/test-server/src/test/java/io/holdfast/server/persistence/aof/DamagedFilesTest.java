package io.holdfast.server.persistence.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.server.simulation.VirtualHost;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Truncated files and flipped bits: every detectable error is repaired as documented, or reported
 * with file name and offset.
 */
@Tag("slow")
class DamagedFilesTest {

  private static final String DIRECTORY = "/data/appendonlydir/";
  private static final String BASE = DIRECTORY + "appendonly.aof.2.base.rdb";
  private static final String INCR_FILE = DIRECTORY + "appendonly.aof.2.incr.aof";
  private static final String MANIFEST = DIRECTORY + "appendonly.aof.manifest";
  private static final Pattern ARGUMENT_LENGTH = Pattern.compile("\\$(\\d+)\r\n");

  private final VirtualHost host = new VirtualHost(5);

  @BeforeEach
  void writeFiles() throws IOException {
    host.disk().makeDirectory("/data");
    DurableServer server = new DurableServer(host);
    server.client().line("SET a 1");
    server.client().line("RPUSH list a b c");
    server.client().line("BGREWRITEAOF");
    host.advance(Duration.ofSeconds(2));
    server.client().line("SET b 1");
    host.advance(Duration.ofSeconds(2));
    server.client().line("SET c 1");
    host.advance(Duration.ofSeconds(2));
    host.killProcess();
  }

  private long keysAfterStart() throws IOException {
    try {
      String size = new DurableServer(host).client().line("DBSIZE");
      return Long.parseLong(size.strip().substring(1));
    } finally {
      host.killProcess();
    }
  }

  @Test
  void incrFile_truncatedAnywhere_loadsAllCompleteCommands() throws IOException {
    byte[] whole = host.disk().read(INCR_FILE);
    int second = new String(whole, ISO_8859_1).lastIndexOf("*3");
    int first = new String(whole, ISO_8859_1).indexOf("*3");
    assertThat(first).isBetween(1, second - 1);
    for (int length = 0; length <= whole.length; length++) {
      host.disk().replace(INCR_FILE, Arrays.copyOf(whole, length));

      int commands = (length >= second ? 1 : 0) + (length == whole.length ? 1 : 0);
      assertThat(keysAfterStart()).describedAs("cut to %d", length).isEqualTo(2 + commands);
    }
  }

  @Test
  void baseFile_truncatedAnywhere_isRejectedWithNameAndOffset() throws IOException {
    byte[] whole = host.disk().read(BASE);
    for (int length = 0; length < whole.length; length++) {
      host.disk().replace(BASE, Arrays.copyOf(whole, length));

      assertThatThrownBy(this::keysAfterStart)
          .describedAs("cut to %d", length)
          .isInstanceOf(IOException.class)
          .hasMessageStartingWith(BASE + ": byte ");
    }
  }

  @Test
  void incrFile_bitFlippedOutsideArguments_isDetected() throws IOException {
    byte[] whole = host.disk().read(INCR_FILE);
    boolean[] isArgument = argumentBytes(whole);
    for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
      if (isArgument[bit / Byte.SIZE]) {
        continue; // Undetectable: the file has no checksum, as in Redis.
      }
      byte[] flipped = whole.clone();
      flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      host.disk().replace(INCR_FILE, flipped);
      try {
        keysAfterStart();
        // A length beyond the end looks like a truncated file and is repaired in the same way.
        assertThat(host.disk().size(INCR_FILE)).describedAs("bit %d", bit).isLessThan(whole.length);
      } catch (IOException e) {
        assertThat(e).hasMessageStartingWith(INCR_FILE + ": byte ");
      }
    }
  }

  private static boolean[] argumentBytes(byte[] file) {
    boolean[] isArgument = new boolean[file.length];
    Matcher argumentBytes = ARGUMENT_LENGTH.matcher(new String(file, ISO_8859_1));
    while (argumentBytes.find()) {
      Arrays.fill(
          isArgument,
          argumentBytes.end(),
          argumentBytes.end() + Integer.parseInt(argumentBytes.group(1)),
          true);
    }
    return isArgument;
  }

  @Test
  void manifest_truncatedAnywhere_isRejected_orLoadsTheListedFiles() throws IOException {
    byte[] whole = host.disk().read(MANIFEST);
    for (int length = 0; length < whole.length; length++) {
      host.disk().replace(MANIFEST, Arrays.copyOf(whole, length));
      try {
        assertThat(keysAfterStart()).describedAs("cut to %d", length).isIn(2L, 4L);
      } catch (IOException e) {
        assertThat(e).hasMessageStartingWith(DIRECTORY);
      }
    }
  }
}
