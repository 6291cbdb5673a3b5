package io.holdfast.lock.spring.fencing;

import java.lang.reflect.Method;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A method that can be called on a JDBC object from which the connection can be reached.
 *
 * @param type the interface of that object, which may inherit the method
 */
record JdbcMethod(Class<?> type, Method method) {

  static final List<Class<?>> TYPES =
      List.of(
          Connection.class,
          Statement.class,
          PreparedStatement.class,
          CallableStatement.class,
          ResultSet.class,
          DatabaseMetaData.class);

  /** The SQL types in the names of getters and setters, except those that can hold a cursor. */
  private static final String VALUE =
      "(Null|Boolean|Byte|Bytes|Short|Int|Long|Float|Double|BigDecimal|N?String|Date|Time|Timestamp"
          + "|URL|Ref|RowId|Blob|N?Clob|SQLXML|(Ascii|Unicode|Binary|N?Character)Stream)";

  /** What a method can do. Each kind lists patterns for {@code Interface.method} or the name. */
  enum Kind {
    WRITES("execute(Query|(Large)?Update|(Large)?Batch)? (insert|update|delete)Row"),

    /** JDBC lets the driver decide whether it commits at the last two. */
    COMMITS("commit setAutoCommit setTransactionIsolation Connection.close"),

    RETURNS_OBJECT(
        """
        unwrap createStatement prepareStatement prepareCall Connection.getMetaData getConnection
        getStatement getResultSet getGeneratedKeys getObject
        get(Attributes|BestRowIdentifier|Catalogs|ClientInfoProperties|Schemas|TableTypes|TypeInfo)
        get(Super)?Tables get(Function|Procedure)s get(Function|Procedure|Pseudo|Version)?Columns
        get(Column|Table)Privileges get(Exported|Imported|Primary)Keys getCrossReference
        getIndexInfo getSuperTypes getUDTs
        """),

    /** Of the arrays, only PostgreSQL's lead to a connection. Its own tests cover them. */
    HARMLESS(
        "(get|set|update)%s".formatted(VALUE)
            + """
             (get|set|update)Array (set|update)Object wasNull isWrapperFor
            create(ArrayOf|Blob|N?Clob|SQLXML|Struct) (Statement|ResultSet).close isClosed
            (get|clear)Warnings enquote(Identifier|Literal|NCharLiteral) isSimpleIdentifier

            abort rollback (set|release)Savepoint (begin|end)Request isValid nativeSQL
            getAutoCommit getTransactionIsolation (is|set)ReadOnly setShardingKey(IfValid)?
            (get|set)(Catalog|ClientInfo|Holdability|NetworkTimeout|Schema|TypeMap)

            (add|clear)Batch cancel (close|isClose)OnCompletion getMoreResults (is|set)Poolable
            get(Large)?UpdateCount getResultSet(Concurrency|Holdability|Type) setEscapeProcessing
            (get|set)(CursorName|FetchDirection|FetchSize|MaxFieldSize|(Large)?MaxRows|QueryTimeout)
            clearParameters registerOutParameter getParameterMetaData
            (PreparedStatement|ResultSet).getMetaData

            next previous first last absolute relative beforeFirst afterLast findColumn
            is(First|Last|BeforeFirst|AfterLast) get(Concurrency|Row|Type) refreshRow
            moveTo(Current|Insert)Row cancelRowUpdates row(Deleted|Inserted|Updated)

            DatabaseMetaData.(supports|stores|getMax|nullsAreSorted|usesLocal|dataDefinition)\\w+
            DatabaseMetaData.\\w+Are(Visible|Detected|Callable|Selectable)
            DatabaseMetaData.get\\w+(Version|Name|Term|Functions)
            autoCommitFailureClosesAllResultSets doesMaxRowSizeIncludeBlobs isCatalogAtStart
            generatedKeyAlwaysReturned locatorsUpdateCopy nullPlusNonNullIsNull getCatalogSeparator
            getDefaultTransactionIsolation getExtraNameCharacters getIdentifierQuoteString
            getRowIdLifetime getSQLKeywords getSQLStateType getSearchStringEscape
            """);

    private final Pattern names;

    Kind(String patterns) {
      names = Pattern.compile(String.join("|", patterns.strip().split("\\s+")));
    }
  }

  static Stream<JdbcMethod> all() {
    return TYPES.stream()
        .flatMap(type -> Stream.of(type.getMethods()).map(method -> new JdbcMethod(type, method)))
        .sorted(Comparator.comparing(JdbcMethod::toString));
  }

  String name() {
    return method.getName();
  }

  boolean is(Kind kind) {
    return kind.names.matcher(name()).matches()
        || kind.names.matcher(method.getDeclaringClass().getSimpleName() + "." + name()).matches();
  }

  /** Returns whether the result can be one of the {@link #TYPES}. */
  boolean returnsObject() {
    return TYPES.stream().anyMatch(method.getReturnType()::isAssignableFrom);
  }

  @Override
  public String toString() {
    return Arrays.stream(method.getParameterTypes())
        .map(Class::getSimpleName)
        .collect(Collectors.joining(", ", type.getSimpleName() + "." + name() + "(", ")"));
  }
}
