package io.holdfast.lock.engine.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.SystemRuntime;
import io.holdfast.lock.testkit.Logback;
import io.holdfast.lock.testkit.MemoryBackend;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The log of a leader that fails in each term, and so about once a second. */
@Isolated("takes the output of two loggers")
class FailingLeaderTest {

  private final String election = UUID.randomUUID().toString();
  private final EngineFixture fixture = new EngineFixture();
  private final List<ILoggingEvent> errors = new CopyOnWriteArrayList<>();
  private final List<Logger> loggers =
      List.of(Logback.logger(Campaign.class), Logback.logger(Leadership.class));

  private final AppenderBase<ILoggingEvent> collector =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getFormattedMessage().contains(election)) {
            errors.add(event);
          }
        }
      };

  private RuntimeException failure = new IllegalStateException("the feed is down");

  @BeforeEach
  void collectErrors() {
    collector.start();
    for (Logger logger : loggers) {
      logger.addAppender(collector);
      logger.setAdditive(false);
    }
  }

  @AfterEach
  void restoreLoggers() {
    for (Logger logger : loggers) {
      logger.detachAppender(collector);
      logger.setAdditive(true);
    }
  }

  private void campaignAndFail() {
    fixture
        .other
        .election(election)
        .campaign(term -> {
          throw failure;
        });
  }

  private long stackTraces() {
    return errors.stream().filter(event -> event.getThrowableProxy() != null).count();
  }

  @Test
  @Tag("ci")
  void lead_workFailsAgain_isLoggedInOneLineWithTheException() {
    try (SystemRuntime clock = SystemRuntime.start("store");
        LockClient client =
            DefaultLockClient.create(
                new MemoryBackend(new MemoryBackend.Store(clock.time())).patient(),
                LockOptions.defaults(),
                SystemRuntime.start("failing"))) {
      client
          .election(election)
          .lead(term -> {
            throw failure;
          });

      await().until(() -> errors.size() >= 2);
    }

    assertThat(errors.get(0).getThrowableProxy()).isNotNull();
    assertThat(errors.get(1).getThrowableProxy()).isNull();
    assertThat(errors.get(1).getFormattedMessage()).endsWith(failure.toString());
  }

  @Test
  void campaign_callbackKeepsFailing_logsOneStackTraceEachMinute() {
    campaignAndFail();

    fixture.runtime.advance(Duration.ofSeconds(150));

    assertThat(errors).hasSize(151);
    assertThat(stackTraces()).isEqualTo(3);
  }

  @Test
  void campaign_callbackFailsInAnotherWay_logsThatStackTraceAtOnce() {
    campaignAndFail();
    fixture.runtime.advance(Duration.ofSeconds(5));

    failure = new IllegalArgumentException("the feed has changed its format");
    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThat(stackTraces()).isEqualTo(2);
  }
}
