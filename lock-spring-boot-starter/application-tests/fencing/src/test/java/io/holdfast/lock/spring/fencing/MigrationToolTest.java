package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.fencing.FencingGuard;
import java.sql.Connection;
import java.sql.DriverManager;
import liquibase.Liquibase;
import liquibase.changelog.ChangeLogParameters;
import liquibase.changelog.DatabaseChangeLog;
import liquibase.database.jvm.JdbcConnection;
import liquibase.parser.core.formattedsql.FormattedSqlChangeLogParser;
import liquibase.precondition.core.PreconditionContainer.FailOption;
import liquibase.resource.ClassLoaderResourceAccessor;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.output.MigrateResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The scripts for migration tools create the table. */
@Tag("ci")
class MigrationToolTest {

  @Test
  void flyway_createsTheTable() throws Exception {
    String url = "jdbc:h2:mem:flyway";
    try (Connection connection = DriverManager.getConnection(url)) {
      Flyway.configure()
          .dataSource(url, "", "")
          .locations("classpath:io/holdfast/lock/fencing/flyway/h2")
          .load()
          .migrate();

      FencingGuard.create().requireTable(connection);
    }
  }

  @Test
  void liquibase_createsTheTable() throws Exception {
    try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:liquibase")) {
      new Liquibase(
              "io/holdfast/lock/fencing/liquibase.sql",
              new ClassLoaderResourceAccessor(),
              new JdbcConnection(connection))
          .update("");

      FencingGuard.create().requireTable(connection);
    }
  }

  @Test
  void flyway_toleratesATableThatExists() throws Exception {
    String url = "jdbc:h2:mem:twice";
    try (Connection connection = DriverManager.getConnection(url)) {
      FencingGuard.create().createTable(connection);

      MigrateResult result =
          Flyway.configure()
              .dataSource(url, "", "")
              .locations("classpath:io/holdfast/lock/fencing/flyway/h2")
              .baselineOnMigrate(true)
              .load()
              .migrate();

      assertThat(result.migrationsExecuted).isOne();
    }
  }

  @Test
  void liquibase_asksFirstWhereCreateTableHasNoCondition() throws Exception {
    DatabaseChangeLog changes =
        new FormattedSqlChangeLogParser()
            .parse(
                "io/holdfast/lock/fencing/liquibase.sql",
                new ChangeLogParameters(),
                new ClassLoaderResourceAccessor());

    assertThat(changes.getChangeSets())
        .filteredOn(change -> change.getId().matches("fence-(sqlserver|oracle|db2)"))
        .hasSize(3)
        .allSatisfy(change ->
            assertThat(change.getPreconditions().getOnFail()).isEqualTo(FailOption.MARK_RAN));
  }
}
