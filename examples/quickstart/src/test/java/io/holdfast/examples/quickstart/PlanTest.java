package io.holdfast.examples.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PlanTest {

  private static final Plan PLAN = Plan.ofWorkers(4);

  @Test
  void fitting_afterNormalStart_returnsTheSamePlan() {
    assertThat(PLAN.fitting(Duration.ofSeconds(4))).isEqualTo(PLAN);
  }

  @Test
  void fitting_afterSlowStart_reducesUpdatesInProportion() {
    assertThat(PLAN.fitting(Duration.ofSeconds(12)).rounds()).isEqualTo(50);
  }

  @Test
  void fitting_afterVerySlowStart_keepsMinimumOfUpdates() {
    assertThat(PLAN.fitting(Duration.ofMinutes(1)).rounds()).isEqualTo(20);
  }
}
