package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.spring.internal.transaction.WrappedConnection;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.SpringProxy;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The proxies of a connection and of all JDBC objects that lead back to it. They pass each use to a
 * {@link FencedSession}, together with its {@link Caller}. Result sets get a proxy only for a
 * fenced caller, so that other queries pay nothing for their rows.
 */
public final class FencedConnection {

  /** Native images need to know the proxies at build time. */
  public static final class Hints implements RuntimeHintsRegistrar {
    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
      hints
          .proxies()
          .registerJdkProxy(Connection.class)
          .registerJdkProxy(Statement.class)
          .registerJdkProxy(PreparedStatement.class)
          .registerJdkProxy(CallableStatement.class)
          .registerJdkProxy(ResultSet.class)
          .registerJdkProxy(DatabaseMetaData.class);
    }
  }

  private final Connection target;
  private final FencedSession session;
  private final Object proxy;
  private @Nullable Boolean isFencedBelow;

  private FencedConnection(Connection target, Class<?> type, DataSource source, Claims claims) {
    this.target = target;
    this.session = new FencedSession(target, source, claims);
    Handler handler = new ConnectionHandler(target);
    this.proxy = type.isInterface() ? handler.proxy(type) : handler.subclass();
  }

  /** Returns whether a proxy can have this type. */
  static boolean canWrap(Class<?> type) {
    return type == Connection.class
        || (!Modifier.isFinal(type.getModifiers()) && !NativeDetector.inNativeImage());
  }

  /**
   * Returns the proxy of a connection.
   *
   * @param type what the data source declares: Connection, or a type of its own, as Druid does
   */
  static Object wrap(Connection target, Class<?> type, DataSource source, Claims claims) {
    return new FencedConnection(target, type, source, claims).proxy;
  }

  /**
   * A final method runs on the proxy itself, with a copy of the fields. That is enough only for the
   * driver's own getters. A finalizer would close the connection when the proxy is collected.
   */
  private static boolean canSubclass(Class<?> type, Class<?> jdbcType) {
    Method finalizer = ReflectionUtils.findMethod(type, "finalize");
    return canWrap(type)
        && (finalizer == null || finalizer.getDeclaringClass() == Object.class)
        && Arrays.stream(type.getMethods())
            .filter(method -> Modifier.isFinal(method.getModifiers()))
            .filter(method -> method.getDeclaringClass() != Object.class)
            .allMatch(method ->
                method.getName().startsWith("get") && !ClassUtils.hasMethod(jdbcType, method));
  }

  private static Object subclassProxy(Object target, MethodInterceptor advice) {
    ProxyFactory factory = new ProxyFactory(target);
    factory.setProxyTargetClass(true);
    factory.setOpaque(true);
    factory.addAdvice(advice);
    return factory.getProxy(target.getClass().getClassLoader());
  }

  /** Returns the session that fences a connection, also below other wrappers; null if none does. */
  static @Nullable FencedSession sessionOf(Connection connection) throws SQLException {
    return connection.isWrapperFor(FencedSession.class)
        ? connection.unwrap(FencedSession.class)
        : null;
  }

  /** Returns the connection behind a proxy of this class, and any other one unchanged. */
  static Connection withoutProxy(Connection connection) throws SQLException {
    if (Proxy.isProxyClass(connection.getClass())) {
      return Proxy.getInvocationHandler(connection) instanceof ConnectionHandler handler
          ? handler.connection().target
          : connection;
    }
    return connection instanceof SpringProxy && connection.isWrapperFor(FencedConnection.class)
        ? connection.unwrap(FencedConnection.class).target
        : connection;
  }

  /** Of two proxies around one connection, the lower one fences it. */
  private Caller caller() throws SQLException {
    Caller caller = Caller.current();
    return caller.isFenced() && isFencedBelow() ? Caller.UNFENCED : caller;
  }

  /** Does the same as {@link #caller} without opening a lazy connection that was never used. */
  private Caller knownCaller() {
    return Boolean.TRUE.equals(isFencedBelow) ? Caller.UNFENCED : Caller.current();
  }

  /** Is asked only for a fenced caller, because the question opens a lazy connection. */
  private boolean isFencedBelow() throws SQLException {
    if (isFencedBelow == null) {
      isFencedBelow = target.isWrapperFor(FencedSession.class);
    }
    return isFencedBelow;
  }

  /** A call of a method of a proxy. */
  @SuppressWarnings(
      "ArrayRecordComponent") // It is never compared, and a copy would cost each call.
  private record Invocation(Object proxy, Method method, @Nullable Object @Nullable [] arguments) {

    @Nullable Object first() {
      return arguments == null || arguments.length == 0 ? null : arguments[0];
    }

    @Nullable Object on(Object target) throws SQLException {
      try {
        return method.invoke(target, arguments);
      } catch (ReflectiveOperationException e) {
        if (e.getCause() instanceof SQLException failure) {
          throw failure;
        }
        ReflectionUtils.handleReflectionException(e);
        throw new IllegalStateException(e);
      }
    }
  }

  /** What all proxies have in common. */
  private abstract class Handler implements InvocationHandler {

    final Object delegate;
    final Class<?> jdbcType;
    // The last result of unwrap that has a proxy, and the object behind it.
    private @Nullable Object lastProxy;
    private @Nullable Object lastUnwrapped;

    Handler(Object delegate, Class<?> jdbcType) {
      this.delegate = delegate;
      this.jdbcType = jdbcType;
    }

    /** Returns the handler for the driver's own object behind this one. */
    abstract Handler of(Object unwrapped);

    abstract @Nullable Object handle(Invocation call) throws SQLException;

    final Object proxy(Class<?> type) {
      ClassLoader loader = type.getClassLoader();
      return Proxy.newProxyInstance(
          isJdbc(type) ? FencedConnection.class.getClassLoader() : loader,
          new Class<?>[] {type},
          this);
    }

    final Object subclass() {
      return subclassProxy(
          delegate,
          call -> {
            ReflectionUtils.makeAccessible(
                call.getMethod()); // A driver's class need not be public.
            return invoke(
                ((ProxyMethodInvocation) call).getProxy(), call.getMethod(), call.getArguments());
          });
    }

    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    @Override
    public final @Nullable Object invoke(
        Object self, Method method, @Nullable Object @Nullable [] arguments) throws SQLException {
      Invocation call = new Invocation(self, method, arguments);
      return switch (method.getName()) {
        case "equals" -> self == call.first();
        case "hashCode" -> System.identityHashCode(self);
        case "isWrapperFor" -> isOwn(call.first()) || Boolean.TRUE.equals(call.on(delegate));
        case "unwrap" -> unwrap(call, (Class<?>) Objects.requireNonNull(call.first()));
        default -> handle(call);
      };
    }

    /** Passes a call on. A method that JDBC does not have may write without a statement. */
    final @Nullable Object forward(Invocation call) throws SQLException {
      Method method = call.method();
      if (!isJdbc(method.getDeclaringClass())
          && !ClassUtils.hasMethod(jdbcType, method)
          && !ReflectionUtils.isObjectMethod(method)
          && !target.isClosed()) {
        session.beforeDriverAccess(caller());
      }
      return call.on(delegate);
    }

    @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
    private @Nullable Object unwrap(Invocation call, Class<?> type) throws SQLException {
      if (type == WrappedConnection.class) {
        return new WrappedConnection(target);
      }
      if (type == FencedSession.class) {
        return isFencedBelow() ? target.unwrap(type) : session;
      }
      if (type == FencedConnection.class) {
        return FencedConnection.this;
      }
      Caller caller = caller();
      if (isJdbc(type) && session.isFenced(caller)) {
        Object unwrapped = Objects.requireNonNull(call.on(delegate));
        // Some code unwraps until it gets the same object again.
        boolean isSame =
            unwrapped == delegate
                && (unwrapped.getClass().isInstance(call.proxy())
                    || Proxy.isProxyClass(unwrapped.getClass()));
        return isSame ? call.proxy() : proxyOf(unwrapped);
      }
      session.beforeDriverAccess(caller);
      if (Connection.class.isAssignableFrom(type) || Statement.class.isAssignableFrom(type)) {
        warnOfUnwrapped(caller, type);
      }
      return call.on(delegate);
    }

    @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
    private @Nullable Object proxyOf(Object unwrapped) throws SQLException {
      if (unwrapped != lastUnwrapped) {
        lastProxy = of(unwrapped).withDriverClass();
        lastUnwrapped = lastProxy == unwrapped ? null : unwrapped;
      }
      return lastProxy;
    }

    final Object withDriverInterfaces() {
      ClassLoader loader = delegate.getClass().getClassLoader();
      Class<?>[] interfaces =
          ClassUtils.getAllInterfacesForClassAsSet(delegate.getClass(), loader).stream()
              .filter(type -> Modifier.isPublic(type.getModifiers()) && !type.isSealed())
              .toArray(Class<?>[]::new);
      return Proxy.newProxyInstance(loader, interfaces, this);
    }

    /** Returns the result of a method, for which a driver may declare a class of its own. */
    final Object resultOf(Invocation call) throws SQLException {
      Class<?> type = call.method().getReturnType();
      return type.isInterface() ? proxy(type) : withDriverClass();
    }

    /** Returns the result of {@code getConnection()}. */
    final Object connectionFor(Invocation call) throws SQLException {
      return call.method().getReturnType().isInstance(proxy)
          ? proxy
          : new ConnectionHandler(Objects.requireNonNull(call.on(delegate))).resultOf(call);
    }

    /**
     * Returns an object that can be cast to the driver's class, which is why code unwraps. It is a
     * proxy if that class permits one, and otherwise the driver's object.
     */
    final Object withDriverClass() throws SQLException {
      Class<?> type = delegate.getClass();
      if (Proxy.isProxyClass(type)) {
        return withDriverInterfaces();
      }
      if (!canSubclass(type, jdbcType)) {
        return unprotected();
      }
      try {
        Object subclass = subclass();
        ReflectionUtils.doWithFields(
            type,
            field -> {
              ReflectionUtils.makeAccessible(field);
              field.set(subclass, field.get(delegate));
            },
            field -> !Modifier.isStatic(field.getModifiers()));
        return subclass;
      } catch (AopConfigException | InaccessibleObjectException e) {
        return unprotected(); // Its module is closed, or its constructors are private.
      }
    }

    private Object unprotected() throws SQLException {
      Caller caller = caller();
      session.beforeDriverAccess(caller);
      warnOfUnwrapped(caller, delegate.getClass());
      return delegate;
    }

    /**
     * Returns what a method has returned, with a proxy if it leads a fenced caller to the
     * connection.
     */
    final @Nullable Object fenced(@Nullable Object result, @Nullable Object statement)
        throws SQLException {
      if (result instanceof Array
          && hasStatement(result.getClass())
          && session.isFenced(caller())) {
        // It keeps its class, because the driver and applications cast it.
        return subclassProxy(result, call -> fenced(call.proceed(), null));
      }
      return result instanceof ResultSet && session.isFenced(caller())
          ? new ResultHandler(result, ResultSet.class, statement).proxy(ResultSet.class)
          : result;
    }
  }

  /**
   * Returns whether the result set of such an array has a statement, and the array can have a
   * proxy. Other drivers may read the fields of an array that is passed back to them.
   */
  private static boolean hasStatement(Class<?> array) {
    return array.getName().equals("org.postgresql.jdbc.PgArray") && canWrap(array);
  }

  private static void warnOfUnwrapped(Caller caller, Class<?> type) {
    caller.warn(
        "unwraps a %s. A commit through that object is not protected: leave it to the"
                .formatted(type.getName())
            + " transaction manager, or commit on the connection of the DataSource");
  }

  private static boolean isJdbc(Class<?> type) {
    return type.getPackageName().equals("java.sql");
  }

  private static boolean isOwn(@Nullable Object type) {
    return type == FencedSession.class
        || type == FencedConnection.class
        || type == WrappedConnection.class;
  }

  private final class ConnectionHandler extends Handler {

    ConnectionHandler(Object connection) {
      super(connection, Connection.class);
    }

    FencedConnection connection() {
      return FencedConnection.this;
    }

    @Override
    Handler of(Object unwrapped) {
      return new ConnectionHandler(unwrapped);
    }

    @Override
    @Nullable Object handle(Invocation call) throws SQLException {
      switch (call.method().getName()) {
        case "createStatement", "prepareStatement", "prepareCall" -> {
          return statement(call);
        }
        case "getMetaData" -> {
          Object metaData = Objects.requireNonNull(call.on(delegate));
          return new ResultHandler(metaData, DatabaseMetaData.class, null).resultOf(call);
        }
        case "commit" -> session.commit(knownCaller());
        case "setAutoCommit" ->
            session.setAutoCommit(knownCaller(), Boolean.TRUE.equals(call.first()));
        case "close" -> session.close(knownCaller());
        case "rollback" -> {
          if (call.first() == null) {
            session.rollback(knownCaller());
          } else if (!session.hasDiscardedSavepoints()) {
            call.on(delegate);
            session.afterPartialRollback(knownCaller());
          }
        }
        case "releaseSavepoint" -> {
          if (!session.hasDiscardedSavepoints()) {
            call.on(delegate);
          }
        }
        case "setSavepoint" -> {
          session.beforeSavepoint(caller());
          return call.on(delegate);
        }
        case "setSchema", "setCatalog" -> {
          session.beforeSwitch(knownCaller());
          return call.on(delegate);
        }
        case "setTransactionIsolation" -> {
          session.beforeIsolationChange();
          return call.on(delegate);
        }
        default -> {
          return fenced(forward(call), null);
        }
      }
      return null;
    }

    @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
    private Object statement(Invocation create) throws SQLException {
      @Nullable Object[] arguments = create.arguments();
      boolean isUpdatable =
          arguments != null
              && arguments.length > 1
              && Arrays.asList(arguments).contains(ResultSet.CONCUR_UPDATABLE);
      Object statement = Objects.requireNonNull(create.on(delegate));
      String text = create.first() instanceof String prepared ? prepared : "";
      Handler handler = new StatementHandler(statement, text, isUpdatable);
      // Code unwraps a connection in order to cast its statements, too.
      return create.proxy() != proxy
              && create.method().getReturnType().isInterface()
              && !NativeDetector.inNativeImage()
          ? handler.withDriverInterfaces()
          : handler.resultOf(create);
    }
  }

  private final class StatementHandler extends Handler {

    // Empty unless it is prepared.
    private final String text;
    private final boolean isUpdatable;
    private final List<String> batch = new ArrayList<>(0);
    private @Nullable Sql prepared;
    private @Nullable SQLWarning warnings;

    StatementHandler(Object statement, String text, boolean isUpdatable) {
      super(statement, CallableStatement.class);
      this.text = text;
      this.isUpdatable = isUpdatable;
    }

    @Override
    Handler of(Object unwrapped) {
      return new StatementHandler(unwrapped, text, isUpdatable);
    }

    @Override
    @Nullable Object handle(Invocation call) throws SQLException {
      String name = call.method().getName();
      if (name.startsWith("execute")) {
        return fenced(execute(call), call.proxy());
      }
      switch (name) {
        case "getConnection" -> {
          return connectionFor(call);
        }
        case "getWarnings" -> {
          return warnings == null ? call.on(delegate) : warnings;
        }
        case "addBatch" -> {
          Caller.current().onStatement(); // It may be executed after the call has returned.
          if (call.first() instanceof String added) {
            batch.add(added);
          }
        }
        case "clearBatch" -> batch.clear();
        case "clearWarnings" -> warnings = null;
        default -> {}
      }
      return fenced(forward(call), call.proxy());
    }

    private @Nullable Object execute(Invocation call) throws SQLException {
      Caller caller = caller();
      if (isUpdatable) {
        session.beforeDriverAccess(caller);
      }
      warnings = null;
      Execution execution = new Execution(call);
      try {
        return session.execute(caller, execution);
      } finally {
        if (!execution.isRepeatable()) {
          batch.clear();
        }
      }
    }

    private final class Execution implements FencedSession.Execution {

      private final Invocation call;

      Execution(Invocation call) {
        this.call = call;
      }

      @Override
      public Statement statement() {
        return (Statement) delegate;
      }

      @Override
      public Sql sql(SqlSyntax syntax) {
        if (call.first() instanceof String given) {
          return Sql.of(given, syntax);
        }
        if (!isRepeatable() && !batch.isEmpty()) {
          return Sql.of(String.join("\n;", batch), syntax);
        }
        if (prepared == null) {
          // A statement that the driver has created, or an empty batch, has no known text.
          prepared = text.isEmpty() ? new Sql("", "", SqlKind.WRITE) : Sql.of(text, syntax);
        }
        return prepared;
      }

      @Override
      public boolean isRepeatable() {
        return !call.method().getName().endsWith("Batch");
      }

      @Override
      public @Nullable Object run() throws SQLException {
        return call.on(delegate);
      }

      @Override
      public void keepWarnings() throws SQLException {
        warnings = statement().getWarnings();
      }
    }
  }

  /** A result set or the metadata, from which the connection can be reached. */
  private final class ResultHandler extends Handler {

    // The proxy of the statement that has produced it, if the caller has created that.
    private final @Nullable Object statement;

    ResultHandler(Object result, Class<?> type, @Nullable Object statement) {
      super(result, type);
      this.statement = statement;
    }

    @Override
    Handler of(Object unwrapped) {
      return new ResultHandler(unwrapped, jdbcType, statement);
    }

    @Override
    @Nullable Object handle(Invocation call) throws SQLException {
      return switch (call.method().getName()) {
        case "getConnection" -> connectionOfMetadata(call);
        case "getStatement" -> statementProxy(call.on(delegate));
        default -> fenced(forward(call), null);
      };
    }

    /** Code uses the metadata to get below a wrapper that unwraps to itself, such as a lazy one. */
    @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
    private Object connectionOfMetadata(Invocation call) throws SQLException {
      Object found = Objects.requireNonNull(call.on(delegate));
      return found == target ? connectionFor(call) : new ConnectionHandler(found).resultOf(call);
    }

    private @Nullable Object statementProxy(@Nullable Object found) {
      return found == null || statement != null
          ? statement
          : new StatementHandler(found, "", false).proxy(Statement.class);
    }
  }
}
