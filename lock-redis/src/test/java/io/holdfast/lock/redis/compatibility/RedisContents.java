package io.holdfast.lock.redis.compatibility;

import static java.util.stream.Collectors.joining;

import io.holdfast.server.testing.RespClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Everything that lock clients have written to a server, as text. Values that differ between runs
 * are replaced by placeholders: {@code <token>}, {@code <inbox>}, and {@code <number>} for times
 * and fencing tokens.
 */
final class RedisContents implements AutoCloseable {

  private final RespClient commands;
  private final RespClient messages;
  private final List<String> published = new ArrayList<>();

  /** Connects and subscribes to all channels. */
  RedisContents(int port) {
    commands = RespClient.connect(port);
    messages = RespClient.connect(port);
    messages.command("PSUBSCRIBE", "holdfast:*");
  }

  /**
   * Returns each key with its value, and each message since the last call of {@link
   * #forgetMessages}.
   */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    words("KEYS", "*").stream().sorted().map(this::describe).forEach(lines::add);
    while (messages.hasReply()) {
      List<String> words = words(messages.reply());
      published.add("to %s: %s".formatted(words.get(2), words.get(3)));
    }
    lines.addAll(published);
    return lines.stream().map(RedisContents::withPlaceholders).toList();
  }

  /** Removes the messages received so far. */
  void forgetMessages() {
    published.clear();
  }

  private String describe(String key) {
    String type = words("TYPE", key).get(0);
    String value =
        switch (type) {
          case "string" -> words("GET", key).get(0);
          case "hash" -> pairs(words("HGETALL", key), "%s=%s");
          case "zset" -> pairs(words("ZRANGE", key, "0", "-1", "WITHSCORES"), "'%s' at %s");
          default -> throw new AssertionError(key + " is a " + type);
        };
    String end = words("PTTL", key).get(0).startsWith("-") ? "" : ", expires";
    return "%s %s: %s%s".formatted(type, key, value, end);
  }

  private static String pairs(List<String> words, String form) {
    return IntStream.range(0, words.size() / 2)
        .mapToObj(i -> withPlaceholders(form.formatted(words.get(2 * i), words.get(2 * i + 1))))
        .sorted()
        .collect(joining(", "));
  }

  private List<String> words(String... command) {
    return words(commands.command(command));
  }

  /** Returns the lines of a reply without those that only contain a length. */
  private static List<String> words(String reply) {
    return reply
        .lines()
        .filter(line -> !line.matches("[$*]\\d+"))
        .map(line -> line.replaceFirst("^[+:]", ""))
        .toList();
  }

  private static String withPlaceholders(String line) {
    return line.replaceAll("holdfast:inbox:[\\w-]{16}", "<inbox>")
        .replaceAll("[\\w-]{22}(?=(\\.\\d+)?@| job)", "<token>")
        .replaceAll("(?<=<token>\\.)\\d{13}", "<milliseconds>")
        .replaceAll("\\b\\d{16}\\b", "<number>")
        .replaceAll("(?<=held <number> )\\d+", "<microseconds>");
  }

  @Override
  public void close() {
    commands.close();
    messages.close();
  }
}
