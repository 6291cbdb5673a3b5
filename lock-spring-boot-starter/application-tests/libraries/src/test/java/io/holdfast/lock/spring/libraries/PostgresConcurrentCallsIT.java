package io.holdfast.lock.spring.libraries;

import io.holdfast.lock.fencing.PostgresCluster;
import io.holdfast.lock.spring.core.async.ConcurrentCallsContract;
import io.holdfast.server.testing.RealRedis;
import io.r2dbc.spi.Connection;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import java.net.URI;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.r2dbc.connection.DelegatingConnectionFactory;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.r2dbc.connection.SingleConnectionFactory;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;

/** Runs the contract with R2DBC on a real PostgreSQL server, and with a real Redis. */
@DisplayName("[postgresql] [real]")
@Tag("ci")
@EnabledIf(value = "isAvailable", disabledReason = "PostgreSQL or redis-server is not installed")
class PostgresConcurrentCallsIT extends ConcurrentCallsContract {

  private static final String SCHEMA =
      """
      CREATE TABLE account AS SELECT generate_series(0, 9999) AS id, 0 AS balance, 0 AS writes;
      ALTER TABLE account ADD PRIMARY KEY (id)
      """;

  private final Queue<Connection> opened = new ConcurrentLinkedQueue<>();

  private RealRedis redis;
  private PostgresCluster server;
  private DatabaseClient database;
  private SingleConnectionFactory observerConnection;

  static boolean isAvailable() {
    return PostgresCluster.isAvailable() && RealRedis.isAvailable();
  }

  @Override
  protected AbstractReactiveTransactionManager startDatabase() {
    redis = RealRedis.start();
    server = PostgresCluster.start();
    int port = URI.create(server.url().substring("jdbc:".length())).getPort();
    String url = "r2dbc:postgresql://postgres@127.0.0.1:" + port + "/postgres";
    ConnectionFactory connections =
        new DelegatingConnectionFactory(ConnectionFactories.get(url)) {
          @Override
          public Mono<? extends Connection> create() {
            return super.create().doOnNext(opened::add);
          }
        };
    observerConnection = new SingleConnectionFactory(url, /* suppressClose= */ true);
    database = DatabaseClient.create(connections);
    database.sql(SCHEMA).then().block();
    return new R2dbcTransactionManager(connections) {
      private static final long serialVersionUID = 1;

      @Override
      protected Mono<Void> doBegin(
          TransactionSynchronizationManager current,
          Object transaction,
          TransactionDefinition any) {
        return crossable(super.doBegin(current, transaction, any), current);
      }
    };
  }

  @Override
  protected void stopDatabase() {
    observerConnection.destroy();
    server.close();
    redis.close();
  }

  @Override
  protected String redisUri() {
    return redis.uri();
  }

  @Override
  protected void closeConnections() {
    for (Connection each = opened.poll(); each != null; each = opened.poll()) {
      Mono.from(each.close()).block();
    }
  }

  @Override
  protected Mono<Integer> read(int account) {
    return database
        .sql(
            "SELECT balance, set_config('test.read', 'yes', true) FROM account WHERE id = "
                + account)
        .map(row -> row.get(0, Integer.class))
        .one();
  }

  /**
   * Writes only in a transaction that has read. Spring rolls a cancelled transaction back before
   * the cancellation has reached all coroutines. A statement that follows the rollback would commit
   * by itself, with a balance that includes deposits which were rolled back.
   */
  @Override
  protected Mono<Void> write(int account, int balance) {
    return database
        .sql(
            "UPDATE account SET balance = %s, writes = writes + 1 WHERE id = %s AND current_setting('test.read', true) = 'yes'"
                .formatted(balance, account))
        .then();
  }

  @Override
  protected int writeCount(int account) {
    return DatabaseClient.create(observerConnection)
        .sql("SELECT writes FROM account WHERE id = " + account)
        .mapValue(Integer.class)
        .one()
        .block();
  }
}
