package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.entities.Model.Page;
import io.holdfast.lock.spring.entities.Model.Person;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.hibernate.SessionFactory;
import org.hibernate.stat.EntityStatistics;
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
  @Test
  void randomRequests_withoutARival_endAsWithoutLocksOrAreRefused() throws Exception {
    Integer only = Integer.getInteger("entities.seed");
    int[] seeds = only == null ? IntStream.range(0, SEEDS).toArray() : new int[] {only};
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
