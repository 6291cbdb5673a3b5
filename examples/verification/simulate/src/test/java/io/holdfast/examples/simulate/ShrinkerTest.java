package io.holdfast.examples.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ShrinkerTest {

  private final Schedule schedule = Schedule.of(1, false);

  @Test
  void shrink_ifTwoFaultsAreNeeded_keepsThoseTwo() {
    // given
    Schedule.Planned early = schedule.faults().get(3);
    Schedule.Planned late = schedule.faults().get(16);

    // when
    Schedule least =
        Shrinker.shrink(
            schedule,
            smaller -> smaller.faults().contains(early) && smaller.faults().contains(late));

    // then
    assertThat(least.faults()).containsExactly(early, late);
  }

  @Test
  void shrink_ifNoFaultIsNeeded_keepsNone() {
    Schedule least = Shrinker.shrink(schedule, smaller -> true);

    assertThat(least.faults()).isEmpty();
  }

  @Test
  void shrink_ifEveryFaultIsNeeded_returnsSameSchedule() {
    List<Schedule.Planned> all = schedule.faults();

    Schedule least = Shrinker.shrink(schedule, smaller -> smaller.faults().equals(all));

    assertThat(least).isEqualTo(schedule);
  }
}
