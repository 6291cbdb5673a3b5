package io.holdfast.lock.redis.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.holdfast.lock.testkit.Logback;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Collects the warnings and errors of a logger and its children, or also messages of lower levels.
 */
public final class LogWarnings implements AutoCloseable {

  private final Logger logger;
  private final Level lowest;
  private final List<String> messages = new CopyOnWriteArrayList<>();

  private final AppenderBase<ILoggingEvent> log =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getLevel().isGreaterOrEqual(lowest)) {
            messages.add(event.getFormattedMessage());
          }
        }
      };

  public LogWarnings(String logger) {
    this(logger, Level.WARN);
  }

  public LogWarnings(String logger, Level lowest) {
    this.lowest = lowest;
    this.logger = Logback.logger(logger);
    this.logger.setLevel(lowest);
    log.start();
    this.logger.addAppender(log);
  }

  public List<String> soFar() {
    return List.copyOf(messages);
  }

  @Override
  public void close() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }
}
