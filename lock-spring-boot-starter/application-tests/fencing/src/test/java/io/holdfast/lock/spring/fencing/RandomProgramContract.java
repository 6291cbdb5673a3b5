package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.fencing.RandomProgram.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Properties of {@linkplain RandomProgram random programs}. The system properties {@code
 * holdfast.seed} and {@code holdfast.programs} set the first seed and their number.
 */
abstract class RandomProgramContract extends LateClaimContract {

  private static final long FIRST_SEED = Long.getLong("holdfast.seed", 1);
  private static final int PROGRAMS =
      Integer.getInteger("holdfast.programs", Boolean.getBoolean("holdfast.all") ? 1_000 : 80);

  @Autowired private LockClient locks;

  private Runnable beforeRequest = () -> {};

  abstract RandomProgram.Forms forms();

  /**
   * Returns the statements that replace the function {@code put} and the procedure {@code store}.
   */
  abstract List<String> routines();

  /** Returns a query that counts the sessions which wait for a row. */
  abstract String waitingSessions();

  /** Returns the address of the ledger, at which one statement can contain several. */
  String urlForScripts() {
    return ledger.getJdbcUrl();
  }

  @Test
  void randomProgram_ofAHolderThatIsAlone_hasTheSameResultsAsWithoutFencing() {
    DataSource unfenced = pool(urlForScripts());
    DataSource fenced = accounts();
    for (long seed : seeds()) {
      RandomProgram program = RandomProgram.underLock(random(seed), forms());
      Outcome expected = new Outcome();
      Outcome actual = new Outcome();
      reset();
      program.run(unfenced, expected);
      List<Long> balances = balances();
      reset();

      Throwable failure = catchThrowable(() -> books.locked(() -> program.run(fenced, actual)));

      String replay = replay(seed, program);
      assertThat(failure).as(replay).isNull();
      assertThat(actual).as(replay).isEqualTo(expected);
      assertThat(balances()).as(replay).isEqualTo(balances);
    }
  }

  @Test
  void randomProgram_thatLosesItsLease_losesNoUpdate() {
    DataSource database = accounts();
    int refused = 0;
    for (long seed : seeds()) {
      Race race = new Race(seed, database, books::locked);

      assertThat(race.balances).as(race.replay).isEqualTo(race.expected);
      if (race.failure != null) {
        assertThat(race.failure).as(race.replay).isInstanceOf(StaleFencingTokenException.class);
        refused++;
      }
    }
    assertThat(refused).isGreaterThanOrEqualTo(PROGRAMS / 4);
  }

  /** Shows that the test above can fail. */
  @Test
  void randomProgram_withoutFencing_losesUpdates() {
    DataSource database = accounts();

    assertThat(
            LongStream.range(1, 20)
                .mapToObj(seed -> new Race(seed, database, Runnable::run))
                .anyMatch(race -> !race.balances.equals(race.expected)))
        .isTrue();
  }

  /**
   * The older holder loses its lease before a random request, which may be a claim, a comparison or
   * a commit. The newer one reads all accounts then, and adds 1 to each after the older has ended.
   */
  private final class Race {

    final String replay;
    final Throwable failure;
    final List<Long> expected = new ArrayList<>();
    final List<Long> balances;

    private final CompletableFuture<List<Long>> newerRead = new CompletableFuture<>();
    private final CompletableFuture<Boolean> olderEnd = new CompletableFuture<>();
    private CompletableFuture<?> newer;
    private int requests;

    Race(long seed, DataSource database, Consumer<Runnable> holder) {
      Random random = random(seed);
      RandomProgram program = RandomProgram.underLock(random, forms());
      replay = replay(seed, program);
      beforeRequest = () -> requests++;
      holder.accept(() -> program.run(database, new Outcome()));
      reset();
      requests = -random.nextInt(requests);
      beforeRequest = () -> overtake(holder);
      Outcome older = new Outcome();

      failure = catchThrowable(() -> holder.accept(() -> program.run(database, older)));

      beforeRequest = () -> {};
      olderEnd.complete(true);
      if (newer != null) {
        newer.join();
      }
      balances = balances();
      for (int id = 0; id < RandomProgram.ACCOUNTS; id++) {
        expected.add((older.committed().contains(id) ? 10L : 0) + (newer == null ? 0 : 1));
      }
    }

    /** Lets the newer holder come as far as it can. */
    private void overtake(Consumer<Runnable> holder) {
      if (requests++ == 0) {
        locks.admin().forceRelease("books");
        newer = CompletableFuture.runAsync(() -> holder.accept(this::addOne));
      }
      if (newer != null) {
        awaitOrBlocked(() -> newerRead.isDone() || newer.isDone());
      }
    }

    private void addOne() {
      newerRead.complete(balances());
      olderEnd.join();
      books.inNewTransaction(() -> {
        for (int id = 0; id < RandomProgram.ACCOUNTS; id++) {
          jdbc.update(
              "UPDATE account SET balance = ? WHERE id = ?", newerRead.join().get(id) + 1, id);
        }
      });
    }
  }

