package io.holdfast.examples.safetylab;

import static io.holdfast.examples.safetylab.Verdict.DATA_LOST;
import static io.holdfast.examples.safetylab.Verdict.EXCLUSIVE;
import static io.holdfast.examples.safetylab.Verdict.REFUSED;

import java.util.List;
import java.util.function.Predicate;

/**
 * The scenarios and lock setups of a lab, and its expected results.
 *
 * @param command the name of the example
 * @param title the headline of its page
 * @param purpose a description for its usage text
 * @param successCondition a description of the expected results
 * @param isSuccessful checks the results
 */
record Program(
    String command,
    String title,
    List<Scenario> scenarios,
    List<LockSetup> setups,
    String purpose,
    String successCondition,
    Predicate<Lab> isSuccessful) {

  static final Program SAFETY =
      new Program(
          "safety-lab",
          "How locks fail, and what prevents it",
          List.of(
              Scenario.LONG_PAUSE,
              Scenario.LONG_WORK,
              Scenario.FAILOVER,
              Scenario.LATE_REPLY,
              Scenario.CLOCK_JUMP,
              Scenario.RESTART),
          List.of(
              LockSetup.SET_NX,
              LockSetup.ONE_REDIS,
              LockSetup.ONE_REDIS_FENCED,
              LockSetup.REDLOCK,
              LockSetup.FENCED),
          """
          Simulates the known ways in which locks fail, for SET NX PX, and for Holdfast on one Redis
          and on five, each with and without fencing. Draws the results on one page.
          """,
          "no data was overwritten with fencing",
          lab ->
              lab.runs().values().stream()
                  .flatMap(runs -> runs.entrySet().stream())
                  .noneMatch(
                      run -> run.getKey().isFenced() && run.getValue().verdict() == DATA_LOST));

  static final Program FAILOVER =
      new Program(
          "failover-lab",
          "What a failover does to a lock, and what prevents it",
          List.of(Scenario.FAILOVER, Scenario.FAILOVER_TO_ANOTHER),
          List.of(
              LockSetup.ONE_REDIS,
              LockSetup.REPLICATED,
              LockSetup.REDLOCK,
              LockSetup.ONE_REDIS_FENCED),
          """
          First simulates a master that dies before it has replicated a lock. Sentinels promote a
          replica, and a second client gets the lock. The simulation is repeated with WAIT, RedLock
          and fencing, and the results are written to an HTML page. Then causes failovers on real
          redis-server processes for about five minutes, and compares Holdfast with Redisson.
          """,
          "the simulation ends as expected and Holdfast recovers in time",
          lab ->
              lab.verdicts(Scenario.FAILOVER)
                      .equals(List.of(DATA_LOST, EXCLUSIVE, EXCLUSIVE, REFUSED))
                  && lab.verdicts(Scenario.FAILOVER_TO_ANOTHER)
                      .equals(List.of(DATA_LOST, DATA_LOST, EXCLUSIVE, REFUSED)));

  String usage() {
    return """
    Usage: examples/run %1$s [--seed N] [--out FILE]

    %2$s
      --seed N      seed of all random choices (default 1); the same seed gives the same page
      --out FILE    the file for the page (default %1$s.html)
      --help        show this text

    Exit status: 0 if %3$s,
    1 if not, 2 for wrong arguments or a page that cannot be written.
    """
        .formatted(command, purpose, successCondition);
  }
}
