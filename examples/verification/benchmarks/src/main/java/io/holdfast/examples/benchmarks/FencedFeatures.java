package io.holdfast.examples.benchmarks;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.fencing.FencingGuard;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.springframework.context.ConfigurableApplicationContext;

/** A transaction that reads and updates a row under fenced locks, on PostgreSQL. */
final class FencedFeatures {

  private static final String CLAIM =
      "INSERT INTO holdfast_fence AS stored SELECT unnest(?), ? ON CONFLICT (resource)"
          + " DO UPDATE SET token = EXCLUDED.token WHERE stored.token <= EXCLUDED.token";
  private static final String COMPARE =
      "SELECT 1 FROM holdfast_fence WHERE resource = ANY (?) AND token = ? FOR SHARE";

  private FencedFeatures() {}

  static List<Feature> all(List<Site> sites) {
    return List.of(
        new Feature("fenced call, 1 key", sites, (site, lineup) -> call(site, lineup, 1)),
        new Feature("fenced call, 1,000 keys", sites, (site, lineup) -> call(site, lineup, 1_000)));
  }

  private static void call(Site site, Lineup lineup, int keys) throws Exception {
    ConfigurableApplicationContext service = site.fencedService();
    FencedCall.Locked locked = service.getBean(FencedCall.Locked.class);
    FencedCall.Account account = service.getBean(FencedCall.Account.class);
    DataSource pool = service.getBean(DataSource.class);
    List<Integer> ids = IntStream.range(0, keys).boxed().toList();
    List<String> names = ids.stream().map(id -> "order:" + id).toList();
    LockClient locks = site.locks();
    FencingGuard guard = FencingGuard.create();
    BareRedis bare = site.bare();
    String[] bareKeys = ids.stream().map(id -> "by-hand:" + id).toArray(String[]::new);
    lineup.ours(
        LockFeatures.BLOCKING,
        Lineup.median(() ->
            locks
                .multiLock(names)
                .withLease(
                    lease -> guard.inTransaction(pool, lease, FencedFeatures::readAndUpdate))));
    lineup.ours("annotation", Lineup.median(() -> locked.fencedAll(ids, account::readAndUpdate)));
    if (keys == 1) {
      lineup.compare("annotation", LockFeatures.BLOCKING);
    }
    lineup.baseline(
        "one script and two statements", Lineup.median(() -> byHand(bare, pool, bareKeys)));
  }

  private static void byHand(BareRedis redis, DataSource pool, String[] keys) throws SQLException {
    long token = redis.acquireAll(keys);
    try (Connection connection = pool.getConnection()) {
      Array resources = connection.createArrayOf("varchar", keys);
      execute(connection, CLAIM, resources, token);
      connection.setAutoCommit(false);
      readAndUpdate(connection);
      execute(connection, COMPARE, resources, token);
      connection.commit();
    }
    redis.releaseAll(keys);
  }

  private static void readAndUpdate(Connection connection) throws SQLException {
    execute(connection, FencedCall.Account.READ, 1);
    execute(connection, FencedCall.Account.UPDATE, 1);
  }

  private static void execute(Connection connection, String sql, Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      statement.execute();
    }
  }
}
