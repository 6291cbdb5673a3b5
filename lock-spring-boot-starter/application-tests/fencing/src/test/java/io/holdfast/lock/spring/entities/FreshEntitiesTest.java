package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.orm.jpa.EntityManagerFactoryAccessor;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.test.context.TestPropertySource;

/** Runs the contract on H2, and tests what does not depend on the database. */
@TestPropertySource(properties = "spring.datasource.url=jdbc:h2:mem:wallets")
@Tag("ci")
class FreshEntitiesTest extends FreshEntitiesContract {

  @Test
  void call_afterTheMostEntities_comparesThemInBatches() throws Exception {
    inRequest(
        () -> {
          loadPersons(10_000);

          assertThat(statementsOf(() -> locked.withoutTransaction(() -> {}))).isEqualTo(20);
        });
  }

  @Test
  void call_afterTooManyEntities_isRefusedUntilTheyAreCleared() throws Exception {
    inRequest(
        () -> {
          loadPersons(10_001);

          assertThatIllegalStateException()
              .isThrownBy(() -> locked.run(() -> {}))
              .withMessageContainingAll("10001 entities", "at most 10000", "EntityManager.clear()");
          entities.clear();
          locked.run(() -> {});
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
    assertThat(entities.createQuery("FROM Person", Model.Person.class).getResultList())
        .hasSize(count);
  }
}
