package io.holdfast.lock.engine.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LeaderElection.Candidate;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.locks.ClientShutdown;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.lock.testkit.LeaderWork;
import io.holdfast.lock.testkit.Logback;
import io.holdfast.lock.testkit.MemoryBackend;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/** What the log says about a candidate. */
class CandidateMonitorTest {

  /** The two ways to become a candidate. */
  enum Method {
    LEAD,
    CAMPAIGN
  }

  private record Line(Level level, String text, boolean hasStackTrace) {}

  private final String name = UUID.randomUUID().toString();
  private final EngineFixture fixture = new EngineFixture();
  private final DefaultLockClient client = fixture.client;
  private final List<Line> log = new CopyOnWriteArrayList<>();

  private final TurboFilter collector =
      new TurboFilter() {
        @Override
        public FilterReply decide(
            Marker marker,
            Logger logger,
            Level level,
            String format,
            Object[] values,
            Throwable e) {
          if (Arrays.toString(values).contains(name)) {
            var message = MessageFormatter.arrayFormat(format, values);
            log.add(new Line(level, message.getMessage(), message.getThrowable() != null));
          }
          return FilterReply.NEUTRAL;
        }
      };

  @BeforeEach
  void collect() {
    Logback.context().addTurboFilter(collector);
  }

  @AfterEach
  void close() {
    Logback.context().getTurboFilterList().remove(collector);
    client.close();
  }

  private Candidacy join(Method method) {
    return method == Method.LEAD
        ? client.election(name).lead(LeaderWork.prompt())
        : client.election(name).campaign(term -> {});
  }

  private Candidacy elected(Method method) {
    Candidacy candidacy = join(method);
    await().until(() -> !infos().isEmpty());
    return candidacy;
  }

  private List<String> infos() {
    return log.stream().filter(line -> line.level == Level.INFO).map(Line::text).toList();
  }

  private void assertFirstTermEnded(String reason) {
    await().until(() -> infos().size() >= 2);
    assertThat(infos().get(1)).endsWith("has ended because " + reason);
  }

  @ParameterizedTest
  @EnumSource
  void term_isLoggedOnceAtItsBeginningAndOnceAtItsEnd(Method method) {
    Candidacy leader = elected(method);
    Lease term = leader.term().orElseThrow();

    leader.resign();
    await().until(() -> ClientShutdown.of(client).orElseThrow().leaders().monitors.isEmpty());

    String prefix = "Term %s of election '%s' has ".formatted(term.fencingToken(), name);
    assertThat(infos())
        .containsExactly(
            prefix + "begun: this client leads", prefix + "ended because the candidate resigned");
  }

  @ParameterizedTest
  @EnumSource
  void stepDown_isTheReason(Method method) {
    elected(method).stepDown();

    assertFirstTermEnded("the candidate stepped down");
  }

  @ParameterizedTest
  @EnumSource
  void release_isTheReason(Method method) {
    elected(method).term().orElseThrow().release();

    assertFirstTermEnded("its lease was released");
  }

  @ParameterizedTest
  @EnumSource
  void loss_isTheReason(Method method) {
    elected(method);

    fixture.store.delete(LockType.ELECTION, name);
    fixture.runtime.advance(EngineFixture.LEASE_TIME.dividedBy(2));

    assertFirstTermEnded("its lease was lost: the server no longer has the lock");
  }

  @Test
  void loss_whileTheWorkHangs_isLoggedAtOnce() {
    try (LeaderWork hanging = new LeaderWork()) {
      client.election(name).lead(hanging);
      hanging.awaitTerm(1);

      fixture.store.delete(LockType.ELECTION, name);
      fixture.runtime.advance(EngineFixture.LEASE_TIME.dividedBy(2));

      assertFirstTermEnded("its lease was lost: the server no longer has the lock");
    }
  }

  @Test
  void stopOfTheApplication_isTheReason() {
    elected(Method.LEAD);

    ClientShutdown.of(client).orElseThrow().leaders().pause(List.of()).join();

    assertFirstTermEnded("the application is stopping");
  }

  @Test
  void workThatReturns_isTheReason() {
    client.election(name).lead(term -> {});

    assertFirstTermEnded("the work returned");
  }

  @Test
  void workThatThrows_isTheReason() {
    try (ExpectedErrors errors = ExpectedErrors.with(name)) {
      Candidacy leader =
          client
              .election(name)
              .lead(term -> {
                throw new IllegalStateException("thrown by the work");
              });

      assertFirstTermEnded("the work failed");
      errors.await(1, "The leader's work");
      leader.resign();
    }
  }

  @Test
  void outage_hasOnlyOneStackTrace() {
    fixture.backend.inject(MemoryBackend.Fault.FAILS_PERMANENTLY);
    join(Method.CAMPAIGN);

    fixture.runtime.advance(Duration.ofMillis(2_500));

    assertThat(log)
        .filteredOn(line -> line.text.startsWith("Could not campaign"))
        .extracting(Line::hasStackTrace)
        .containsExactly(true, false, false);
  }

  @Test
  void callbackThatDelaysAStepDown_isReportedAfterTenSeconds() {
    Candidate slow =
        new Candidate() {
          @Override
          public void elected(Lease term) {}

          @Override
          public void lost(LeaseLostException loss) {
            fixture.runtime.advance(Duration.ofSeconds(11));
          }
        };

    client.election(name).campaign(slow).stepDown();

    assertThat(log)
        .filteredOn(line -> line.level == Level.WARN)
        .singleElement()
        .matches(line -> line.text.contains("is still running 10 s after stepDown()"));
  }
}
