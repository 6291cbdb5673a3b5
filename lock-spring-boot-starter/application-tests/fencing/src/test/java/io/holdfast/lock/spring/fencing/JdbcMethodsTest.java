package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.fencing.JdbcMethod.Kind;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.test.context.TestPropertySource;

/** Calls every method of JDBC on H2. No method lets a holder with a stale token commit a write. */
@SpringBootTest(classes = Databases.class)
@TestPropertySource(properties = {FencedTransactionTest.LEDGER, FencedTransactionTest.ARCHIVE})
class JdbcMethodsTest {

  private static final String URL = "jdbc:h2:mem:ledger";
  private static final String READ = "SELECT text FROM entry";
  private static final String WRITE = "INSERT INTO entry VALUES ('older')";

  @Autowired private Books books;
  @Autowired private AutowireCapableBeanFactory beans;

  @BeforeEach
  void writeOneRow() {
    books.clear();
    books.write("before");
  }

  static Stream<JdbcMethod> writing() {
    return JdbcMethod.all().filter(call -> call.is(Kind.WRITES) && !isForbidden(call));
  }

  /** An updatable result set in auto-commit mode is not protected, and causes a warning. */
  static Stream<JdbcMethod> executing() {
    return writing().filter(call -> call.type() != ResultSet.class);
  }

  static Stream<JdbcMethod> committing() {
    return JdbcMethod.all().filter(call -> call.is(Kind.COMMITS));
  }

  static Stream<JdbcMethod> returningObjects() {
    return JdbcMethod.all().filter(call -> call.returnsObject() && !isForbidden(call));
  }

  /** A prepared statement inherits the methods that take SQL, but must reject them. */
  private static boolean isForbidden(JdbcMethod call) {
    return PreparedStatement.class.isAssignableFrom(call.type())
        && call.name().startsWith("execute")
        && call.method().getParameterCount() > 0;
  }

  @Test
  void everyMethod_isOfAKnownKind() {
    assertThat(JdbcMethod.all().filter(call -> Stream.of(Kind.values()).noneMatch(call::is)))
        .isEmpty();
    assertThat(returningObjects().filter(call -> !call.is(Kind.WRITES)))
        .containsExactlyElementsOf(
            JdbcMethod.all().filter(call -> call.is(Kind.RETURNS_OBJECT)).toList());
  }

  @ParameterizedTest
  @MethodSource("executing")
  void write_inAutoCommitMode_isRefused(JdbcMethod call) {
    assertRefused(connection -> {
      Object target = readyToWrite(call, connection);
      overtake();
      invoke(call, target);
    });
  }

  /** Unlike {@code commit()}, the change of the mode compares only if it knows of a write. */
  @ParameterizedTest
  @MethodSource("writing")
  void write_inATransaction_isRefusedAtTheEnd(JdbcMethod call) {
    assertRefused(connection -> {
      connection.setAutoCommit(false);
      Object target = readyToWrite(call, connection);
      overtake();
      invoke(call, target);
      connection.setAutoCommit(true);
    });
  }

  @ParameterizedTest
  @MethodSource("committing")
  void commit_isRefused(JdbcMethod call) {
    assertRefused(connection -> {
      connection.setAutoCommit(false);
      connection.createStatement().execute(WRITE);
      overtake();
      invoke(call, connection);
    });
  }

  @ParameterizedTest
  @MethodSource("committing")
  void commit_ofTheHolder_isNotRefused(JdbcMethod call) throws SQLException {
    runFenced(
        h2 -> h2,
        connection -> {
          connection.setAutoCommit(false);
          connection.createStatement().execute(WRITE);
          invoke(call, connection);
        });

    // H2 rolls back when it is closed.
    assertThat(books.entries()).hasSize(call.name().equals("close") ? 1 : 2);
  }

  @ParameterizedTest
  @MethodSource("returningObjects")
  void returnedObject_leadsOnlyToAFencedConnection(JdbcMethod call) {
    assertRefused(
        h2 -> (Connection) withCursor(call, Connection.class, h2, h2),
        connection -> {
          connection.setAutoCommit(false);
          Object result = invoke(call, create(call.type(), connection, READ));
          overtake();
          Connection reached = connectionOf(result);
          reached.createStatement().execute("DELETE FROM entry");
          // H2's other classes have final methods. A warning says not to commit through them.
          boolean cannotHaveProxy = call.name().equals("unwrap") && call.type() != Connection.class;
          (cannotHaveProxy ? connection : reached).commit();
        });
  }

  /** A method that commits in H2 belongs to another kind. Many reject the made-up arguments. */
  @Test
  void otherMethods_commitNothing() throws SQLException {
    List<JdbcMethod> others =
        JdbcMethod.all().filter(call -> !call.is(Kind.WRITES) && !call.is(Kind.COMMITS)).toList();
    for (JdbcMethod call : others) {
      try (Connection h2 = DriverManager.getConnection(URL)) {
        h2.setAutoCommit(false);
        Object target = create(call.type(), h2, READ);
        h2.createStatement().execute(WRITE);

        catchThrowable(() -> invoke(call, target));

        assertThat(books.entries()).as("after %s", call).containsExactly("before");
      }
    }
  }

