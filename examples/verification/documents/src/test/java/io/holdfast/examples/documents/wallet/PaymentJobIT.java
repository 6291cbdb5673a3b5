package io.holdfast.examples.documents.wallet;

import static io.holdfast.examples.documents.TwoInstancesFixture.patiently;
import static io.holdfast.examples.documents.wallet.PaymentsIT.PAID;
import static io.holdfast.examples.documents.wallet.PaymentsIT.RENT;
import static io.holdfast.examples.documents.wallet.PaymentsIT.createTables;
import static io.holdfast.examples.documents.wallet.PaymentsIT.openAccount;
import static io.holdfast.examples.documents.wallet.PaymentsIT.request;
import static io.holdfast.examples.documents.wallet.PaymentsIT.sendPending;
import static io.holdfast.examples.documents.wallet.PaymentsIT.states;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.examples.documents.TwoInstancesFixture;
import io.holdfast.examples.documents.wallet.PaymentsIT.Application;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.NoOpTaskScheduler;

/** Runs the job with other settings than those of {@link PaymentsIT}. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class PaymentJobIT {

  @Test
  void job_withLocksOff_throwsAndPaysNothing() {
    List<String> off = List.of("holdfast.lock.enabled=false");
    try (var unlocked = new TwoInstancesFixture(off, Application.class, NoOpTaskScheduler.class)) {
      createTables(unlocked);
      openAccount(unlocked);
      request(unlocked.first(), RENT);

      assertThatThrownBy(() -> sendPending(unlocked.first())).hasMessageContaining("holds no");

      assertThat(states(unlocked)).containsExactly("pending");
      unlocked.assertEffectsAreRecorded(PAID);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void job_onItsSchedule_pays(int masters) {
    try (var scheduled =
        new TwoInstancesFixture(
            masters, List.of("holdfast.lock.wait-time=1m"), Application.class)) {
      createTables(scheduled);
      openAccount(scheduled);

      request(scheduled.first(), RENT);

      patiently().until(() -> states(scheduled).contains("paid"));
      scheduled.assertEffectsAreRecorded(PAID);
    }
  }
}
