package io.holdfast.lock.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/**
 * Collects errors that a test causes on purpose, instead of logging them, so that the log of a
 * successful run has no errors.
 */
public final class ExpectedErrors extends TurboFilter implements AutoCloseable {

  private final LoggerContext loggers = Logback.context();
  private final List<String> messages = new CopyOnWriteArrayList<>();
  private final String text;

  private ExpectedErrors(String text) {
    this.text = text;
  }

  /** Expects errors whose message contains the text, such as the name of a lock, until closed. */
  public static ExpectedErrors with(String text) {
    ExpectedErrors errors = new ExpectedErrors(text);
    errors.start();
    errors.loggers.addTurboFilter(errors);
    return errors;
  }

  /** Returns the messages of the errors so far. */
  public List<String> messages() {
    return List.copyOf(messages);
  }

  /** Waits until this number of errors was logged, each with the given text in its message. */
  public void await(int count, String each) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() -> assertThat(messages).hasSizeGreaterThanOrEqualTo(count));
    assertThat(messages).allSatisfy(message -> assertThat(message).contains(each));
  }

  @Override
  public FilterReply decide(
      Marker marker,
      Logger logger,
      Level level,
      String format,
      Object[] arguments,
      Throwable thrown) {
    if (level != Level.ERROR || format == null) {
      return FilterReply.NEUTRAL;
    }
    String message = MessageFormatter.arrayFormat(format, arguments).getMessage();
    if (!message.contains(text)) {
      return FilterReply.NEUTRAL;
    }
    messages.add(message);
    return FilterReply.DENY;
  }

  @Override
  public void close() {
    loggers.getTurboFilterList().remove(this);
  }
}
