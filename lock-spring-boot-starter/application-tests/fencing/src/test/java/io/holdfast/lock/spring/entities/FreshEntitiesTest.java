package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.entities.Model.Page;
import io.holdfast.lock.spring.entities.Model.Person;
import io.holdfast.lock.spring.entities.Model.Wallet;
import io.holdfast.lock.spring.entities.WalletApplication.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.hibernate.SessionFactory;
import org.hibernate.stat.EntityStatistics;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.orm.jpa.EntityManagerFactoryAccessor;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.test.context.TestPropertySource;

/** Runs the contract on H2, and tests what does not depend on the database. */
@TestPropertySource(properties = "spring.datasource.url=jdbc:h2:mem:wallets")
@Tag("ci")
class FreshEntitiesTest extends FreshEntitiesContract {

  private static final int SEEDS = Boolean.getBoolean("holdfast.all") ? 3_000 : 300;

  /** {@code -Dentities.seed=N} plays only one request. */
  private static int[] seeds() {
    Integer only = Integer.getInteger("entities.seed");
    return only == null ? IntStream.range(0, SEEDS).toArray() : new int[] {only};
  }

  @Test
  void randomRequests_withoutARival_endAsWithoutLocksOrAreRefused() throws Exception {
    int[] seeds = seeds();
    Map<String, Integer> refusals = new TreeMap<>();

    for (int seed : seeds) {
      RandomRequest.Result plain = new RandomRequest(this, seed, /* usesLocks= */ false).play();
      RandomRequest.Result withLocks = new RandomRequest(this, seed, /* usesLocks= */ true).play();
      if (withLocks.refusal() == null) {
        assertThat(withLocks.trace())
            .as("seed %s: %s", seed, withLocks.steps())
            .isEqualTo(plain.trace());
      } else {
        assertThat(withLocks.isAmbiguous()).as("seed %s is refused: %s", seed, withLocks).isTrue();
        refusals.merge(withLocks.refusal(), 1, Integer::sum);
      }
    }

    System.out.printf("Refusals among %s requests: %s%n", seeds.length, refusals);
  }

  @Test
  void randomRequests_afterARivalsCommit_endAsIfTheyHadBegunAfterItOrAreRefused() throws Exception {
    int[] seeds = seeds();
    Map<String, Integer> refusals = new TreeMap<>();
    List<String> wrong = new ArrayList<>();

    for (int seed : seeds) {
      RivalRequest request = new RivalRequest(this, seed);
      RivalRequest.Result early = request.playEarly();
      RivalRequest.Result late = request.playLate();
      boolean isRefused = early.refusal() != null;
      if (isRefused) {
        refusals.merge(early.refusal(), 1, Integer::sum);
      }
      if (late.refusal() != null
          || !early.seen().equals(late.seen().subList(0, early.seen().size()))
          || !(isRefused || early.equals(late))) {
        wrong.add("seed %s, %s: %s, not %s%n".formatted(seed, request, early.seen(), late.seen()));
      }
    }

    System.out.printf("Refusals among %s requests with a rival: %s%n", seeds.length, refusals);
    assertThat(wrong).isEmpty();
    assertThat(refusals.values().stream().mapToInt(count -> count).sum())
        .as("the refusals")
        .isLessThanOrEqualTo(1 + seeds.length / 4);
  }

