package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import java.lang.reflect.Method;
import java.util.Objects;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * The sessions of MyBatis that Spring has bound to this thread, which it does even without a
 * transaction, as with {@code SUPPORTS}. Each caches the results of its queries.
 */
public final class MyBatisSessions {

  private static final String HOLDER = "org.mybatis.spring.SqlSessionHolder";
  private static final boolean IS_PRESENT =
      OptionalClasses.isPresent(HOLDER)
          && OptionalClasses.isPresent("org.springframework.transaction.TransactionManager");

  private MyBatisSessions() {}

  /** Lets the holder of a lock read rows again that this thread has read before the lock. */
  public static void clearCaches() {
    if (IS_PRESENT) {
      Bound.clearCaches();
    }
  }

  /** Uses reflection, because the starter is not compiled against MyBatis. */
  private static final class Bound {
    private static final Method GET_SESSION = OptionalClasses.method(HOLDER, "getSqlSession");
    private static final Method CLEAR_CACHE =
        OptionalClasses.method("org.apache.ibatis.session.SqlSession", "clearCache");

    static void clearCaches() {
      for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
        if (GET_SESSION.getDeclaringClass().isInstance(resource)) {
          ReflectionUtils.invokeMethod(
              CLEAR_CACHE,
              Objects.requireNonNull(ReflectionUtils.invokeMethod(GET_SESSION, resource)));
        }
      }
    }
  }
}
