package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import io.holdfast.lock.spring.internal.transaction.MyBatisSessions;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Handles what MyBatis reads without a statement. It uses reflection, because the starter is not
 * compiled against MyBatis.
 *
 * <p>Only used if the application has mybatis-spring. Thread-safe.
 */
final class MyBatisCaches implements Caches {

  private static final String FACTORY = "org.apache.ibatis.session.SqlSessionFactory";
  private static final String SESSION = "org.apache.ibatis.session.SqlSession";

  private static final String CONFIGURATION = "org.apache.ibatis.session.Configuration";
  private static final String ENVIRONMENT = "org.apache.ibatis.mapping.Environment";

  private final Method isCacheEnabled = OptionalClasses.method(CONFIGURATION, "isCacheEnabled");
  private final Method getCacheNames = OptionalClasses.method(CONFIGURATION, "getCacheNames");
  private final Method getEnvironment = OptionalClasses.method(CONFIGURATION, "getEnvironment");
  private final Method getDataSource = OptionalClasses.method(ENVIRONMENT, "getDataSource");

  private final List<Object> configurations;

  /**
   * Finds the configurations of the session factories and templates.
   *
   * @param isStarted false if only the beans that exist may be used
   */
  MyBatisCaches(ConfigurableListableBeanFactory beans, boolean isStarted) {
    this.configurations =
        Stream.of(FACTORY, SESSION)
            .flatMap(type -> configurationsOf(type, beans, isStarted))
            .distinct()
            .toList();
  }

  private static Stream<Object> configurationsOf(
      String type, ConfigurableListableBeanFactory beans, boolean isStarted) {
    Method getConfiguration = OptionalClasses.method(type, "getConfiguration");
    return Stream.of(
            beans.getBeanNamesForType(getConfiguration.getDeclaringClass(), false, isStarted))
        .filter(name -> isStarted || beans.containsSingleton(name))
        .map(name -> ReflectionUtils.invokeMethod(getConfiguration, beans.getBean(name)))
        .filter(Objects::nonNull);
  }

  @Override
  public void beforeCall(Caller caller, Supplier<MethodDatabase> own) {
    MyBatisSessions.clearCaches();
    for (Object configuration : configurations) {
      if (hasCache(configuration)) {
        // MyBatis empties the cache after a commit, so even a shared one can be outdated.
        caller.warn(
            "MyBatis has a second-level cache. The method can read outdated rows from it, above"
                + " all if each process has its own, and their updates are not protected: set"
                + " useCache=false for the queries of fenced methods");
        Object environment = ReflectionUtils.invokeMethod(getEnvironment, configuration);
        if (environment != null
            && ReflectionUtils.invokeMethod(getDataSource, environment)
                instanceof DataSource database) {
          own.get().claimAhead(database, caller, "MyBatis");
        }
      }
    }
  }

  /** Is asked for each call, because a lazy mapper adds its cache after the start. */
  private boolean hasCache(Object configuration) {
    return Boolean.TRUE.equals(ReflectionUtils.invokeMethod(isCacheEnabled, configuration))
        && ReflectionUtils.invokeMethod(getCacheNames, configuration) instanceof Collection<?> names
        && !names.isEmpty();
  }
}
