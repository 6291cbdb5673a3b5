package io.holdfast.lock.redis.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.contract.UndoneByFailover;
import io.micrometer.core.instrument.Measurement;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tolerates a failed test if there was a disruption and a client reported it as docs/operations.md
 * describes: by an exception, a result or in its meters. A failure that was not reported, or
 * without a disruption, still fails the test. Only tests marked {@link UndoneByFailover} need no
 * report. Tests run concurrently, so each has its own record of clients.
 */
final class ToleratedFailures
    implements BeforeEachCallback, AfterEachCallback, TestExecutionExceptionHandler {

  private static final Logger LOG = LoggerFactory.getLogger(ToleratedFailures.class);

  /** Values of meter tags that indicate a failure. */
  private static final Set<String> FAILURE_TAGS =
      Set.of("unavailable", "failed", "unconfirmed", "expired", "gone", "taken_over");

  private static final List<Class<? extends Exception>> REPORTED_EXCEPTIONS =
      List.of(LockUnavailableException.class, LeaseLostException.class, BackendException.class);

  /**
   * The phase and the time at which a test began, and the meters of the clients that it has opened.
   */
  private record TestRun(int firstPhase, long startNanos, List<MeterRegistry> clients) {}

  /** Inherited by the threads that run a test's methods, and by those that the test starts. */
  private static final ThreadLocal<TestRun> CURRENT = new InheritableThreadLocal<>();

  private final IntSupplier phase;
  private final Map<String, TestRun> running = new ConcurrentHashMap<>();
  private final AtomicInteger tests = new AtomicInteger();
  private final AtomicInteger tolerated = new AtomicInteger();

  /**
   * Creates the extension for tests with disruptions.
   *
   * @param phase changes whenever an event begins or ends, and is odd during an event
   */
  ToleratedFailures(IntSupplier phase) {
    this.phase = phase;
  }

  /** Returns the meter registry for a new client of the current test. */
  MeterRegistry ofNewClient() {
    MeterRegistry meters = new SimpleMeterRegistry();
    CURRENT.get().clients().add(meters);
    return meters;
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    tests.incrementAndGet();
    TestRun test = new TestRun(phase.getAsInt(), System.nanoTime(), new CopyOnWriteArrayList<>());
    CURRENT.set(test);
    running.put(context.getUniqueId(), test);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    running.remove(context.getUniqueId());
  }

  /** Returns whether a disrupted test with registered clients has been running for that long. */
  boolean hasDisruptedTestOlderThan(Duration age) {
    return running.values().stream()
        .filter(test -> !test.clients().isEmpty() && wasDisrupted(test))
        .anyMatch(test -> System.nanoTime() - test.startNanos() > age.toNanos());
  }

  private boolean wasDisrupted(TestRun test) {
    return test.firstPhase() % 2 == 1 || phase.getAsInt() != test.firstPhase();
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    TestRun test = CURRENT.get();
    List<String> reported =
        test.clients().stream()
            .flatMap(one -> one.getMeters().stream())
            .filter(ToleratedFailures::indicatesFailure)
            .map(meter -> meter.getId().toString())
            .toList();
    boolean mayBeUndone =
        isAnnotated(context.getTestMethod(), UndoneByFailover.class)
            || isAnnotated(context.getTestClass(), UndoneByFailover.class);
    if (!wasDisrupted(test)
        || (reported.isEmpty() && !isReportedFailure(failure) && !mayBeUndone)) {
      throw failure;
    }
    LOG.warn("{} is tolerated: {}; {}", context.getDisplayName(), failure, reported);
    tolerated.incrementAndGet();
  }

  /**
   * Fails if so many failures were tolerated that the contract shows little, and resets the counts.
   */
  void assertFewWereTolerated() {
    int all = tests.getAndSet(0);
    int failed = tolerated.getAndSet(0);
    LOG.info("The failures of {} of {} tests were tolerated", failed, all);
    assertThat(failed).as("tolerated failures in %s tests", all).isLessThanOrEqualTo(1 + all / 5);
  }

  private static boolean indicatesFailure(Meter meter) {
    return meter.getId().getTags().stream().anyMatch(tag -> FAILURE_TAGS.contains(tag.getValue()))
        && StreamSupport.stream(meter.measure().spliterator(), false)
                .mapToDouble(Measurement::getValue)
                .sum()
            > 0;
  }

  private static boolean isReportedFailure(Throwable failure) {
    for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
      // An assertion about an exception has no cause, but its text names the actual exception.
      String text = cause.toString();
      if (REPORTED_EXCEPTIONS.stream().anyMatch(one -> text.contains(one.getName()))) {
        return true;
      }
      // Only this result reports a release whose reply came late: the meters count that reply.
      if (text.contains("but was: " + ReleaseResult.UNCONFIRMED)) {
        return true;
      }
    }
    return false;
  }
}
