package io.holdfast.examples.jobslab;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.jobslab.MissedRunLab.Fault;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Late runs with real processes and a real Redis. */
@Tag("slow")
class MissedRunLabIT {

  @ParameterizedTest
  @EnumSource(Fault.class)
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void preventedRun_isCompletedOnce_onlyWithTheAttributes(Fault fault) throws InterruptedException {
    assertThat(MissedRunLab.run(fault, System.out)).isEqualTo(fault.expected());
  }
}
