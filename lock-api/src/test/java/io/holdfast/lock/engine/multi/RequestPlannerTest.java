package io.holdfast.lock.engine.multi;

import static io.holdfast.lock.engine.multi.RequestPlanner.Way.ALONE;
import static io.holdfast.lock.engine.multi.RequestPlanner.Way.LOOK_AND_PROBES;
import static io.holdfast.lock.engine.multi.RequestPlanner.Way.PROBES;
import static io.holdfast.lock.engine.multi.RequestPlanner.Way.SCRIPT;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.engine.multi.RequestPlanner.Step;
import io.holdfast.lock.engine.multi.RequestPlanner.Way;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rows of the planner's table in their order, and then the sizes of groups. */
class RequestPlannerTest {

  private static final int WITH_SCRIPT = 100;
  private static final int NO_SCRIPT = 0;

  // The name of a mutex is its position.
  private final Set<String> wanted = new HashSet<>();
  private final Set<String> retained = new HashSet<>();
  private final Set<String> starts = new HashSet<>();

  private RequestPlanner planner(int names, boolean mayWait) {
    return new RequestPlanner(
        IntStream.range(0, names).mapToObj(Integer::toString).toList(),
        mayWait,
        wanted::contains,
        name -> wanted.contains(name) || retained.contains(name),
        starts::add);
  }

  private static Step next(RequestPlanner planner, int missing, int batchSize) {
    return planner.next(missing, position -> position < missing, batchSize);
  }

  private static Step alone(int position) {
    return new Step(ALONE, List.of(position));
  }

  private static Step group(Way way, int from, int to) {
    return new Step(way, IntStream.range(from, to).boxed().toList());
  }

  /** Lets the next group get all its mutexes, and returns it. */
  private static Step grant(RequestPlanner planner, int missing, int batchSize) {
    Step step = next(planner, missing, batchSize);
    planner.onGroupEnded(step.positions(), step.positions().size(), /* isRetained= */ false);
    return step;
  }

  /** Lets the first group find a mutex that it cannot take. */
  private static void stopAt(RequestPlanner planner, int position, boolean isRetained) {
    planner.onGroupEnded(next(planner, 0, WITH_SCRIPT).positions(), position, isRetained);
  }

  @Test
  void next_afterABusyMutex_isThatMutexAlone() {
    RequestPlanner planner = planner(10, /* mayWait= */ false);
    stopAt(planner, 6, /* isRetained= */ false);

    assertThat(next(planner, 0, WITH_SCRIPT)).isEqualTo(alone(6));
  }

  @Test
  void next_withoutWaitTimeAndScript_isTheFirstMutexAlone() {
    RequestPlanner planner = planner(9, /* mayWait= */ false);

    assertThat(next(planner, 0, NO_SCRIPT)).isEqualTo(alone(0));
    assertThat(next(planner, 1, NO_SCRIPT)).isEqualTo(group(LOOK_AND_PROBES, 1, 9));
  }

  @Test
  void next_withoutWaitTimeAndScript_isEachOfEightMutexesAlone() {
    assertThat(next(planner(8, /* mayWait= */ false), 1, NO_SCRIPT)).isEqualTo(alone(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void next_ifThisClientWantsTheNextMutex_isThatMutexAlone(boolean mayWait) {
    wanted.add("2");

    assertThat(next(planner(10, mayWait), 2, WITH_SCRIPT)).isEqualTo(alone(2));
  }

  @Test
  void next_withoutWaitTime_ifThisClientWantsALaterMutex_isThatMutexAlone() {
    wanted.add("5");

    assertThat(next(planner(10, /* mayWait= */ false), 0, WITH_SCRIPT)).isEqualTo(alone(5));
  }

  @Test
  void next_withoutWaitTime_withARetainedMutex_isTheFirstMutexAlone() {
    retained.add("5");
    RequestPlanner planner = planner(10, /* mayWait= */ false);

    assertThat(next(planner, 0, WITH_SCRIPT)).isEqualTo(alone(0));
    assertThat(next(planner, 1, WITH_SCRIPT)).isEqualTo(group(LOOK_AND_PROBES, 1, 10));
  }

  @Test
  void next_ofAGroupThatSavesNoRoundTrip_isTheNextMutexAlone() {
    RequestPlanner planner = planner(10, /* mayWait= */ true);

    assertThat(next(planner, 9, WITH_SCRIPT)).isEqualTo(alone(9));
    assertThat(next(planner, 8, NO_SCRIPT)).isEqualTo(alone(8));
  }

  @Test
  void next_whileAnotherCallHasTheSameStart_isTheNextMutexAlone() {
    next(planner(10, /* mayWait= */ true), 0, WITH_SCRIPT);

    assertThat(next(planner(10, /* mayWait= */ true), 0, WITH_SCRIPT)).isEqualTo(alone(0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void next_withAScript_isTheScript(boolean mayWait) {
    assertThat(next(planner(2, mayWait), 0, WITH_SCRIPT)).isEqualTo(group(SCRIPT, 0, 2));
  }

  @Test
  void next_withoutAScript_looksFirst() {
    assertThat(next(planner(3, /* mayWait= */ true), 0, NO_SCRIPT))
        .isEqualTo(group(LOOK_AND_PROBES, 0, 3));
  }

  @Test
  void next_afterManyFreeMutexes_doesNotLook() {
    RequestPlanner planner = planner(2_000, /* mayWait= */ true);

    assertThat(grant(planner, 0, NO_SCRIPT)).isEqualTo(group(LOOK_AND_PROBES, 0, 1_024));
    assertThat(next(planner, 1_024, NO_SCRIPT)).isEqualTo(group(PROBES, 1_024, 2_000));
  }

  // ---- sizes

  @Test
  void group_withAWaitTime_endsBeforeAMutexThatThisClientWants() {
    wanted.add("5");

    assertThat(next(planner(10, /* mayWait= */ true), 0, WITH_SCRIPT))
        .isEqualTo(group(SCRIPT, 0, 5));
  }

  @Test
  void group_omitsAMutexWithALease() {
    Step step = planner(3, /* mayWait= */ false).next(0, position -> position == 1, WITH_SCRIPT);

    assertThat(step).isEqualTo(new Step(SCRIPT, List.of(0, 2)));
  }

  @Test
  void groups_afterAConflict_startSmallAndGrow() {
    RequestPlanner planner = planner(100, /* mayWait= */ true);
    stopAt(planner, 1, /* isRetained= */ false);
    next(planner, 1, WITH_SCRIPT);

    assertThat(grant(planner, 2, WITH_SCRIPT)).isEqualTo(group(SCRIPT, 2, 6));
    assertThat(grant(planner, 6, WITH_SCRIPT)).isEqualTo(group(SCRIPT, 6, 22));
  }

  @Test
  void group_afterARestart_isLargeAgain() {
    RequestPlanner planner = planner(100, /* mayWait= */ false);
    stopAt(planner, 1, /* isRetained= */ false);
    next(planner, 0, WITH_SCRIPT);

    planner.onRestart();

    assertThat(next(planner, 0, WITH_SCRIPT)).isEqualTo(group(SCRIPT, 0, 100));
  }

  @Test
  void group_afterAScriptHasStoppedAtARetainedMutex_hasFewProbes() {
    RequestPlanner planner = planner(100, /* mayWait= */ true);
    stopAt(planner, 1, /* isRetained= */ true);

    assertThat(next(planner, 1, WITH_SCRIPT)).isEqualTo(group(LOOK_AND_PROBES, 1, 33));
  }
}
