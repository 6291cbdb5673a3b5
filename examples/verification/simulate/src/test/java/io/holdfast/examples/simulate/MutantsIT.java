package io.holdfast.examples.simulate;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that every planted bug is found, and prints the seed or the unit test for each. {@code
 * -Dmutants.seed=N} makes the simulation search for all of them from that seed, also for the rare
 * ones.
 */
@Tag("mutants")
class MutantsIT {

  private static final String SEED_PROPERTY = "mutants.seed";
  private static final long FIRST_SEED = Long.getLong(SEED_PROPERTY, 1);
  private static final long MAX_SCHEDULES = 200_000;

  /**
   * The seeds at which the search has found the rare bugs, which takes hours. If a change of the
   * engine or the simulation outdates one, the search runs again and prints its replacement.
   */
  private static final Map<String, Long> KNOWN_SEEDS =
      Map.ofEntries(
          entry("a resume keeps the old value", 1L),
          entry("a resumed lease counts from its reply", 4L),
          entry("a cancellation compares only the owner", 14L),
          entry("a failed call frees the reservation that another call has extended", 187L),
          entry("a recall that arrives before the grant is forgotten", 413L),
          entry("a restarted master confirms a lease although it may have voted for another", 486L),
          entry("a late renewal for a shorter time is not expected", 602L),
          entry("a move keeps the previous half of a lock after a refusal", 671L),
          entry("failures are counted as grants", 840L),
          entry("the watchdog does not retry a failed renewal", 992L),
          entry("requests of waiters are not limited", 1_192L),
          entry("requests and callbacks run while the lock is held", 2_000L),
          entry("a late renewal shortens the lease on a master", 2_586L),
          entry("a client's second waiter loses its place", 2_717L),
          entry("an unidentified master votes", 2_957L),
          entry("a late renewal shortens the lease", 4_682L),
          entry("a late request sets the first lease time again", 5_290L),
          entry("a node that lost a held lease is not locked again", 7_485L),
          entry("a failed attempt is not undone", 8_593L),
          entry("a lease ignores that the time of its retained lock was shortened", 133_916L),
          entry("the time limit of a recall is not set if another request follows", 177_567L));

  /**
   * The bugs for which no current seed is known, and the unit test of the engine that finds each.
   */
  private static final Map<String, String> UNIT_TESTS =
      Map.of(
          "a request after the wait time starts another request timeout",
          "io.holdfast.lock.engine.lease.LocalQueueTest"
              + "#waiterBehindOneThatIsCancelled_endsOneRequestTimeoutAfterItsWaitTime",
          "a release has another wait time than its acquisition",
          "io.holdfast.lock.engine.lease.LateReplyTest#release_hasTheWaitTimeOfItsAcquisition",
          "a lock is released only once after a request without a reply",
          "io.holdfast.lock.engine.lease.LateReplyTest"
              + "#requestWithoutAReply_isReleasedTwice_becauseItMayRunLater");

  @TempDir private Path work;

  static List<Mutant> mutants() {
    boolean searchesAll = System.getProperty(SEED_PROPERTY) != null;
    return Mutant.all().stream()
        .filter(mutant -> searchesAll || !UNIT_TESTS.containsKey(mutant.name()))
        .toList();
  }

  static List<Mutant> mutantsWithoutASeed() {
    return Mutant.all().stream().filter(mutant -> UNIT_TESTS.containsKey(mutant.name())).toList();
  }

  @ParameterizedTest
  @MethodSource("mutantsWithoutASeed")
  void unitTest_ofPlantedBug_fails(Mutant mutant) throws IOException {
    String test = UNIT_TESTS.get(mutant.name());
    Laboratory laboratory = new Laboratory(work);

    assertThat(laboratory.passes(mutant, test)).as("%s passes with the bug", test).isFalse();
    assertThat(laboratory.passes(mutant.corrected(), test))
        .as("%s passes without it", test)
        .isTrue();
    System.out.printf("%-75s found by %s%n", mutant, test);
  }

  @ParameterizedTest
  @MethodSource("mutants")
  @Timeout(value = 3, unit = TimeUnit.HOURS) // All schedules on one server can take over an hour.
  void simulation_ofPlantedBug_findsViolation(Mutant mutant) throws IOException {
    long seed = seedThatFinds(mutant);

    System.out.printf("%-75s found by seed %s%n", mutant, seed);
    assertThat(new World(Hunt.schedule(mutant.schedules(), seed), false).run().violations())
        .as("violations without the bug")
        .isEmpty();
  }

  private long seedThatFinds(Mutant mutant) throws IOException {
    Laboratory laboratory = new Laboratory(work);
    Long known = System.getProperty(SEED_PROPERTY) == null ? KNOWN_SEEDS.get(mutant.name()) : null;
    if (known != null && laboratory.schedulesToFind(mutant, known, 1) == 1) {
      return known;
    }
    long schedules = laboratory.schedulesToFind(mutant, FIRST_SEED, MAX_SCHEDULES);
    assertThat(schedules).as("schedules until a violation").isPositive();
    return FIRST_SEED + schedules - 1;
  }
}