  private void assertRefused(ThrowingConsumer<Connection> work) {
    assertRefused(h2 -> h2, work);
  }

  private void assertRefused(UnaryOperator<Connection> driver, ThrowingConsumer<Connection> work) {
    Throwable refusal = catchThrowable(() -> runFenced(driver, work));

    assertThat(books.entries()).containsExactly("before");
    assertThat(refusal).isInstanceOf(StaleFencingTokenException.class);
  }

  /** Runs the work in a fenced method, on a connection that has already claimed its token. */
  private void runFenced(UnaryOperator<Connection> driver, ThrowingConsumer<Connection> work)
      throws SQLException {
    try (Connection h2 = DriverManager.getConnection(URL)) {
      DataSource database = new SingleConnectionDataSource(driver.apply(h2), false);
      Connection connection = ((DataSource) beans.initializeBean(database, "h2")).getConnection();
      ThrowingConsumer<Connection> claim = fenced -> fenced.createStatement().execute(READ);
      books.locked(() -> claim.andThen(work).accept(connection));
    }
  }

  private void overtake() {
    books.overtake(books::entries);
  }

  private static Object create(Class<?> type, Connection connection, String sql)
      throws SQLException {
    if (type == Statement.class) {
      return connection.createStatement();
    } else if (type == PreparedStatement.class) {
      return connection.prepareStatement(sql);
    } else if (type == CallableStatement.class) {
      return connection.prepareCall(sql);
    } else if (type == ResultSet.class) {
      ResultSet rows =
          connection
              .createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
              .executeQuery(READ);
      assertThat(rows.next()).isTrue();
      return rows;
    }
    return type == DatabaseMetaData.class ? connection.getMetaData() : connection;
  }

  /** Returns an object on which the method writes. */
  private static Object readyToWrite(JdbcMethod call, Connection connection) throws SQLException {
    Object target = create(call.type(), connection, writeFor(call));
    if (target instanceof ResultSet rows) {
      if (call.name().equals("insertRow")) {
        rows.moveToInsertRow();
      }
      rows.updateString(1, "older");
    } else if (call.name().endsWith("Batch")) {
      if (target instanceof PreparedStatement prepared) {
        prepared.addBatch();
      } else {
        ((Statement) target).addBatch(WRITE);
      }
    }
    return target;
  }

  private static String writeFor(JdbcMethod call) {
    return call.name().equals("executeQuery") ? "SELECT * FROM FINAL TABLE (" + WRITE + ")" : WRITE;
  }

  private static Connection connectionOf(Object object) throws SQLException {
    if (object instanceof ResultSet rows) {
      return rows.getStatement().getConnection();
    } else if (object instanceof Statement statement) {
      return statement.getConnection();
    }
    return object instanceof DatabaseMetaData data ? data.getConnection() : (Connection) object;
  }

  /**
   * Wraps an object of H2, so that the method returns a result set with a statement if it can
   * return one at all. Other drivers do that for cursors, generated keys and metadata.
   */
  private static Object withCursor(JdbcMethod call, Class<?> type, Object target, Connection h2) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Class<?> returned = method.getReturnType();
          if (method.equals(call.method())
              && call.type() == type
              && returned.isAssignableFrom(ResultSet.class)
              && !call.name().matches("unwrap|executeQuery")) {
            return h2.createStatement().executeQuery(READ);
          }
          Object result = AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
          return JdbcMethod.TYPES.contains(returned)
              ? withCursor(call, returned, result, h2)
              : result;
        };
    return Proxy.newProxyInstance(
        JdbcMethod.class.getClassLoader(), new Class<?>[] {type}, handler);
  }

  private static Object invoke(JdbcMethod call, Object target) throws Throwable {
    Class<?>[] types = call.method().getParameterTypes();
    Object[] arguments = Stream.of(types).map(type -> argument(call, type)).toArray();
    int options = List.of(types).indexOf(int.class);
    if (call.type() == Connection.class && options >= 0 && options < types.length - 1) {
      arguments[options] = ResultSet.TYPE_FORWARD_ONLY;
      arguments[options + 1] = ResultSet.CONCUR_READ_ONLY;
    }
    return AopUtils.invokeJoinpointUsingReflection(target, call.method(), arguments);
  }

  private static Object argument(JdbcMethod call, Class<?> type) {
    return switch (type.getSimpleName()) {
      case "String" -> call.name().matches("(execute|prepare).*") ? writeFor(call) : "PUBLIC";
      case "String[]" -> new String[] {"text"};
      case "int" -> 1;
      case "int[]" -> new int[] {1};
      case "boolean" -> true;
      case "Class" -> call.type();
      default -> Array.get(Array.newInstance(type, 1), 0);
    };
  }
}
