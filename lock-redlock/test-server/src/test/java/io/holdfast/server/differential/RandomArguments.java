package io.holdfast.server.differential;

import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Generates random arguments: mostly valid ones, from a small set of values, so that commands
 * access the same keys.
 */
final class RandomArguments {

  /** Placeholder for the payload of the last DUMP on the real server. */
  static final String REAL_DUMP = "(what the real server dumped)";

  /** Placeholder for the payload of the last DUMP on the embedded server. */
  static final String OWN_DUMP = "(what this server dumped)";

  // Far enough in the future that comparisons recognize times by their length.
  private static final long FAR_AHEAD = 20_000_000_000_000L;

  private static final String LONG = "long".repeat(20);
  private static final String[] MEMBERS = {
    "0",
    "1",
    "2",
    "3",
    "-7",
    "a",
    "b",
    "c",
    "d",
    "e",
    "1.5",
    "12345678901",
    "",
    "\u00ff\u0000\n",
    LONG
  };
  private static final String[] COUNTS = {
    "0", "1", "1", "2", "3", "5", "20", "-1", "-2", "-5", "x", "9223372036854775807"
  };
  private static final String[] INDEXES = {
    "0", "0", "1", "2", "5", "9", "-1", "-1", "-2", "-5", "30", "-30", "1.0"
  };
  private static final String[] SCORES = {
    "0",
    "1",
    "2",
    "3",
    "-2",
    "0.5",
    "1e3",
    "3.0000000000000004",
    "inf",
    "-inf",
    "nan",
    "17179869184"
  };
  private static final String[] SCORE_BOUNDS = {
    "0", "1", "2", "(1", "(3", "-inf", "+inf", "-2", "(0.5", "x"
  };
  private static final String[] WORD_BOUNDS = {"-", "+", "[a", "(a", "[c", "(d", "[1", "(", "a"};
  private static final String[] PATTERNS = {
    "*", "*", "[0-3]", "?", "a*", "[^a-c]", "\\*", "s?", "x"
  };
  private static final String[] WEIGHTS = {"s*", "s*", "h*->a", "h*->1", "s*x", "*"};

  /** First letters of the keys that usually hold values for the commands of a group. */
  private static final Map<String, String> LETTERS =
      Map.ofEntries(
          Map.entry("string", "s"),
          Map.entry("bitmap", "s"),
          Map.entry("hyperloglog", "p"),
          Map.entry("list", "l"),
          Map.entry("hash", "h"),
          Map.entry("set", "t"),
          Map.entry("sorted-set", "z"),
          Map.entry("geo", "g"),
          Map.entry("stream", "x"));

  private final RandomGenerator random;
  private String group = "";
  private String command = "";
  private int ids;
  private boolean lexical;
  private String[] bounds = SCORE_BOUNDS;

  RandomArguments(RandomGenerator random) {
    this.random = random;
  }

  /** Prepares arguments for the given command. */
  @SuppressWarnings("ReferenceEquality") // The constant is a marker.
  void begin(String command, String group) {
    this.command = command;
    this.group = group;
    bounds = any(new String[][] {SCORE_BOUNDS, WORD_BOUNDS, INDEXES});
    lexical =
        command.contains("lex")
            || (command.startsWith("zrange") && bounds == WORD_BOUNDS)
            || (command.equals("zadd") && random.nextInt(4) == 0);
  }

