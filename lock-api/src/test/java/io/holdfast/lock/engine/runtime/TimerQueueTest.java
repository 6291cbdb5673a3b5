package io.holdfast.lock.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimerQueueTest {

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final List<String> log = new ArrayList<>();
  private final TimerQueue timers = new TimerQueue(runtime);

  @BeforeEach
  void logAfterFiring() {
    timers.afterFiring(() -> log.add("after"));
  }

  private long in(long millis) {
    return runtime.nanoTime() + Duration.ofMillis(millis).toNanos();
  }

  @Test
  void dueTimers_runInOrder_andThenAfterFiringOnce() {
    timers.schedule(timers.newTimer(() -> log.add("second")), in(7));
    timers.schedule(timers.newTimer(() -> log.add("first")), in(5));

    runtime.pause(Duration.ofMillis(10));
    runtime.advance(Duration.ZERO);

    assertThat(log).containsExactly("first", "second", "after");
  }

  @Test
  void timersOfOneTime_runInTheOrderInWhichTheyWereScheduled() {
    List<String> names = List.of("a", "b", "c", "d", "e");
    names.forEach(name -> timers.schedule(timers.newTimer(() -> log.add(name)), in(5)));

    runtime.advance(Duration.ofMillis(5));

    assertThat(log).containsExactly("a", "b", "c", "d", "e", "after");
  }

  @Test
  void timerThatThrowsAnError_doesNotStopOthers() {
    timers.schedule(
        timers.newTimer(() -> {
          throw new AssertionError("a task that fails");
        }),
        in(5));
    timers.schedule(timers.newTimer(() -> log.add("other")), in(5));

    try (ExpectedErrors errors = ExpectedErrors.with("Uncaught exception in a timer task")) {
      runtime.advance(Duration.ofMillis(5));
      assertThat(errors.messages()).hasSize(1);
    }

    assertThat(log).containsExactly("other", "after");
  }

  @Test
  void rescheduledTimer_runsOnceAtTheNewTime() {
    TimerQueue.Timer timer = timers.newTimer(() -> log.add("moved"));
    timers.schedule(timer, in(100));
    timers.schedule(timer, in(10));

    runtime.advance(Duration.ofMillis(10));
    runtime.advance(Duration.ofMillis(200));

    assertThat(log).containsOnlyOnce("moved");
  }

  @Test
  void close_cancelsAllTimers_andIgnoresNewOnes() {
    TimerQueue.Timer timer = timers.newTimer(() -> log.add("too late"));
    timers.schedule(timer, in(5));
    timers.close();
    timers.schedule(timer, in(6));
    timers.cancel(timer);

    runtime.advance(Duration.ofSeconds(1));

    assertThat(log).isEmpty();
    assertThat(runtime.pending()).isZero();
  }

  /** Compares the queue with a map of the times at which the timers are due. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void randomSchedulesAndCancels_runEachTimerWhenItIsDue(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Map<Integer, Long> due = new HashMap<>();
    List<TimerQueue.Timer> created = new ArrayList<>();
    List<Map.Entry<Integer, Long>> fired = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      int number = i;
      created.add(timers.newTimer(() -> fired.add(Map.entry(number, runtime.nanoTime()))));
    }
    for (int step = 0; step < 5_000; step++) {
      int number = random.nextInt(100);
      if (random.nextInt(4) == 0) {
        due.remove(number);
        timers.cancel(created.get(number));
      } else {
        long at = in(1 + random.nextInt(50));
        due.put(number, at);
        timers.schedule(created.get(number), at);
      }
      runtime.advance(Duration.ofMillis(random.nextInt(3)));
      fired.forEach(timer -> assertThat(due.remove(timer.getKey())).isEqualTo(timer.getValue()));
      fired.clear();
      assertThat(due.values()).allMatch(at -> at - runtime.nanoTime() > 0);
    }
  }
}
