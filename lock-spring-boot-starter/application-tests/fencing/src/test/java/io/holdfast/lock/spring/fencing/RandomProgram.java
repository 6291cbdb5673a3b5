package io.holdfast.lock.spring.fencing;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A program that reads accounts and later adds 10 to each, in any mix of transactions and forms of
 * SQL. It follows from its seed.
 */
final class RandomProgram {

  static final int ACCOUNTS = 5;
  static final String UPDATE = "UPDATE account SET balance = :balance WHERE id = :id";

  /**
   * The SQL of a database.
   *
   * @param writes statements that set {@code :balance} for {@code :id}
   * @param comments comments with a place for any text
   */
  record Forms(List<String> writes, List<String> comments) {}

  /** What a run has seen, and the accounts whose commit has returned. */
  record Outcome(List<String> results, List<Integer> committed) {
    Outcome() {
      this(new ArrayList<>(), new ArrayList<>());
    }
  }

  private enum Scope {
    REQUIRED,
    REQUIRES_NEW,
    READ_COMMITTED,
    REPEATABLE_READ,
    READ_ONLY,
    NOT_SUPPORTED,
    SAVEPOINT,
    OWN_TRANSACTION,
    ENDED_BY_AUTO_COMMIT
  }

  private enum Way {
    TEXT,
    PREPARED,
    BATCH,
    CONNECTION_OF_METADATA,
    CONNECTION_OF_RESULT,
    UNWRAPPED
  }

  private sealed interface Step {}

  private record Read(int id, String sql) implements Step {}

  private record Write(int id, Way way, String sql) implements Step {}

  private record Block(Scope scope, boolean rollsBack, List<Step> steps) implements Step {}

  /** A statement that uses no account. */
  private record Unrelated(String sql) implements Step {}

  /** A call of a locked method. */
  private record Call(List<Step> steps) implements Step {}

  private static final List<String> UNRELATED =
      List.of("SELECT COUNT(*) FROM entry", "DELETE FROM entry");
  private static final List<String> READS =
      List.of(
          "SELECT balance FROM account WHERE id = :id",
          "(SELECT MAX(balance) FROM account WHERE id = :id AND 'it''s; commit' <> '')",
          "SELECT POWER(1, 1) * balance FROM account WHERE id = :id");
  private static final List<String> WRITES =
      List.of(UPDATE, "SELECT put(:id, :balance)", "SELECT 1; " + UPDATE);
  private static final List<String> REMARKS =
      List.of("use the index", "don't retry", "select one; begin", "start of the month");

  private final Random random;
  private final Forms forms;
  private final List<Integer> unwritten = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private int read;

  private RandomProgram(Random random, Forms forms) {
    this.random = random;
    this.forms = forms;
  }

  /** Returns the body of a locked method. */
  static RandomProgram underLock(Random random, Forms forms) {
    RandomProgram program = new RandomProgram(random, forms);
    while (program.read < 2 || !program.unwritten.isEmpty()) {
      program.steps.addAll(program.steps(0, Scope.NOT_SUPPORTED));
    }
    return program;
  }

  /** Returns a transaction that executes a statement, and then calls a locked method in a loop. */
  static RandomProgram aroundLock(Random random, Forms forms) {
    RandomProgram program = new RandomProgram(random, forms);
    program.steps.add(new Block(Scope.READ_COMMITTED, random.nextInt(8) == 0, program.loop()));
    return program;
  }

  private List<Step> loop() {
    List<Step> loop = new ArrayList<>(List.of(new Unrelated(any(UNRELATED))));
    for (int items = 1 + random.nextInt(ACCOUNTS); read < items; read++) {
      unwritten.add(read);
      List<Step> body =
          List.of(perhapsNested(new Read(read, any(READS))), perhapsNested(write(Scope.REQUIRED)));
      loop.add(perhapsNested(new Call(body)));
    }
    return loop;
  }

  private Step perhapsNested(Step step) {
    return random.nextInt(5) < 2
        ? perhapsNested(new Block(Scope.SAVEPOINT, random.nextBoolean(), List.of(step)))
        : step;
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private List<Step> steps(int depth, Scope around) {
    List<Step> block = new ArrayList<>();
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      if (depth < 3 && around.compareTo(Scope.OWN_TRANSACTION) < 0 && random.nextInt(5) < 2) {
        block.add(block(depth, around));
      } else if (around != Scope.READ_ONLY && !unwritten.isEmpty() && random.nextInt(3) > 0) {
        block.add(write(around));
      } else if (read < ACCOUNTS) {
        unwritten.add(read);
        block.add(new Read(read++, comment() + any(READS)));
      }
    }
    return block;
  }

  private Block block(int depth, Scope around) {
    Scope chosen = any(List.of(Scope.values()));
    boolean joins = chosen == Scope.REQUIRED || chosen == Scope.SAVEPOINT;
    Scope scope = joins && around == Scope.READ_ONLY ? Scope.READ_ONLY : chosen;
    boolean rollsBack =
        scope != Scope.REQUIRED && scope != Scope.NOT_SUPPORTED && random.nextInt(6) == 0;
    return new Block(scope, rollsBack, steps(depth + 1, scope));
  }

  private Write write(Scope around) {
    int id = unwritten.remove(/* index */ random.nextInt(unwritten.size()));
    Way way = any(List.of(Way.values()));
    // In a transaction, a procedure keeps the next holder waiting.
    Stream<String> procedure =
        around == Scope.NOT_SUPPORTED ? Stream.of("CALL store(:id, :balance)") : Stream.empty();
    List<String> texts =
        Stream.of(WRITES.stream(), forms.writes().stream(), procedure).flatMap(all -> all).toList();
    return new Write(id, way, comment() + (way == Way.BATCH ? UPDATE : any(texts)));
  }

