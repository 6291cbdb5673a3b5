package io.holdfast.server.persistence.aof;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.Numbers;
import io.holdfast.server.host.DiskFile;
import io.holdfast.server.keyspace.Entry;
import io.holdfast.server.persistence.SnapshotWriter;
import io.holdfast.server.values.HashField;
import io.holdfast.server.values.HashValue;
import io.holdfast.server.values.ListValue;
import io.holdfast.server.values.ScoredMember;
import io.holdfast.server.values.SetValue;
import io.holdfast.server.values.SortedSetValue;
import io.holdfast.server.values.StreamValue;
import io.holdfast.server.values.StringValue;
import io.holdfast.server.values.Value;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Writes a snapshot as commands that create the keys, with up to 64 elements each, as in Redis. */
final class CommandFormat implements SnapshotWriter.SnapshotFormat {

  private static final int ELEMENTS_A_COMMAND = 64;
  private static final int SIGNIFICANT_DIGITS = 17;

  private static final int PIECE = 64 * 1024;

  private final AofEncoder out = new AofEncoder();
  private final DiskFile file;

  /**
   * Creates the format for a file.
   *
   * @param codes the sources of the function libraries
   * @param epochSeconds the timestamp to write, or zero for none
   */
  CommandFormat(List<Bytes> codes, long epochSeconds, DiskFile file) {
    this.file = file;
    out.timestamp(epochSeconds);
    for (Bytes code : codes) {
      out.request(Bytes.of("FUNCTION"), Bytes.of("LOAD"), code);
    }
  }

  @Override
  public long length() {
    return file.size() + out.length();
  }

  @Override
  public void end() throws IOException {
    out.writeTo(file);
  }

  @Override
  public void key(int database, Entry entry) throws IOException {
    out.select(database);
    value(entry.key(), entry.value());
    if (entry.isVolatile()) {
      out.request(Bytes.of("PEXPIREAT"), entry.key(), Bytes.of(entry.expireAtMillis()));
    }
    if (out.length() > PIECE) {
      out.writeTo(file);
    }
  }

  private void value(Bytes key, Value value) {
    switch (value) {
      case StringValue string -> out.request(Bytes.of("SET"), key, string.bytes());
      case ListValue list -> {
        Elements elements = new Elements("RPUSH", key);
        for (int i = 0; i < list.size(); i++) {
          elements.add(list.at(i));
        }
        elements.end();
      }
      case SetValue set -> {
        Elements elements = new Elements("SADD", key);
        set.forEach(elements::add);
        elements.end();
      }
      case HashValue hash -> {
        Elements elements = new Elements("HMSET", key);
        for (HashField field : hash.table()) {
          elements.add(field.key(), field.value());
        }
        elements.end();
        times(key, hash);
      }
      case SortedSetValue sorted -> {
        Elements elements = new Elements("ZADD", key);
        for (ScoredMember member = sorted.first(); member != null; member = member.next()) {
          elements.add(score(member.score()), member.member());
        }
        elements.end();
      }
      default -> new StreamCommandWriter(out, key, (StreamValue) value).write();
    }
  }

  private void times(Bytes key, HashValue hash) {
    for (HashField field = hash.first();
        field != null && hash.nextExpiryMillis() != HashValue.NEVER;
        field = field.next()) {
      long atMillis = hash.expireAtMillis(field.key());
      if (atMillis != HashValue.NEVER) {
        out.request(
            Bytes.of("HPEXPIREAT"),
            key,
            Bytes.of(atMillis),
            Bytes.of("FIELDS"),
            Bytes.of(1),
            field.key());
      }
    }
  }

  private static Bytes score(double score) {
    return Bytes.of(
        Double.isInfinite(score)
            ? score > 0 ? "inf" : "-inf"
            : Numbers.formatG(score, SIGNIFICANT_DIGITS));
  }

  /** Collects elements for one command. */
  private final class Elements {

    private final List<Bytes> words = new ArrayList<>();
    private final Bytes name;
    private final Bytes key;
    private int count;

    Elements(String name, Bytes key) {
      this.name = Bytes.of(name);
      this.key = key;
    }

    void add(Bytes... parts) {
      if (count == ELEMENTS_A_COMMAND) {
        end();
      }
      if (count++ == 0) {
        words.add(name);
        words.add(key);
      }
      words.addAll(List.of(parts));
    }

    void end() {
      if (count > 0) {
        out.request(words.toArray(Bytes[]::new));
        words.clear();
        count = 0;
      }
    }
  }
}
