package io.holdfast.lock.spring.fencing;

import static io.holdfast.lock.spring.fencing.FencedTransactionContract.assertStale;
import static io.holdfast.lock.spring.fencing.FencedTransactionContract.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;

/** What MyBatis reads without a statement. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class MyBatisCacheTest {

  /** Has only the cache of its session. */
  interface Counter {
    @Select("SELECT COUNT(*) FROM entry")
    int count();
  }

  /** Has a second-level cache. */
  @CacheNamespace
  interface CachedCounter {
    @Select("SELECT COUNT(*) FROM entry")
    int count();
  }

  /** Adds MyBatis to the application. */
  @Configuration(proxyBeanMethods = false)
  static class MyBatis {
    @Bean
    SqlSessionFactoryBean sessions(DataSource database) {
      SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
      factory.setDataSource(database);
      return factory;
    }
  }

  private record Application(
      Books books, SqlSessionFactory sessions, PlatformTransactionManager transactions) {

    <T> T mapper(Class<T> type) {
      sessions.getConfiguration().addMapper(type);
      return new SqlSessionTemplate(sessions).getMapper(type);
    }
  }

  private static void withApplication(Consumer<Application> test) {
    try (ConfigurableApplicationContext context =
        new SpringApplicationBuilder(Databases.class, MyBatis.class)
            .web(WebApplicationType.NONE)
            .properties("test.ledger=jdbc:h2:mem:mapped", "test.archive=jdbc:h2:mem:unmapped")
            .run()) {
      Books books = context.getBean(Books.class);
      books.clear();
      test.accept(
          new Application(
              books,
              context.getBean(SqlSessionFactory.class),
              context.getBean(PlatformTransactionManager.class)));
    }
  }

  @Test
  void olderHolder_afterTheNewerOneHasReadFromTheSecondLevelCache_commitsNothing() {
    withApplication(application -> {
      Books books = application.books();
      CachedCounter counter = application.mapper(CachedCounter.class);
      assertThat(counter.count()).isZero();

      assertStale(() ->
          books.locked(() -> {
            books.overtake(() -> assertThat(counter.count()).isZero());
            books.write("older");
          }));

      assertThat(books.entries()).isEmpty();
    });
  }

  @Test
  void secondLevelCache_isReportedOnceAMapperHasOne(CapturedOutput output) {
    withApplication(application -> {
      application.books().locked(application.mapper(Counter.class)::count);
      assertThat(output).doesNotContain("MyBatis has a second-level cache");

      application.books().locked(application.mapper(CachedCounter.class)::count);
      assertThat(output).contains("Books.locked is fenced, but MyBatis has a second-level");
    });
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        TransactionDefinition.PROPAGATION_SUPPORTS,
        TransactionDefinition.PROPAGATION_NOT_SUPPORTED
      })
  void queryThatTheCallersSessionHasCached_isExecutedAgain(int propagation) {
    withApplication(application -> {
      Books books = application.books();
      Counter counter = application.mapper(Counter.class);

      run(
          application.transactions(),
          propagation,
          () -> {
            assertThat(counter.count()).isZero();
            books.write("unseen");

            books.locked(() -> assertThat(counter.count()).isOne());
          });
    });
  }

  @Test
  void queryThatTheCallersTransactionHasCached_isExecutedAgain() {
    withApplication(application -> {
      Books books = application.books();
      Counter counter = application.mapper(Counter.class);

      books.inNewTransaction(() -> {
        assertThat(counter.count()).isZero();
        books.write("unseen");

        books.inTransaction(() -> assertThat(counter.count()).isOne());
      });
    });
  }

  @Test
  void secondLevelCache_letsAMethodInAnOlderTransactionWriteInItsOwn() {
    withApplication(application -> {
      Books books = application.books();
      CachedCounter counter = application.mapper(CachedCounter.class);

      books.inNewTransaction(() -> {
        assertThat(counter.count()).isZero();
        books.inTransaction(() -> books.inNewTransaction(() -> books.write("inner")));
      });

      assertThat(books.entries()).containsExactly("inner");
    });
  }
}
