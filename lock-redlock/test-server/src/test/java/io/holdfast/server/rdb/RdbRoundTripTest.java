package io.holdfast.server.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.values.HashValue;
import io.holdfast.server.values.SetValue;
import io.holdfast.server.values.Value;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RdbRoundTripTest {

  private static final String LISTPACK_OF_TIMES =
      "197b204aa9d1010000202000000006008161020101f47b204aa9d1010000098162028374776f040001ff0c00"
          + "58f42949acd20682";

  @TestFactory
  Stream<DynamicTest> eachValue_dumpedAndRestored_isUnchanged() {
    return SampleValues.all().entrySet().stream()
        .map(sample -> dynamicTest(sample.getKey(), () -> assertRoundTrip(sample.getValue())));
  }

  private static void assertRoundTrip(Value value) throws IOException {
    Bytes payload = DumpPayload.of(value, WriteOptions.USUAL);

    Value read = DumpPayload.value(payload, SampleValues.LIMITS);

    assertThat(read).isNotNull();
    assertThat(read.encoding()).isEqualTo(value.encoding());
    if (value instanceof SetValue set && !set.isPacked()) {
      assertThat((SetValue) read).containsExactlyInAnyOrderElementsOf(set);
    } else {
      assertThat(DumpPayload.of(read, WriteOptions.USUAL)).isEqualTo(payload);
    }
  }

  /** DUMP payloads of Redis 8.0 for a hash with {@code a 1 b two}, of which one field expires. */
  @ParameterizedTest
  @CsvSource({
    "listpack, " + LISTPACK_OF_TIMES,
    "hashtable, 187b204aa9d1010000020001620374776f010161c0010c004f1acd9be571e5d8"
  })
  void hashWithExpiringFields_writtenByRedis_isRead(String encoding, String hex)
      throws IOException {
    Bytes payload = Bytes.wrap(HexFormat.of().parseHex(hex));
    assertThat(DumpPayload.isIntact(payload, 12, false)).describedAs(encoding).isTrue();
    assertThat(DumpPayload.isIntact(payload, RdbReader.WITHOUT_FIELD_TIMES, false)).isFalse();

    HashValue hash = (HashValue) DumpPayload.value(payload, SampleValues.LIMITS);

    assertThat(hash.expireAtMillis(Bytes.of("a"))).isEqualTo(2_000_000_000_123L);
    assertThat(hash.expireAtMillis(Bytes.of("b"))).isEqualTo(HashValue.NEVER);
    assertThat(DumpPayload.of(hash, new WriteOptions(true, true, 12)))
        .isEqualTo(Bytes.wrap(HexFormat.of().parseHex(LISTPACK_OF_TIMES)));
  }

  @Test
  void payload_ofAnyValue_isIntact() {
    SampleValues.all()
        .forEach((name, value) ->
            assertThat(DumpPayload.isIntact(DumpPayload.of(value, WriteOptions.USUAL), 11, false))
                .describedAs(name)
                .isTrue());
  }

  @Test
  void read_completeRdb_visitsItsContentInOrder() throws IOException {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(dump, WriteOptions.USUAL);
    writer.auxiliary("redis-ver", "7.0.15");
    writer.function(Bytes.of("#!lua name=one"));
    writer.database(3, 2, 1);
    Value value = SampleValues.all().get("hash of 127");
    writer.key(new RdbKey(Bytes.of("a"), 4_102_444_800_123L, 77, RdbKey.UNKNOWN), value);
    writer.key(new RdbKey(Bytes.of("b"), RdbKey.NEVER, RdbKey.UNKNOWN, 200), value);
    writer.end();

    assertThat(RecordingVisitor.read(dump.toByteArray()))
        .containsExactly(
            "redis-ver=7.0.15",
            "function #!lua name=one",
            "database 3",
            "2 keys, 1 expire",
            "a expires 4102444800123, idle 77, frequency -1: hash",
            "b expires -1, idle -1, frequency 200: hash");
  }

  /** In Marathi, {@code %d} formats digits that no server can parse. */
  @Test
  void header_doesNotDependOnTheLocale() throws IOException {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag("mr-IN"));
    try {
      new RdbWriter(dump, WriteOptions.USUAL).end();
    } finally {
      Locale.setDefault(before);
    }

    assertThat(dump.toString(StandardCharsets.ISO_8859_1)).startsWith("REDIS0010");
  }

  @Test
  void rest_returnsTheBytesAfterTheRdb() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    new RdbWriter(file, WriteOptions.USUAL).end();
    file.writeBytes(Bytes.of("*1\r\n$4\r\nPING\r\n").array());
    RdbReader reader =
        new RdbReader(new ByteArrayInputStream(file.toByteArray()), "aof", SampleValues.LIMITS);

    reader.readAll(new RecordingVisitor());

    assertThat(reader.rest().readAllBytes()).asString().isEqualTo("*1\r\n$4\r\nPING\r\n");
  }

  /** Records the content as text. */
  private static final class RecordingVisitor implements RdbVisitor {

    private final List<String> lines = new ArrayList<>();

    static List<String> read(byte[] dump) throws IOException {
      RecordingVisitor visitor = new RecordingVisitor();
      new RdbReader(new ByteArrayInputStream(dump), "dump", SampleValues.LIMITS).readAll(visitor);
      return visitor.lines;
    }

    @Override
    public void auxiliary(Bytes name, Bytes text) {
      lines.add(name + "=" + text);
    }

    @Override
    public void function(Bytes code) {
      lines.add("function " + code);
    }

    @Override
    public void database(int index) {
      lines.add("database " + index);
    }

    @Override
    public void sizes(long keys, long expiring) {
      lines.add("%d keys, %d expire".formatted(keys, expiring));
    }

    @Override
    public void key(RdbKey key, Value value) {
      lines.add(
          "%s expires %d, idle %d, frequency %d: %s"
              .formatted(
                  key.key(),
                  key.expireAtMillis(),
                  key.idleSeconds(),
                  key.frequency(),
                  value.typeName()));
    }
  }
}