  private String comment() {
    return random.nextInt(3) > 0 ? "" : any(forms.comments()).formatted(any(REMARKS));
  }

  /** Runs the program, and notes in the outcome how far it comes. */
  void run(DataSource database, Outcome outcome) {
    run(database, outcome, Runnable::run);
  }

  /** Runs a program that calls a locked method itself. */
  void run(DataSource database, Outcome outcome, Consumer<Runnable> method) {
    new Run(database, outcome, method, new HashMap<>()).run(steps, outcome.committed());
  }

  @Override
  public String toString() {
    return steps.toString();
  }

  private record Run(
      DataSource database,
      Outcome outcome,
      Consumer<Runnable> method,
      Map<Integer, Long> balances) {

    /** Runs the steps, and adds the accounts that they write to those of their transaction. */
    void run(List<Step> steps, List<Integer> written) {
      for (Step step : steps) {
        switch (step) {
          case Block block -> run(block, written);
          case Call call -> method.accept(() -> run(call.steps(), written));
          case Unrelated unrelated -> new JdbcTemplate(database).execute(unrelated.sql());
          default ->
              new JdbcTemplate(database)
                  .execute(
                      (ConnectionCallback<Step>)
                          connection -> {
                            execute(step, DataSourceUtils.getTargetConnection(connection), written);
                            return step;
                          });
        }
      }
    }

    private void run(Block block, List<Integer> outer) {
      List<Integer> written = new ArrayList<>();
      switch (block.scope()) {
        case OWN_TRANSACTION, ENDED_BY_AUTO_COMMIT -> runOnOwnConnection(block, written);
        default ->
            template(block.scope())
                .executeWithoutResult(status -> {
                  boolean isAlone = block.scope() == Scope.NOT_SUPPORTED;
                  run(block.steps(), isAlone ? outcome.committed() : written);
                  if (block.rollsBack()) {
                    status.setRollbackOnly();
                  }
                });
      }
      if (!block.rollsBack()) {
        boolean joins = block.scope() == Scope.REQUIRED || block.scope() == Scope.SAVEPOINT;
        (joins ? outer : outcome.committed()).addAll(written);
      }
    }

    private TransactionTemplate template(Scope scope) {
      TransactionTemplate template = new TransactionTemplate(new JdbcTransactionManager(database));
      template.setPropagationBehavior(
          switch (scope) {
            case REQUIRED -> TransactionDefinition.PROPAGATION_REQUIRED;
            case SAVEPOINT -> TransactionDefinition.PROPAGATION_NESTED;
            case NOT_SUPPORTED -> TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
            default -> TransactionDefinition.PROPAGATION_REQUIRES_NEW;
          });
      template.setReadOnly(scope == Scope.READ_ONLY);
      if (scope == Scope.REPEATABLE_READ) {
        template.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
      } else if (scope == Scope.READ_COMMITTED) {
        template.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
      }
      return template;
    }

    private void runOnOwnConnection(Block block, List<Integer> written) {
      try (Connection connection = database.getConnection()) {
        connection.setAutoCommit(false);
        for (Step step : block.steps()) {
          execute(step, connection, written);
        }
        if (block.rollsBack()) {
          connection.rollback();
        } else if (block.scope() == Scope.OWN_TRANSACTION) {
          connection.unwrap(Connection.class).commit();
        } else {
          connection.setAutoCommit(true);
        }
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
    }

    private void execute(Step step, Connection connection, List<Integer> written)
        throws SQLException {
      if (step instanceof Read read) {
        try (PreparedStatement query = connection.prepareStatement(filled(read.sql(), read.id()));
            ResultSet row = query.executeQuery()) {
          row.next();
          balances.put(read.id(), row.getLong(1));
          outcome.results().add("read " + row.getLong(1));
        }
      } else if (step instanceof Write write) {
        outcome.results().add(write(write.way(), filled(write.sql(), write.id()), connection));
        written.add(write.id());
      }
    }

    private String filled(String sql, int id) {
      return sql.replace(":id", "" + id)
          .replace(":balance", "" + (balances.getOrDefault(id, 0L) + 10));
    }

    private static String write(Way way, String sql, Connection connection) throws SQLException {
      if (way == Way.PREPARED) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
          return resultOf(statement.execute(), statement);
        }
      }
      try (Statement statement = reached(way, connection).createStatement()) {
        if (way != Way.BATCH) {
          return resultOf(statement.execute(sql), statement);
        }
        statement.addBatch(sql);
        return "batch " + statement.executeBatch()[0];
      }
    }

    private static Connection reached(Way way, Connection connection) throws SQLException {
      if (way != Way.CONNECTION_OF_RESULT) {
        return switch (way) {
          case CONNECTION_OF_METADATA -> connection.getMetaData().getConnection();
          case UNWRAPPED -> connection.unwrap(Connection.class);
          default -> connection;
        };
      }
      try (Statement query = connection.createStatement();
          ResultSet row = query.executeQuery("SELECT 1")) {
        return row.getStatement().getConnection();
      }
    }

    private static String resultOf(boolean hasRows, Statement statement) throws SQLException {
      if (!hasRows) {
        return "count " + statement.getUpdateCount();
      }
      ResultSet rows = statement.getResultSet();
      return rows.next() ? "row " + rows.getString(1) : "no row";
    }
  }
}
