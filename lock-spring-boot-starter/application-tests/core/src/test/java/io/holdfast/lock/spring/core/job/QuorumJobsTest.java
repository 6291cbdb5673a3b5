package io.holdfast.lock.spring.core.job;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Repeats the tests of jobs on a quorum. */
@Tag("slow")
class QuorumJobsTest {

  @Nested
  class Runs extends DistributedJobTest implements VirtualJobs.OnQuorum {}

  @Nested
  class Timing extends JobTimingTest implements VirtualJobs.OnQuorum {}

  @Nested
  class LateRuns extends JobCatchUpTest implements VirtualJobs.OnQuorum {}

  @Nested
  class Conditions extends JobConditionTest implements VirtualJobs.OnQuorum {}

  @Nested
  class ScheduledTimes extends CurrentJobTest implements VirtualJobs.OnQuorum {}
}
