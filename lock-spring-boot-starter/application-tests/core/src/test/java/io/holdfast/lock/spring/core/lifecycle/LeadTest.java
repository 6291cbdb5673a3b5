package io.holdfast.lock.spring.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockType;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.test.AutoConfigureNoOpLocks;
import io.holdfast.lock.testkit.LeaderWork;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.GenericApplicationContext;

/** The work of a leader runs only while its application does. */
@Tag("ci")
class LeadTest extends LockFixture {

  /** Enough for a candidate that wrongly campaigns to be elected. */
  private static final Duration A_WHILE = Duration.ofMillis(500);

  private final String name = UUID.randomUUID().toString();
  private final LeaderWork work = new LeaderWork();

  /** A lifecycle bean in the default phase, which the work might use. */
  static class Feed implements SmartLifecycle {
    volatile boolean running;

    @Override
    public void start() {
      running = true;
    }

    @Override
    public void stop() {
      running = false;
    }

    @Override
    public boolean isRunning() {
      return running;
    }
  }

  @AfterEach
  void finish() {
    work.finish();
  }

  private static ApplicationContextRunner withClient(boolean isOwn) {
    return isOwn ? bare().withBean(LockClient.class, () -> connect(redis().uri())) : application();
  }

  /** Adds a bean that starts the candidate, and then runs the action. */
  private ApplicationContextRunner leading(ApplicationContextRunner application, Runnable action) {
    return application.withInitializer(context ->
        ((GenericApplicationContext) context)
            .registerBean(
                Candidacy.class,
                () -> {
                  Candidacy candidacy = context.getBean(LockClient.class).election(name).lead(work);
                  action.run();
                  return candidacy;
                }));
  }

  @Test
  void work_beginsOnlyAfterTheStart() {
    work.finish();

    leading(application(), () -> await().during(A_WHILE).until(work.terms::isEmpty))
        .run(context -> {
          assertThat(context).hasNotFailed();
          work.awaitTerm(1);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void close_awaitsTheWorkBeforeAnyBeanStops(boolean hasOwnClient) {
    Feed feed = new Feed();
    leading(withClient(hasOwnClient), () -> {})
        .withBean(Feed.class, () -> feed)
        .run(context -> {
          Lease term = work.awaitTerm(1);

          CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close);
          work.awaitInterrupt();

          await().during(A_WHILE).until(() -> feed.running && term.isHeld());
          work.finish();
          closed.join();
          assertThat(rival().election(name).leader()).isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restart_runsTheWorkAgain(boolean hasOwnClient) {
    work.finish();
    leading(withClient(hasOwnClient), () -> {})
        .run(context -> {
          work.awaitTerm(1);

          context.stop();
          assertThat(rival().election(name).leader()).isEmpty();
          context.start();

          Lease term = work.awaitTerm(2);
          assertThat(context.getBean(Candidacy.class).term()).contains(term);
        });
  }

  @Test
  void stepDown_afterARestart_endsTheNewTerm() {
    work.finish();
    leading(application(), () -> {})
        .run(context -> {
          work.awaitTerm(1);
          context.stop();
          context.getBean(Candidacy.class).stepDown(); // Does nothing without a term.
          context.start();
          work.awaitTerm(2);

          context.getBean(Candidacy.class).stepDown();

          work.awaitTerm(3);
        });
  }

  @AutoConfigureNoOpLocks
  static class NoOp {}

  @Test
  void stepDown_withNoOpLocks_interruptsTheWorkAndRunsItAgain() {
    work.finish();
    leading(new ApplicationContextRunner().withUserConfiguration(NoOp.class), () -> {})
        .run(context -> {
          work.awaitTerm(1);

          context.getBean(Candidacy.class).stepDown();

          work.awaitTerm(2);
        });
  }

  @Test
  void workThatOutlastsAStop_keepsItsLockAndDoesNotOverlapItself() {
    leading(application(), () -> {})
        .withPropertyValues("holdfast.lock.shutdown.wait-for-holders=100ms")
        .run(context -> {
          work.awaitTerm(1);

          context.stop();
          assertThat(rival().admin().forceRelease(LockType.ELECTION, name, null).wasHeld())
              .isTrue();
          context.start();

          await().during(A_WHILE).until(() -> work.terms.size() == 1);
          work.finish();
          work.awaitTerm(2);
        });
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void close_whileAnotherInstanceLeads_logsNoWarning(CapturedOutput output) {
    try (Candidacy leader = rival().election(name).campaign(term -> {})) {
      await().until(() -> leader.term().isPresent());
      leading(application(), () -> {})
          .run(context -> {
            LockAdmin admin = context.getBean(LockClient.class).admin();
            await()
                .until(() ->
                    admin.localWaiters().stream()
                        .anyMatch(each -> each.longestWait().toSeconds() > 0));
          });
    }

    assertThat(output).doesNotContain("Could not campaign in election '" + name);
  }

  @Test
  void failedStart_interruptsTheWorkAndReleasesItsTerm() {
    work.finish();
    Runnable failing =
        () -> {
          work.awaitTerm(1);
          throw new IllegalStateException("a bean fails");
        };

    leading(withClient(true), failing).run(context -> assertThat(context).hasFailed());

    assertThat(rival().election(name).leader()).isEmpty();
  }
}
