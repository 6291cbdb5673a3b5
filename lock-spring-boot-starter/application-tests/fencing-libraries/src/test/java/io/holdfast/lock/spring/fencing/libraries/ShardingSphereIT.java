package io.holdfast.lock.spring.fencing.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.fencing.MySqlServer;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.shardingsphere.driver.api.yaml.YamlShardingSphereDataSourceFactory;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The accounts are spread over two databases of a real MySQL server. */
@DisplayName("[mysql]")
@Tag("ci")
@EnabledIf(
    value = "io.holdfast.lock.fencing.MySqlServer#isAvailable",
    disabledReason = "MySQL is not installed")
@ExtendWith(OutputCaptureExtension.class)
class ShardingSphereIT {

  private static final String RULES =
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

  @Test
  void fencedMethod_worksAndIsWarned(CapturedOutput output) throws Exception {
    try (MySqlServer server = MySqlServer.start()) {
      DataSource sharded = shard(server);

      Bank.application()
          .withBean(DataSource.class, () -> sharded)
          .run(
              context -> {
                Bank bank = context.getBean(Bank.class);

                bank.locked(() -> bank.write(bank.read() + 10));
                assertThatThrownBy(() -> bank.locked(bank::addTooLate))
                    .isInstanceOf(StaleFencingTokenException.class);

                assertThat(bank.read()).isEqualTo(111);
                assertThat(output).contains("Bank.locked is fenced, but uses ShardingSphere");
              });
    }
  }

  /** ShardingSphere parses each statement, and these are the longest. */
  @Test
  void fencedMethod_withManyKeys_works() throws Exception {
    try (MySqlServer server = MySqlServer.start()) {
      DataSource sharded = shard(server);
      List<Integer> items = IntStream.range(0, 600).boxed().toList();

      Bank.application()
          .withBean(DataSource.class, () -> sharded)
          .run(
              context -> {
                Bank bank = context.getBean(Bank.class);

                bank.withItems(items, () -> bank.write(bank.read() + 10));

                assertThat(bank.read()).isEqualTo(110);
              });
    }
  }

  private static DataSource shard(MySqlServer server) throws Exception {
    String rules = RULES.formatted(server.createDatabase("even"), server.createDatabase("odd"));
    return YamlShardingSphereDataSourceFactory.createDataSource(
        rules.getBytes(StandardCharsets.UTF_8));
  }
}
