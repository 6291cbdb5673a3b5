package io.holdfast.lock.testkit;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Configures Awaitility before the first test of a JVM. JUnit finds this listener as a service in
 * every module that uses this module's test classes.
 *
 * <p>The test server depends on no other module, so it has a copy of this class.
 */
public final class AwaitilityDefaults implements LauncherSessionListener {

  /** Only ends a test that hangs, so no fact may depend on it. */
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private static final int MAX_POLL_INTERVAL_MILLIS = 100;

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Awaitility.setDefaultTimeout(TIMEOUT);
    // A delay before the first poll is a sleep, which lets a wait for the wrong condition pass.
    Awaitility.setDefaultPollDelay(Duration.ZERO);
    // The interval grows by a millisecond with each poll, so that long waits cost little CPU.
    Awaitility.setDefaultPollInterval(
        (polls, previous) -> Duration.ofMillis(Math.min(polls, MAX_POLL_INTERVAL_MILLIS)));
  }
}
