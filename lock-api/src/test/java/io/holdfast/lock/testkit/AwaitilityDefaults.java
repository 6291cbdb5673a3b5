package io.holdfast.lock.testkit;

import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Configures Awaitility before the first of Holdfast's tests. JUnit finds this listener as a
 * service in every module that uses this module's test classes.
 *
 * <p>The test server depends on no other module, so it has a copy of this class.
 */
public final class AwaitilityDefaults implements TestExecutionListener {

  /** Only ends a test that hangs, so no fact may depend on it. */
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private static final int MAX_POLL_INTERVAL_MILLIS = 100;

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    if (plan.countTestIdentifiers(test -> test.getSource().filter(this::isOwn).isPresent()) == 0) {
      return; // Another project has this jar on its class path, perhaps without Awaitility.
    }
    Awaitility.setDefaultTimeout(TIMEOUT);
    // A delay before the first poll is a sleep, which lets a wait for the wrong condition pass.
    Awaitility.setDefaultPollDelay(Duration.ZERO);
    // The interval grows by a millisecond with each poll, so that long waits cost little CPU.
    Awaitility.setDefaultPollInterval(
        (polls, previous) -> Duration.ofMillis(Math.min(polls, MAX_POLL_INTERVAL_MILLIS)));
  }

  /** Returns whether this is a test class of Holdfast, or extends one such as a contract. */
  boolean isOwn(TestSource source) {
    return source instanceof ClassSource test
        && Stream.<Class<?>>iterate(test.getJavaClass(), Objects::nonNull, Class::getSuperclass)
            .anyMatch(type -> type.getName().startsWith("io.holdfast."));
  }
}