  /** The parent's formula changes with each child, and another holder changes its row once. */
  @Test
  void loop_thatLocksEachOf80ChildrenAndTheirTotal_readsAtMostFourRowsForEach() throws Exception {
    jdbc.update("INSERT INTO book (id, words) VALUES (1, 0)");
    jdbc.update(
        "INSERT INTO page (id, code, words, book_id) SELECT x, x, 0, 1 FROM system_range(1, 80)");
    Statistics statistics = factory.unwrap(SessionFactory.class).getStatistics();

    inRequest(() -> {
      List<Page> pages = all(Page.class);
      meanwhile(() -> jdbc.update("UPDATE book SET words = 100"));
      long before = statistics.getEntityLoadCount();
      for (Page early : pages) {
        locked.run(() -> {
          Page page = entities.find(Page.class, early.id);
          page.book.words += ++page.words;
        });
      }

      assertThat(statistics.getEntityLoadCount() - before).isLessThanOrEqualTo(4 * 80);
    });

    assertThat(jdbc.queryForObject("SELECT words FROM book", Integer.class)).isEqualTo(180);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void fixedLease_ofAWebRequest_rollsBackOnlyThatRequest(boolean isSameRequest) throws Exception {
    String name = "throttle:" + isSameRequest;
    Request throttle =
        () -> assertThat(locks.reentrantLock(name).tryLock(0, 1, TimeUnit.HOURS)).isTrue();
    Runnable slowDeposit =
        () ->
            transaction.executeWithoutResult(status -> {
              wallet().balance++;
              locks.admin().forceRelease(name);
              await().until(() -> locks.admin().localLeases().isEmpty());
            });

    if (isSameRequest) {
      inRequest(() -> {
        throttle.run();
        assertThatThrownBy(slowDeposit::run).isInstanceOf(LeaseLostException.class);
      });
    } else {
      inRequest(throttle);
      inRequest(slowDeposit::run);
    }

    assertThat(stored(Wallet::balance)).isEqualTo(isSameRequest ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lookup", "argument", "variable"})
  void loop_thatLocksEachOf1000Rows_readsEachRowAtMostThreeTimes(String use) throws Exception {
    jdbc.update("INSERT INTO book (id) VALUES (1)");
    jdbc.update(
        "INSERT INTO page (id, code, words, book_id) SELECT x, x, 0, 1 FROM system_range(1, 1000)");
    EntityStatistics pages =
        factory
            .unwrap(SessionFactory.class)
            .getStatistics()
            .getEntityStatistics(Page.class.getName());
    long before = pages.getLoadCount();

    inRequest(() -> {
      for (Page page : all(Page.class)) {
        switch (use) {
          case "lookup" -> locked.run(() -> entities.find(Page.class, page.id).words++);
          case "argument" -> locked.with(page, () -> page.words++);
          default -> locked.run(() -> page.words++);
        }
      }
    });

    assertThat(pages.getLoadCount() - before).isBetween(2_000L, 3_000L);
    assertThat(jdbc.queryForObject("SELECT sum(words) FROM page", Integer.class)).isEqualTo(1000);
  }

  @Test
  void flush_of1000EarlierEntities_checksThemInBatches() throws Exception {
    inRequest(() -> {
      loadPersons(1_000);
      List<Person> early = all(Person.class);

      long statements =
          statementsOf(() -> locked.run(() -> early.forEach(person -> person.name = "new")));

      assertThat(statements).isEqualTo(1_000 + 1 + 2);
    });
  }

  @Test
  void query_for10001EarlierEntities_readsThemInBatches() throws Exception {
    inRequest(() -> {
      loadPersons(10_001);

      assertThat(statementsOf(() -> locked.run(() -> all(Person.class)))).isEqualTo(1 + 21);
    });
  }

  @Test
  void write_afterSoManyReleasesThatNoneSearchesForChanges_isStillChecked() throws Exception {
    inRequest(() -> {
      loadPersons(10_000);
      Person early = entities.find(Person.class, 2);
      IntStream.range(0, 10).forEach(i -> locked.withoutTransaction(() -> {}));
      locked.withoutTransaction(() -> early.name += " mine");
      meanwhile(() -> entities.find(Person.class, 2).name = "other");

      assertRefused("Person#2 has changed", () -> transaction.execute(status -> null));
    });
  }

  /** The check of the JPA provider finds open-in-view by this name. */
  @Test
  void openInView_ofSpringBoot_isABeanWithItsUnit(@Autowired ApplicationContext application) {
    assertThat(
            application
                .getBean("openEntityManagerInViewInterceptor", EntityManagerFactoryAccessor.class)
                .getEntityManagerFactory())
        .isInstanceOfSatisfying(
            EntityManagerFactoryInfo.class,
            unit -> assertThat(unit.getPersistenceProvider()).isNotNull());
  }

  private void loadPersons(int count) {
    jdbc.update("INSERT INTO person (id, hidden) SELECT x, 0 FROM system_range(3, " + count + ")");
    assertThat(all(Person.class)).hasSize(count);
  }
}
