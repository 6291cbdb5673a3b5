package io.holdfast.examples.jobslab;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.jobslab.MissedRunLab.Fault;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Late runs with real processes and a real Redis. */
@Tag("slow")
class MissedRunLabIT {

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void preventedRun_isCompletedOnce_onlyWithTheAttributes() throws InterruptedException {
    assertThat(MissedRunLab.run(System.out))
        .containsOnlyKeys(Fault.values())
        .allSatisfy((fault, runs) -> assertThat(runs).as(fault.title).isEqualTo(fault.expected()));
  }
}