  <T> T any(T[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String one(String... choices) {
    return any(choices);
  }

  /**
   * Returns whether the command needs a sorted set whose scores are all the same. Ranges by member
   * are undefined for other sorted sets.
   */
  boolean isLexical() {
    return lexical;
  }

  String key() {
    if (lexical) {
      return "y" + random.nextInt(3);
    }
    String letter = random.nextInt(12) == 0 ? null : LETTERS.get(group);
    return (letter == null ? one("s", "p", "l", "h", "t", "z", "g", "x") : letter)
        + random.nextInt(3);
  }

  /** Returns a random value for the argument. */
  String of(Syntax argument) {
    return switch (argument.type()) {
      case "key" -> key();
      case "pattern" -> pattern();
      case "unix-time" -> one(time(), time(), time(), "1", "0", "-1", "x");
      case "double" -> real(argument.name());
      case "integer" -> integer(argument.name());
      default -> text(argument.name());
    };
  }

  private String pattern() {
    return command.startsWith("sort") ? one("#", weight(), weight()) : any(PATTERNS);
  }

  /** Returns a pattern of keys that hold weights for SORT. */
  String weight() {
    return any(WEIGHTS);
  }

  private String time() {
    return Long.toString(FAR_AHEAD + random.nextLong(FAR_AHEAD));
  }

  private String real(String name) {
    return switch (name) {
      case "timeout" ->
          one("0.001", "0.001", "1e-3", "-1", "x"); // A longer timeout would block the test.
      case "longitude" -> one(real(-180, 180), real(13, 16), real(13, 16), "181", "x");
      case "latitude" -> one(real(-85, 85), real(37, 39), real(37, 39), "86");
      case "radius", "width", "height" ->
          one(Double.toString(Math.pow(10, random.nextDouble(0, 7))), "200", "1000", "0", "-1");
      case "min", "max" -> any(SCORE_BOUNDS);
      default -> lexical ? "0" : any(SCORES);
    };
  }

  private String real(double from, double to) {
    return Double.toString(random.nextDouble(from, to));
  }

  private String integer(String name) {
    return switch (name) {
      case "seconds", "milliseconds", "ttl" ->
          command.startsWith("xread")
              ? one("1", "-1", "x")
              : one(time(), time(), time(), "0", "-1", "x");
      case "index", "start", "end", "stop" ->
          group.equals("bitmap") ? small(-40, 40) : any(INDEXES);
      case "offset" ->
          group.equals("bitmap") ? one(small(0, 300), small(0, 40), "-1") : any(COUNTS);
      case "bit" -> one("0", "1", "1", "2");
      case "cursor" -> one("0", "0", "0", "0", "x");
      case "db", "destination-db" -> one("0", "1", "1", "16", "x");
      case "value", "increment", "decrement" -> number();
      case "entries_read", "entries_added" -> small(-1, 40);
      case "weight" -> any(SCORES);
      case "min-idle-time" -> one("0", "1000000000", "x");
      default -> any(COUNTS);
    };
  }

  private String small(int from, int to) {
    return Integer.toString(random.nextInt(from, to));
  }

  /** Returns a number for a bit, a counter or a bit field of any width, often near its limits. */
  private String number() {
    if (command.equals("setbit")) {
      return one("0", "1", "1", "2");
    }
    long edge = 1L << random.nextInt(64);
    return switch (random.nextInt(6)) {
      case 0 -> Long.toString(random.nextLong());
      case 1 -> Long.toString(edge - random.nextInt(3));
      case 2 -> Long.toString(-edge - random.nextInt(3));
      case 3 -> one("x", "1.5", "", "9223372036854775808");
      default -> small(-5, 6);
    };
  }

  private String text(String name) {
    return switch (name) {
      case "encoding" -> one("u", "i", "u", "i", "x") + random.nextInt(1, 66);
      case "operation" -> one("AND", "or", "XOR", "NOT", "NAND");
      case "min", "max", "start", "stop", "end" ->
          group.equals("stream")
              ? idBound()
              : command.contains("lex") ? any(WORD_BOUNDS) : any(bounds);
      case "id", "last-id", "max_deleted_entry_id" -> id();
      case "threshold" -> one(id(), small(0, 40));
      case "min-idle-time" -> one("0", "0", "1000000000", "x");
      case "group", "groupname" -> one("g", "g", "i");
      case "consumer", "consumername" -> one("c", "d");
      case "serialized-value" -> one(REAL_DUMP, OWN_DUMP, REAL_DUMP, OWN_DUMP, "x");
      case "type" -> one("string", "list", "set", "zset", "hash", "stream", "x");
      case "script" -> any(RandomScripts.SOURCES);
      case "sha1" -> RandomScripts.digest(any(RandomScripts.SOURCES));
      case "function" -> any(RandomScripts.FUNCTIONS);
      default -> any(MEMBERS);
    };
  }

  /** Returns an ID that is mostly near the end of streams, so that they grow. */
  private String id() {
    ids++;
    int millis = random.nextInt(3) == 0 ? random.nextInt(ids) : ids / 4 + random.nextInt(-9, 4);
    return random.nextInt(30) == 0
        ? one("x", "1-x", "18446744073709551615-1", "0-0", "")
        : Math.max(0, millis) + one("", "-1", "-2", "-0", "-*", "-300");
  }

  private String idBound() {
    return one("-", "+", "0", id(), id(), "(" + id(), ">", "$");
  }
}
