package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.examples.documents.GuideCode.Bank;
import io.holdfast.examples.documents.GuideCode.Bookings;
import io.holdfast.examples.documents.GuideCode.InCode;
import io.holdfast.examples.documents.GuideCode.Places;
import io.holdfast.examples.documents.GuideCode.Prices;
import io.holdfast.examples.documents.GuideCode.Reminders;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.event.EventListener;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.retry.MethodRetryEvent;
import org.springframework.web.method.annotation.ExceptionHandlerMethodResolver;

/** Takes the advice of docs/spring.md through the ways in which a lock can fail. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class GuideIT {

  private static TwoInstancesFixture instances;

  /** Lets any minimum hold time pass before the next attempt. */
  @EnableResilientMethods(proxyTargetClass = true)
  static class Retries {
    @EventListener
    void beforeARetry(MethodRetryEvent event) {
      if (event.getMethod().getDeclaringClass() == Reminders.class) {
        instances.redis().advance(Duration.ofHours(2));
      }
    }
  }

  @BeforeAll
  static void start() {
    instances =
        new TwoInstancesFixture(
            Retries.class,
            Bank.class,
            GuideCode.Accounts.class,
            InCode.class,
            Bookings.class,
            Reminders.class,
            GuideCode.Catalog.class,
            Prices.class,
            GuideCode.Geocoder.class,
            Places.class);
  }

  @AfterAll
  static void stop() {
    instances.close();
  }

  @BeforeEach
  void reset() {
    instances.reset();
  }

  @Test
  void lockedTransaction_commitsBesideAnotherHolderOnlyAfterAnUnnoticedLoss() {
    instances.assertOutcomes(
        instance -> instance.getBean(Bank.class).deposit(42),
        """
        event          | exception                | runs | commits
        BUSY           | LockTimeoutException     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | LeaseLostException       | 2    | 1
        LOSS_UNNOTICED | none                     | 2    | 2
        THROWS         | IllegalStateException    | 1    | 0
        REPEATED       | none                     | 2    | 2
        STOP           | none                     | 1    | 1
        CRASH          | none                     | 2    | 1
        """);
  }

  @Test
  void lockedTransaction_withFailOnLossFalse_commitsAfterANoticedLoss() {
    instances.assertOutcomes(
        instance -> instance.getBean(Bank.class).depositDespiteALoss(42),
        """
        event        | exception | runs | commits
        LOSS_NOTICED | none      | 2    | 2
        """);
  }

  @Test
  void assertHeld_afterANoticedLoss_preventsTheNextStep() {
    AtomicInteger nextSteps = new AtomicInteger();

    instances.assertOutcomes(
        instance -> instance.getBean(Bank.class).continueAfterACheck(42, nextSteps),
        """
        event        | exception          | runs | commits
        LOSS_NOTICED | LeaseLostException | 2    | 2
        """);

    assertThat(nextSteps).hasValue(1);
  }

  @Test
  void lockInCode_rollsBackAfterANoticedLoss() {
    instances.assertOutcomes(
        instance -> instance.getBean(InCode.class).close(42),
        """
        event          | exception                | runs | commits
        BUSY           | LockTimeoutException     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | LeaseLostException       | 2    | 1
        LOSS_UNNOTICED | LeaseLostException       | 2    | 2
        THROWS         | IllegalStateException    | 1    | 0
        STOP           | none                     | 1    | 1
        CRASH          | none                     | 2    | 1
        """);
  }

  @Test
  void retries_repeatOnlyWorkThatHasFailed() {
    instances.assertOutcomes(
        instance -> instance.getBean(Bookings.class).book(),
        """
        event          | exception                  | runs | commits
        BUSY           | LockTimeoutException       | 1    | 1
        REDIS_DOWN     | LockUnavailableException   | 0    | 0
        LOSS_NOTICED   | LeaseLostException         | 2    | 1
        LOSS_UNNOTICED | StaleFencingTokenException | 2    | 1
        THROWS         | none                       | 2    | 1
        STOP           | none                       | 1    | 1
        CRASH          | none                       | 2    | 1
        """);
  }

  @Test
  void retries_withoutExclusions_repeatWorkAfterALoss() {
    instances.assertOutcomes(
        instance -> instance.getBean(Bookings.class).bookWithAllRetries(),
        """
        event        | exception | runs | commits
        LOSS_NOTICED | none      | 3    | 2
        """);
  }

  @Test
  void retries_thatExcludeOnlyLockException_repeatWorkAfterARejection() {
    instances.assertOutcomes(
        instance -> instance.getBean(Bookings.class).bookWithRetriesAfterARejection(),
        """
        event          | exception | runs | commits
        LOSS_UNNOTICED | none      | 3    | 2
        """);
  }

  @Test
  void retries_letNoDuplicateThrough() {
    instances.assertOutcomes(
        instance -> instance.getBean(Reminders.class).remindWithRetries(),
        """
        event    | exception            | runs | commits
        REPEATED | LockTimeoutException | 1    | 1
        """);
  }

  @Test
  void retries_withoutExclusions_letADuplicateThrough() {
    instances.assertOutcomes(
        instance -> instance.getBean(Reminders.class).remindWithAllRetries(),
        """
        event    | exception | runs | commits
        REPEATED | none      | 2    | 2
        """);
  }

  @Test
  void duplicate_isRejectedUnlessRedisLosesTheLock() {
    instances.assertOutcomes(
        instance -> instance.getBean(Reminders.class).remind("42"),
        """
        event        | exception                | runs | commits
        BUSY         | LockTimeoutException     | 1    | 1
        REDIS_DOWN   | LockUnavailableException | 0    | 0
        LOSS_NOTICED | none                     | 2    | 2
        REPEATED     | LockTimeoutException     | 1    | 1
        STOP         | none                     | 1    | 1
        CRASH        | none                     | 2    | 2
        """);
  }

  @Test
  void duplicate_afterTheFirstCallHasThrown_runs() {
    instances.assertOutcomes(
        instance -> instance.getBean(Reminders.class).remind("42"),
        """
        event  | exception             | runs | commits
        THROWS | IllegalStateException | 1    | 1
        """);

    instances.second().getBean(Reminders.class).remind("42");

    assertThat(instances.commits()).isEqualTo(2);
  }

  @Test
  void minHold_doesNotLimitCallsThatFail() {
    Reminders reminders = instances.first().getBean(Reminders.class);

    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(reminders::fail).hasMessage("The reminder fails");
    }

    assertThat(instances.runs()).isEqualTo(3);
  }

  @Test
  void readers_runSideBySide() {
    instances.assertOutcomes(
        instance -> instance.getBean(Prices.class).exportCatalog(),
        """
        event | exception | runs | commits
        BUSY  | none      | 2    | 2
        """);
  }

  @Test
  void writer_runsAloneAndIsFenced() {
    instances.assertOutcomes(
        instance -> instance.getBean(Prices.class).raisePrices(5),
        """
        event          | exception                  | runs | commits
        BUSY           | LockTimeoutException       | 1    | 1
        LOSS_UNNOTICED | StaleFencingTokenException | 2    | 1
        """);
  }

  @Test
  void writer_whileAReaderRuns_doesNotGetTheLock() {
    Prices other = instances.second().getBean(Prices.class);
    instances.duringNextWork(() ->
        assertThatThrownBy(() -> other.raisePrices(5)).isInstanceOf(LockTimeoutException.class));

    instances.first().getBean(Prices.class).exportCatalog();

    assertThat(instances.runs()).isOne();
  }

  @Test
  void semaphore_runsCallsSideBySideButNoneWithoutRedis() {
    instances.assertOutcomes(
        instance -> instance.getBean(Places.class).find("Berlin"),
        """
        event      | exception                | runs | commits
        BUSY       | none                     | 2    | 2
        REDIS_DOWN | LockUnavailableException | 0    | 0
        STOP       | none                     | 2    | 2
        CRASH      | none                     | 2    | 2
        """);
  }

  @Test
  void semaphore_rejectsTheSixthCallUntilAHolderLosesItsLease() throws InterruptedException {
    DistributedSemaphore geocoder =
        instances.second().getBean(LockClient.class).semaphore("geocoder", 5);
    Places places = instances.first().getBean(Places.class);

    try (var all = geocoder.permits(5).acquire()) {
      assertThatThrownBy(() -> places.find("Berlin")).isInstanceOf(LockTimeoutException.class);
      instances.redis().reset();

      assertThat(places.find("Berlin").name()).isEqualTo("Berlin");
      assertThat(all.isHeld()).as("the former holder has not noticed the loss").isTrue();
    }
  }

  /** Fails if its limit may have been exceeded. */
  static class StrictPlaces {
    @Autowired GuideCode.Geocoder geocoder;

    @DistributedLock(name = "geocoder", kind = LockKind.PERMIT, permits = 5, failOnLoss = true)
    public void find(String address) {
      geocoder.find(address);
    }
  }

  @Test
  void semaphore_whosePermitIsLost_failsTheFinishedCallOnlyWithFailOnLoss() {
    // Only a renewal notices the loss of a permit.
    try (var renewing =
        new TwoInstancesFixture(
            List.of("holdfast.lock.lease-time=6s"),
            GuideCode.Geocoder.class,
            Places.class,
            StrictPlaces.class)) {
      renewing.assertOutcomes(
          instance -> instance.getBean(StrictPlaces.class).find("Berlin"),
          """
          event        | exception          | runs | commits
          LOSS_NOTICED | LeaseLostException | 2    | 2
          """);
      renewing.assertOutcomes(
          instance -> instance.getBean(Places.class).find("Berlin"),
          """
          event        | exception | runs | commits
          LOSS_NOTICED | none      | 2    | 2
          """);
    }
  }

  @Test
  void handler_ofABusyLock_answers409() throws InterruptedException {
    try (Lease other = instances.second().getBean(LockClient.class).lock("account:42").acquire()) {
      assertThatThrownBy(() -> instances.first().getBean(Bank.class).deposit(42))
          .isInstanceOfSatisfying(
              LockTimeoutException.class,
              e -> assertThat(new LockErrors().inUse(e).getStatus()).isEqualTo(409));
      other.ensureHeld();
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        LockUnavailableException.class,
        LeaseLostException.class,
        StaleFencingTokenException.class
      })
  void handler_ofAnyOtherExceptionOfHoldfast_answers503(Class<? extends Throwable> exception)
      throws NoSuchMethodException {
    var handlers = new ExceptionHandlerMethodResolver(LockErrors.class);

    assertThat(handlers.resolveMethodByExceptionType(exception))
        .isEqualTo(LockErrors.class.getDeclaredMethod("unavailable", RuntimeException.class));
    assertThat(new LockErrors().unavailable(new RuntimeException()).getStatus()).isEqualTo(503);
  }
}
