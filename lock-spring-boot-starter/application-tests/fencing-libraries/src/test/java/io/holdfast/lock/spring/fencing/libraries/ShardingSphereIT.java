package io.holdfast.lock.spring.fencing.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.fencing.FencingGuard;
import io.holdfast.lock.fencing.Holders;
import io.holdfast.lock.fencing.MySqlServer;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.shardingsphere.driver.api.yaml.YamlShardingSphereDataSourceFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Two databases of a real MySQL server are the shards, or the primary and its replica. */
@DisplayName("[mysql]")
@Tag("ci")
@EnabledIf(
    value = "io.holdfast.lock.fencing.MySqlServer#isAvailable",
    disabledReason = "MySQL is not installed")
@ExtendWith(OutputCaptureExtension.class)
class ShardingSphereIT {

  private static final String SHARDING =
      """
      dataSources:
        shard_0:
          dataSourceClassName: com.zaxxer.hikari.HikariDataSource
          jdbcUrl: %s
          username: root
        shard_1:
          dataSourceClassName: com.zaxxer.hikari.HikariDataSource
          jdbcUrl: %s
          username: root
      rules:
        - !SINGLE
          tables: ["*.*"]
          defaultDataSource: shard_0
        - !SHARDING
          tables:
            account:
              actualDataNodes: shard_0.account, shard_1.account
              databaseStrategy:
                standard: {shardingColumn: id, shardingAlgorithmName: by_id}
          shardingAlgorithms:
            by_id:
              type: INLINE
              props:
                algorithm-expression: shard_${id %% 2}
      """;

  private static final String READ_WRITE_SPLITTING =
      """
      databaseName: split
      dataSources:
        primary:
          dataSourceClassName: com.zaxxer.hikari.HikariDataSource
          jdbcUrl: %s
          username: root
        replica:
          dataSourceClassName: com.zaxxer.hikari.HikariDataSource
          jdbcUrl: %s
          username: root
      rules:
        - !SINGLE
          tables: ["*.*"]
        - !READWRITE_SPLITTING
          dataSourceGroups:
            both:
              writeDataSourceName: primary
              readDataSourceNames: [replica]
              transactionalReadQueryStrategy: DYNAMIC
      """;

  private static MySqlServer server;

  @BeforeAll
  static void start() {
    server = MySqlServer.start();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void fencedMethod_worksAndIsWarned(CapturedOutput output) throws Exception {
    DataSource sharded =
        open(SHARDING, server.createDatabase("even"), server.createDatabase("odd"));

    Bank.application()
        .withBean(DataSource.class, () -> sharded)
        .run(context -> {
          Bank bank = context.getBean(Bank.class);

          bank.withItems(List.of(1, 2), () -> bank.write(bank.read() + 10));
          assertThatThrownBy(() -> bank.locked(bank::addTooLate))
              .isInstanceOf(StaleFencingTokenException.class);

          assertThat(bank.read()).isEqualTo(111);
          assertThat(output).contains("Bank.locked is fenced, but uses ShardingSphere");
        });
  }

  /** ShardingSphere sends a query to the replica unless it recognizes the locking clause. */
  @ParameterizedTest
  @ValueSource(ints = {2, 20})
  void compare_ofSeveralKeys_findsAClaimThatTheReplicaLacks(int keys) throws Exception {
    String primary = server.createDatabase("current" + keys);
    String replica = server.createDatabase("lagging" + keys);
    FencingGuard guard = FencingGuard.create();
    try (Holders holders = new Holders();
        Connection toPrimary = DriverManager.getConnection(primary);
        Connection toReplica = DriverManager.getConnection(replica)) {
      Lease older =
          holders.nextOfAll(IntStream.rangeClosed(1, keys).mapToObj(i -> "item:" + i).toList());
      for (Connection database : List.of(toPrimary, toReplica)) {
        guard.createTable(database);
        guard.claim(database, older);
      }
      guard.claim(toPrimary, holders.next("item:2"));

      try (Connection split = open(READ_WRITE_SPLITTING, primary, replica).getConnection()) {
        split.setAutoCommit(false);

        assertThatThrownBy(() -> guard.compare(split, older))
            .isInstanceOf(StaleFencingTokenException.class);
      }
    }
  }

  private static DataSource open(String rules, String firstUrl, String secondUrl) throws Exception {
    return YamlShardingSphereDataSourceFactory.createDataSource(
        rules.formatted(firstUrl, secondUrl).getBytes(StandardCharsets.UTF_8));
  }
}
