package io.holdfast.server.engine.config;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.Numbers;
import io.holdfast.server.engine.config.Directive.Codec;
import io.holdfast.server.engine.config.Directive.InvalidValueException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The directives with several arguments and their own syntax. */
final class MultiArgDirectives {

  private static final String PERCENTILES = "latency-tracking-info-percentiles";

  private static final long MAX_OOM_SCORE = 2_000;
  private static final String TITLE_VARIABLE =
      "\\{(listen-addr|server-mode|port|tls-port|unixsocket|config-file)}";

  private MultiArgDirectives() {}

  /**
   * Parses a value with several arguments, possibly none; redis.conf then needs an explicit empty
   * value.
   */
  private interface Words extends Codec<String> {

    @Override
    default String write(String value) {
      return value.isEmpty() ? "\"\"" : value;
    }
  }

  /** Creates the directive for the listening addresses. */
  static Directive<String> bind() {
    return new Directive<>("bind", "127.0.0.1 -::1", Addresses.FORM).multiArg();
  }

  private enum Addresses implements Words {
    FORM;

    @Override
    public String read(String text, String now) {
      return text;
    }
  }

  /** Creates the directive for the save points, each with seconds and changes; empty for none. */
  static Directive<String> save() {
    return new Directive<>("save", "", SavePoints.FORM).multiArg();
  }

  private enum SavePoints implements Words {
    FORM;

    @Override
    public String read(String text, String now) throws InvalidValueException {
      List<String> words = words(text);
      if (words.size() % 2 == 1) {
        throw new InvalidValueException("Invalid save parameters");
      }
      for (int i = 0; i < words.size(); i++) {
        long number = Numbers.parseLong(Bytes.of(words.get(i))).orElse(-1);
        if (number < (i % 2 == 0 ? 1 : 0) || number > Integer.MAX_VALUE) {
          throw new InvalidValueException("Invalid save parameters");
        }
      }
      return String.join(" ", words);
    }
  }

  private static List<String> words(String text) {
    return text.isBlank() ? List.of() : List.of(text.strip().split(" +"));
  }

  /** Creates the directive for percentiles between 0 and 100. */
  static Directive<String> percentiles() {
    return new Directive<>(PERCENTILES, "50 99 99.9", Percentiles.FORM).multiArg();
  }

  private enum Percentiles implements Codec<String> {
    FORM;

    @Override
    public String read(String text, String now) throws InvalidValueException {
      List<String> printed = new ArrayList<>();
      for (String word : words(text)) {
        double number =
            Numbers.parseDouble(Bytes.of(word))
                .orElseThrow(
                    () -> new InvalidValueException("Invalid " + PERCENTILES + " parameters"));
        if (number < 0 || number > 100) {
          throw new InvalidValueException(
              PERCENTILES + " parameters should sit between [0.0,100.0]");
        }
        printed.add(Numbers.formatG(number, 15));
      }
      return String.join(" ", printed);
    }
  }

  /** Creates the directive for the OOM scores of a master, a replica and a process that saves. */
  static Directive<String> oomScores() {
    return new Directive<>("oom-score-adj-values", "0 200 800", OomScores.FORM).multiArg();
  }

  private enum OomScores implements Codec<String> {
    FORM;

    @Override
    public String read(String text, String now) throws InvalidValueException {
      List<String> words = words(text);
      if (words.size() != 3) {
        throw new InvalidValueException("wrong number of arguments");
      }
      for (String word : words) {
        long score = Numbers.parseLong(Bytes.of(word)).orElse(Long.MAX_VALUE);
        if (score < -MAX_OOM_SCORE || score > MAX_OOM_SCORE) {
          throw new InvalidValueException(
              "Invalid oom-score-adj-values, elements must be between -2000 and 2000.");
        }
      }
      return String.join(" ", words);
    }
  }

  /**
   * Creates the directive for the process title. It is only validated, because a JVM cannot change
   * its title.
   */
  static Directive<String> processTitle() {
    String initial = "{title} {listen-addr} {server-mode}";
    return new Directive<>("proc-title-template", initial, ProcessTitle.FORM).quoted();
  }

  private enum ProcessTitle implements Codec<String> {
    FORM;

    @Override
    public String read(String text, String now) throws InvalidValueException {
      String rest = text.replaceAll(TITLE_VARIABLE, "x").replace("{title}", "");
      if (rest.isBlank() || rest.contains("{")) {
        throw new InvalidValueException("template format is invalid or contains unknown variables");
      }
      return text;
    }
  }

  // ---- client-output-buffer-limit

  static Directive<Map<String, BufferLimit>> bufferLimits() {
    Map<String, BufferLimit> initial = new LinkedHashMap<>();
    initial.put("normal", new BufferLimit(0, 0, 0));
    initial.put("slave", new BufferLimit(256L << 20, 64L << 20, 60));
    initial.put("pubsub", new BufferLimit(32L << 20, 8L << 20, 60));
    return new Directive<>("client-output-buffer-limit", initial, BufferLimits.FORM).multiArg();
  }

  private enum BufferLimits implements Codec<Map<String, BufferLimit>> {
    FORM;

    @Override
    public Map<String, BufferLimit> read(String text, Map<String, BufferLimit> now)
        throws InvalidValueException {
      List<String> words = words(text);
      if (words.size() % 4 != 0) {
        throw new InvalidValueException("Wrong number of arguments in buffer limit configuration.");
      }
      Map<String, BufferLimit> limits = new LinkedHashMap<>(now);
      for (int i = 0; i < words.size(); i += 4) {
        String name = words.get(i).toLowerCase(Locale.ROOT).replace("replica", "slave");
        if (!limits.containsKey(name)) {
          throw new InvalidValueException(
              "Invalid client class specified in buffer limit configuration.");
        }
        String wrong = "Error in hard, soft or soft_seconds setting in buffer limit configuration.";
        long seconds = Numbers.parseLong(Bytes.of(words.get(i + 3))).orElse(-1);
        if (seconds < 0) {
          throw new InvalidValueException(wrong);
        }
        limits.put(
            name,
            new BufferLimit(
                DirectiveTypes.unsigned(words.get(i + 1), wrong),
                DirectiveTypes.unsigned(words.get(i + 2), wrong),
                seconds));
      }
      return limits;
    }

    @Override
    public String print(Map<String, BufferLimit> limits) {
      return print(limits, false);
    }

    @Override
    public String write(Map<String, BufferLimit> limits) {
      return print(limits, true).replace("slave", "replica");
    }

    private static String print(Map<String, BufferLimit> limits, boolean inUnits) {
      List<String> words = new ArrayList<>();
      limits.forEach((name, limit) -> {
        words.add(name);
        for (long bytes : new long[] {limit.hardBytes(), limit.softBytes()}) {
          words.add(inUnits ? DirectiveTypes.inUnits(bytes) : Long.toString(bytes));
        }
        words.add(Long.toString(limit.softSeconds()));
      });
      return String.join(" ", words);
    }
  }
}
