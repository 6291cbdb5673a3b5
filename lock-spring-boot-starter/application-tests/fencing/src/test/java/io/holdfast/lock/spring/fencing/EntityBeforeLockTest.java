package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.Version;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** JPA does not read an entity again, so no token protects one from before the lock. */
@SpringBootTest(
    classes = EntityBeforeLockTest.Application.class,
    properties = {"holdfast.lock.mistakes=fail", "spring.jpa.hibernate.ddl-auto=update"})
@Tag("ci")
class EntityBeforeLockTest {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @Import(Books.class)
  static class Application {}

  @Entity(name = "versioned")
  static class Versioned {
    @Id int id;
    @Version int version;
  }

  @Autowired private Books books;
  @Autowired private EntityManager entities;
  @Autowired private PlatformTransactionManager transactions;

  @BeforeEach
  void insert() {
    books.clear();
    books.write("earlier");
  }

  private void afterLoading(boolean readOnly, Runnable work) {
    TransactionTemplate template = new TransactionTemplate(transactions);
    template.setReadOnly(readOnly);
    template.executeWithoutResult(status -> {
      entities.find(Entry.class, "earlier");
      work.run();
    });
  }

  @Test
  void entityWithoutAVersion_isRefusedBeforeTheMethodRuns() {
    assertThatThrownBy(() -> afterLoading(false, () -> books.inTransaction(() -> fail("has run"))))
        .hasMessageContainingAll(
            "Books.inTransaction", Entry.class.getName(), "@Version", "entity-before-lock");
  }

  @Test
  void entityWithAVersion_isNoMistake() {
    books.inNewTransaction(() -> entities.persist(new Versioned()));

    books.inNewTransaction(() -> {
      assertThat(entities.find(Versioned.class, 0)).isNotNull();
      books.inTransaction(() -> books.write("mine"));
    });

    assertThat(books.entries()).contains("mine");
  }

  @Test
  void entityOfASuspendedTransaction_isNoMistake() {
    afterLoading(false, () -> books.inOwnTransaction("a", () -> books.write("mine")));

    assertThat(books.entries()).contains("mine");
  }

  @Test
  void entityThatWasLoadedUnderTheSameLock_isNoMistake() {
    books.locked(() -> afterLoading(false, () -> books.inTransaction(() -> books.write("mine"))));

    assertThat(books.entries()).contains("mine");
  }

  @Test
  void entityOfAReadOnlyTransaction_isNoMistake() {
    afterLoading(true, () -> books.inTransaction(() -> assertThat(books.entries()).hasSize(1)));
  }

  @Test
  void entitiesOfEarlierItemsOfALoop_areNoMistake() {
    books.inNewTransaction(() -> {
      for (String item : List.of("earlier", "a", "b")) {
        books.inAccounts(List.of(item), () -> entities.merge(Entry.of(item)));
      }
    });

    assertThat(books.entries()).hasSize(3);
  }

  @Test
  void entityThatTheCallerLoadsBetweenTwoCalls_isReportedWithThatCaller() {
    assertThatThrownBy(() ->
            books.inNewTransaction(() -> {
              books.inAccounts(List.of("a"), () -> {});
              entities.find(Entry.class, "earlier");
              books.inAccounts(List.of("b"), () -> {});
            }))
        .hasMessageContainingAll(
            "entity-before-lock", "Books.inAccounts is fenced", "Books.inNewTransaction");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void entityThatWasOnlyPersisted_isNoMistake(boolean isFlushed) {
    books.inNewTransaction(() -> {
      entities.persist(Entry.of("new"));
      if (isFlushed) {
        entities.flush();
      }
      books.inTransaction(() -> books.write("mine"));
    });

    assertThat(books.entries()).containsExactly("earlier", "mine", "new");
  }

  @Test
  void loadedEntity_besideAPersistedEntity_isReported() {
    Runnable work =
        () -> {
          entities.persist(Entry.of("new"));
          books.inTransaction(() -> fail("has run"));
        };

    assertThatThrownBy(() -> afterLoading(false, work)).hasMessageContaining("entity-before-lock");
  }

  private void loadAndCallWithAnotherLock() {
    books.inTransaction(() -> {
      entities.find(Entry.class, "earlier");
      books.inAccounts(List.of("a"), () -> books.write("mine"));
    });
  }

  @Test
  void entityOfAnEnclosingFencedCall_isNoMistake() {
    loadAndCallWithAnotherLock();

    assertThat(books.entries()).contains("mine");
  }

  @Test
  void entityOfAnEnclosingFencedCall_inItsCallersTransaction_isNoMistake() {
    books.inNewTransaction(() -> {
      loadAndCallWithAnotherLock();
      books.inAccounts(List.of("b"), () -> books.write("later"));
    });

    assertThat(books.entries()).contains("mine", "later");
  }

  /** The second call of the enclosing method is not reported, because its lock applies already. */
  private void callNestedAfterLoading(Runnable beforeNestedCall) {
    books.inNewTransaction(() -> {
      books.inTransaction(() -> {});
      entities.find(Entry.class, "earlier");
      books.inTransaction(() -> {
        beforeNestedCall.run();
        books.inAccounts(List.of("a"), () -> books.write("mine"));
      });
    });
  }

  @Test
  void entityOfTheCaller_isReportedForANestedCall() {
    assertThatThrownBy(() -> callNestedAfterLoading(() -> {}))
        .hasMessageContainingAll("entity-before-lock", "Books.inAccounts is fenced");
  }

  @Test
  void entityThatAnEnclosingFencedCallHasDetached_isNoMistake() {
    callNestedAfterLoading(entities::clear);

    assertThat(books.entries()).contains("mine");
  }

  @Test
  void entitiesOfALongLoop_areNoMistakeAfterTheCheckHasGivenUp() {
    books.inNewTransaction(() -> {
      for (int i = 0; i < 150; i++) {
        String item = "item" + i;
        books.inAccounts(
            List.of(item),
            () -> {
              books.write(item);
              entities.find(Entry.class, item);
            });
      }
    });

    assertThat(books.entries()).hasSize(151);
  }
}
