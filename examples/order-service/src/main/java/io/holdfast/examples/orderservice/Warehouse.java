package io.holdfast.examples.orderservice;

import io.holdfast.lock.fencing.FencingGuard;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.h2.tools.Server;

/**
 * The database that the processes share: H2 in the memory of the demo's own process, accessible
 * over loopback. The demo checks the results in it.
 */
final class Warehouse implements AutoCloseable {

  /** The articles of the shop. */
  static final List<String> ARTICLES = List.of("coffee", "honey", "rice", "salt", "tea");

  /** The initial stock of each article. */
  static final int PIECES = 50;

  private static final String NAME = "mem:warehouse";

  private final Connection connection;
  private final Server server;

  private Warehouse(Connection connection, Server server) {
    this.connection = connection;
    this.server = server;
  }

  /** Creates the database with the initial stock. */
  static Warehouse open() {
    try {
      // The in-memory database exists as long as this connection is open.
      Connection connection = DriverManager.getConnection("jdbc:h2:" + NAME);
      try (Statement statement = connection.createStatement()) {
        statement.execute(
            "CREATE TABLE stock (article VARCHAR(40) PRIMARY KEY, delivered INT, pieces INT)");
        statement.execute(
            "CREATE TABLE orders (id BIGINT AUTO_INCREMENT PRIMARY KEY, article VARCHAR(40),"
                + " pieces INT, process VARCHAR(40), fence BIGINT)");
        statement.execute(
            "CREATE TABLE reports (id BIGINT AUTO_INCREMENT PRIMARY KEY, tick BIGINT,"
                + " process VARCHAR(40), sold BIGINT)");
        FencingGuard.create().createTable(connection);
        for (String article : ARTICLES) {
          statement.execute("INSERT INTO stock VALUES ('%s', %d, %2$d)".formatted(article, PIECES));
        }
      }
      return new Warehouse(connection, Server.createTcpServer("-tcpPort", "0").start());
    } catch (SQLException e) {
      throw new DemoException("the database cannot be opened: " + e.getMessage());
    }
  }

  /** Returns the URL for the processes. */
  String jdbcUrl() {
    return "jdbc:h2:tcp://127.0.0.1:%d/%s".formatted(server.getPort(), NAME);
  }

  /**
   * The numbers of one article.
   *
   * @param name the name of the article
   * @param delivered all pieces ever delivered
   * @param left the remaining pieces according to the stock
   * @param sold the pieces in all orders
   */
  record Article(String name, int delivered, int left, int sold) {

    boolean isSoldOut() {
      return left == 0;
    }

    /** Returns by how many pieces the stock and the orders differ. */
    int wrong() {
      return Math.abs(delivered - left - sold);
    }
  }

  List<Article> articles() {
    return read(
        """
        SELECT s.article, s.delivered, s.pieces, COALESCE(SUM(o.pieces), 0)
        FROM stock s LEFT JOIN orders o ON o.article = s.article
        GROUP BY s.article, s.delivered, s.pieces ORDER BY s.article
        """,
        row -> new Article(row.getString(1), row.getInt(2), row.getInt(3), row.getInt(4)));
  }

  boolean isSoldOut() {
    return articles().stream().allMatch(Article::isSoldOut);
  }

  /** Returns the due times of all reports, in the order in which they were written. */
  List<Long> reports() {
    return read("SELECT tick FROM reports ORDER BY id", row -> row.getLong(1));
  }

  /** Returns the number of processes that sold something. */
  int sellers() {
    return read("SELECT COUNT(DISTINCT process) FROM orders", row -> row.getInt(1)).get(0);
  }

  /** Maps a row to an object. */
  @FunctionalInterface
  private interface RowMapper<T> {
    T of(ResultSet row) throws SQLException;
  }

  private <T> List<T> read(String sql, RowMapper<T> mapper) {
    List<T> results = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      while (rows.next()) {
        results.add(mapper.of(rows));
      }
      return results;
    } catch (SQLException e) {
      throw new DemoException("the database cannot be read: " + e.getMessage());
    }
  }

  @Override
  public void close() {
    server.stop();
    try {
      connection.close();
    } catch (SQLException e) {
      throw new DemoException("the database cannot be closed: " + e.getMessage());
    }
  }
}