  @Test
  void randomCaller_thatIsAlone_hasTheSameResultsAsWithoutFencing() {
    DataSource database = accounts();
    for (long seed : seeds()) {
      RandomProgram program = RandomProgram.aroundLock(random(seed), forms());
      Outcome expected = new Outcome();
      Outcome actual = new Outcome();
      reset();
      program.run(database, expected, Runnable::run);
      List<Long> balances = balances();
      reset();

      Throwable failure = catchThrowable(() -> program.run(database, actual, books::locked));

      String replay = replay(seed, program);
      assertThat(failure).as(replay).isNull();
      assertThat(actual).as(replay).isEqualTo(expected);
      assertThat(balances()).as(replay).isEqualTo(balances);
    }
  }

  @Test
  void randomCaller_besideAnotherHolder_losesNoUpdate() {
    DataSource database = accounts();
    DataSource unfenced = pool(urlForScripts());
    int commits = 0;
    for (long seed : seeds()) {
      LateRace race = new LateRace(seed, database, unfenced, books::locked);

      assertThat(balances()).as(race.replay).isEqualTo(race.expected);
      commits += race.outcome.committed().size();
    }
    assertThat(commits).isGreaterThanOrEqualTo(PROGRAMS / 4);
  }

  /** Shows that the test above can fail. */
  @Test
  void randomCaller_withoutFencing_losesUpdates() {
    DataSource database = accounts();
    DataSource unfenced = pool(urlForScripts());

    assertThat(
            LongStream.range(1, 40)
                .mapToObj(seed -> new LateRace(seed, database, unfenced, Runnable::run))
                .anyMatch(race -> !balances().equals(race.expected)))
        .isTrue();
  }

  /**
   * A {@link Rival} takes its two steps before random requests of a transaction that locks late. It
   * is the older holder if its first step comes before that lock.
   */
  private final class LateRace {

    final String replay;
    final Outcome outcome = new Outcome();
    final List<Long> expected = new ArrayList<>();

    private Rival rival;
    private int requests;

    LateRace(long seed, DataSource database, DataSource unfenced, Consumer<Runnable> method) {
      Random random = random(seed);
      RandomProgram program = RandomProgram.aroundLock(random, forms());
      replay = replay(seed, program);
      beforeRequest = () -> requests++;
      program.run(database, new Outcome(), method);
      reset();
      int readsAt = random.nextBoolean() ? 0 : random.nextInt(requests);
      int writesAt = random.nextInt(readsAt, requests + 1);
      requests = 0;
      beforeRequest =
          () -> {
            if (requests == readsAt) {
              rival = new Rival(locks, unfenced, random.nextInt(4) == 0);
            }
            if (requests++ == writesAt) {
              rival.startWriting();
            }
            awaitOrBlocked(() -> rival == null || rival.isIdle());
          };

      Throwable failure = catchThrowable(() -> program.run(database, outcome, method));

      beforeRequest = () -> {};
      long added = rival != null && rival.finish() ? 1 : 0;
      if (failure != null) {
        Rival.assertRefusal(failure);
      }
      for (int id = 0; id < RandomProgram.ACCOUNTS; id++) {
        expected.add((outcome.committed().contains(id) ? 10 : 0) + added);
      }
    }
  }

  /** Waits until another holder has come as far as it can. */
  private void awaitOrBlocked(BooleanSupplier isDone) {
    if (!isDone.getAsBoolean()) {
      await()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(2))
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              isDone.getAsBoolean() || jdbc.queryForObject(waitingSessions(), Long.class) > 0);
    }
  }

  private static long[] seeds() {
    return LongStream.range(FIRST_SEED, FIRST_SEED + PROGRAMS).toArray();
  }

  /** The first numbers of neighbouring seeds would be alike. */
  private static Random random(long seed) {
    return new Random(new Random(seed).nextLong());
  }

  private static String replay(long seed, RandomProgram program) {
    return "-Dholdfast.seed=%s -Dholdfast.programs=1: %s".formatted(seed, program);
  }

  /** Creates the accounts, and returns the fenced data source of the older holder. */
  private DataSource accounts() {
    jdbc.execute("DROP TABLE IF EXISTS account");
    jdbc.execute("CREATE TABLE account (id INT PRIMARY KEY, balance BIGINT)");
    for (int id = 0; id < RandomProgram.ACCOUNTS; id++) {
      jdbc.update("INSERT INTO account VALUES (?, 0)", id);
    }
    routines().forEach(new JdbcTemplate(ledger)::execute);
    return asBean(new ObservedDataSource(pool(urlForScripts()), () -> beforeRequest.run()));
  }

  private void reset() {
    jdbc.update("UPDATE account SET balance = 0");
  }

  private List<Long> balances() {
    return jdbc.queryForList("SELECT balance FROM account ORDER BY id", Long.class);
  }
}
