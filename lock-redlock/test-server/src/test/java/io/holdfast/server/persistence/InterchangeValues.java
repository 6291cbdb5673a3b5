package io.holdfast.server.persistence;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Keys of each type, encoding and size class, with the commands that create them. */
final class InterchangeValues {

  private static final List<String> NUMBERS =
      List.of("0", "-1", "127", "-129", "32768", "-2147483649", "9223372036854775807");
  private static final int[] LENGTHS = {
    0, 1, 20, 21, 44, 45, 63, 64, 1_000, 16_383, 16_384, 300_000
  };

  private final Map<String, List<List<String>>> byKey = new LinkedHashMap<>();

  /** Returns the commands that create each key, by its name. */
  static Map<String, List<List<String>>> all() {
    InterchangeValues values = new InterchangeValues();
    values.strings();
    values.lists();
    values.hashes();
    values.sets();
    values.sortedSets();
    values.streams();
    values.metadata();
    return values.byKey;
  }

  private void add(String key, String... command) {
    byKey.computeIfAbsent(key, any -> new ArrayList<>()).add(List.of(command));
  }

  private void strings() {
    for (String number : NUMBERS) {
      add("string:" + number, "SET", "string:" + number, number);
    }
    for (int length : LENGTHS) {
      add("string:same:" + length, "SET", "string:same:" + length, "x".repeat(length));
      add("string:mixed:" + length, "SET", "string:mixed:" + length, mixed(length));
    }
    add("string:raw", "SET", "string:raw", "a");
    add("string:raw", "APPEND", "string:raw", "b");
    add("bitmap", "SETBIT", "bitmap", "100000", "1");
    for (int i = 0; i < 3; i++) {
      add("hyperloglog:sparse", "PFADD", "hyperloglog:sparse", "a" + i);
    }
    String[] many = IntStream.range(0, 3_000).mapToObj(i -> "e" + i).toArray(String[]::new);
    add("hyperloglog:dense", arguments(many, "PFADD", "hyperloglog:dense"));
  }

  private static String mixed(int length) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; text.length() < length; i++) {
      text.append(Integer.toString(i * 7_919, 36));
    }
    return text.substring(0, length);
  }

  private static String[] arguments(String[] rest, String... first) {
    List<String> all = new ArrayList<>(List.of(first));
    all.addAll(List.of(rest));
    return all.toArray(String[]::new);
  }

  private static String element(int i) {
    return i % 3 == 0 ? NUMBERS.get(i % NUMBERS.size()) : "word " + i + "y".repeat(i % 50);
  }

  private void lists() {
    for (int size : new int[] {1, 128, 129, 5_000}) {
      String key = "list:" + size;
      add(
          key,
          arguments(
              IntStream.range(0, size).mapToObj(i -> element(i)).toArray(String[]::new),
              "RPUSH",
              key));
    }
    add("list:long", "RPUSH", "list:long", "a", mixed(9_000), "b", mixed(100_000));
  }

  private void hashes() {
    for (int size : new int[] {1, 512, 513, 3_000}) {
      String key = "hash:" + size;
      String[] pairs =
          IntStream.range(0, 2 * size)
              .mapToObj(i ->
                  i % 2 == 0 ? "f" + i : element(i).substring(0, Math.min(64, element(i).length())))
              .toArray(String[]::new);
      add(key, arguments(pairs, "HSET", key));
    }
    add("hash:long", "HSET", "hash:long", "f", mixed(65));
  }

  private void sets() {
    for (int size : new int[] {1, 512, 513, 3_000}) {
      for (long step : new long[] {1, 1_000, 1_000_000_000_000L}) {
        String key = "set:%d:%d".formatted(size, step);
        String[] members =
            IntStream.range(0, size)
                .mapToObj(i -> Long.toString((i - size / 2) * step))
                .toArray(String[]::new);
        add(key, arguments(members, "SADD", key));
      }
      String key = "set:" + size;
      add(
          key,
          arguments(
              IntStream.range(0, size).mapToObj(i -> "m" + i).toArray(String[]::new), "SADD", key));
    }
  }

  private void sortedSets() {
    for (int size : new int[] {1, 128, 129, 3_000}) {
      String key = "zset:" + size;
      String[] pairs =
          IntStream.range(0, 2 * size)
              .mapToObj(i -> i % 2 == 0 ? score(i) : "m" + i)
              .toArray(String[]::new);
      add(key, arguments(pairs, "ZADD", key));
    }
    add("zset:long", "ZADD", "zset:long", "1", mixed(65), "inf", "a", "-inf", "b");
  }

  private static String score(int i) {
    return switch (i % 6) {
      case 0 -> Integer.toString(i);
      case 2 -> i + ".1";
      default -> i + "e20";
    };
  }

  private void streams() {
    for (int size : new int[] {1, 100, 101, 1_500}) {
      String key = "stream:" + size;
      for (int i = 1; i <= size; i++) {
        if (i % 4 == 0) {
          add(key, "XADD", key, i + "-5", "other", "v");
        } else {
          add(key, "XADD", key, i + "-1", "f", element(i), "g", Integer.toString(i));
        }
      }
    }
    add("stream:groups", "XADD", "stream:groups", "1-1", "f", "v");
    add("stream:groups", "XADD", "stream:groups", "2-1", "f", "v");
    add("stream:groups", "XGROUP", "CREATE", "stream:groups", "g", "0");
    add(
        "stream:groups",
        "XREADGROUP",
        "GROUP",
        "g",
        "alice",
        "COUNT",
        "1",
        "STREAMS",
        "stream:groups",
        ">");
    add("stream:groups", "XREADGROUP", "GROUP", "g", "bob", "STREAMS", "stream:groups", ">");
    add("stream:groups", "XGROUP", "CREATE", "stream:groups", "h", "$", "ENTRIESREAD", "2");
    add("stream:groups", "XDEL", "stream:groups", "1-1");
    add("stream:empty", "XGROUP", "CREATE", "stream:empty", "g", "$", "MKSTREAM");
  }

  private void metadata() {
    add("expires", "SET", "expires", "v", "PXAT", "4102444800123");
    add("\"quoted\"\n", "SET", "\"quoted\"\n", "v");
  }
}
