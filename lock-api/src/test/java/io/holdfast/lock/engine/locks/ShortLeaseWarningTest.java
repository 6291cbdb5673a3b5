package io.holdfast.lock.engine.locks;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.lock.testkit.Logback;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShortLeaseWarningTest {

  private final Logger logger = Logback.logger("io.holdfast.lock.engine.locks.ShortLeaseWarning");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final ShortLeaseWarning warning = new ShortLeaseWarning(Duration.ofMillis(4321));

  @BeforeEach
  void attachLog() {
    logger.setLevel(Level.WARN);
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void detachLog() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  /** Other tests log at the same time. */
  private List<String> warningsOf(String leaseTime) {
    return log.list.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(message -> message.startsWith("A lease time of " + leaseTime))
        .toList();
  }

  @Test
  void leaseTimeBelowTheRequestTimeout_logsOneWarning() {
    warning.check(Duration.ofMillis(37));
    warning.check(Duration.ofMillis(37));

    assertThat(warningsOf("37 ms is shorter than one request may take (4321 ms)")).hasSize(1);
  }

  @Test
  void leaseTimeEqualToTheRequestTimeout_logsNoWarning() {
    warning.check(Duration.ofMillis(4321));

    assertThat(warningsOf("4321 ms")).isEmpty();
  }

  @Test
  void manyDifferentLeaseTimes_logTenWarnings() {
    for (int millis = 100; millis < 200; millis++) {
      warning.check(Duration.ofMillis(millis));
    }

    assertThat(warningsOf("1")).hasSize(10);
  }
}
