package io.holdfast.lock.spring.internal.fencing;

import java.io.Serial;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.ConnectionBuilder;
import java.sql.SQLException;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.sql.PooledConnection;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.AbstractAdvisingBeanPostProcessor;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;

/**
 * Gives each {@link DataSource} bean a proxy that returns {@linkplain FencedConnection fenced
 * connections}, if the application has fenced methods. The proxy has the class of the bean, unless
 * that is final.
 */
public final class FencedDataSourceProcessor extends AbstractAdvisingBeanPostProcessor {

  /** What {@code unwrap} returns for this type: the bean behind the proxy. */
  private record Target(DataSource bean) {}

  @Serial private static final long serialVersionUID = 1;

  private final transient Supplier<FencedMethods> methods;

  /**
   * Creates the processor of an application.
   *
   * @param methods supplies the fenced methods when the first data source has been created
   * @param claims claims and compares the tokens
   */
  public FencedDataSourceProcessor(Supplier<FencedMethods> methods, Claims claims) {
    this.methods = methods;
    this.advisor =
        new DefaultPointcutAdvisor(
            new ConnectionMethods(), (MethodInterceptor) call -> intercept(call, claims));
    setProxyTargetClass(true);
    // In a proxy that shows its target, a refresh of Spring Cloud replaces that by an empty object.
    setOpaque(true);
  }

  private static @Nullable Object intercept(MethodInvocation call, Claims claims) throws Throwable {
    DataSource bean =
        (DataSource)
            Objects.requireNonNullElse(call.getThis(), ((ProxyMethodInvocation) call).getProxy());
    @Nullable Object[] arguments = call.getArguments();
    if (call.getMethod().getName().equals("unwrap")) {
      return arguments[0] == Target.class ? new Target(bean) : call.proceed();
    }
    // A data source recognizes only its own connections, as in evictConnection or shouldClose.
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i] instanceof Connection connection) {
        arguments[i] = FencedConnection.withoutProxy(connection);
      }
    }
    Object result = call.proceed();
    Class<?> type = call.getMethod().getReturnType();
    if (result == null || !leadsToConnection(type)) {
      return result;
    }
    if (Connection.class.isAssignableFrom(type) && FencedConnection.canWrap(type)) {
      return FencedConnection.wrap((Connection) result, type, bean, claims);
    }
    Caller.current()
        .warn(
            "gets a %s from a data source. What it does with that is not protected: use"
                    .formatted(type.getSimpleName())
                + " DataSource.getConnection()");
    return result;
  }

  private static boolean leadsToConnection(Class<?> type) {
    return Stream.of(Connection.class, ConnectionBuilder.class, PooledConnection.class)
        .anyMatch(source -> source.isAssignableFrom(type));
  }

  /** The methods that return or receive connections. */
  private static final class ConnectionMethods extends StaticMethodMatcherPointcut {
    @Override
    public boolean matches(Method method, Class<?> type) {
      return method.getName().equals("unwrap")
          || leadsToConnection(method.getReturnType())
          || Stream.of(method.getParameterTypes()).anyMatch(Connection.class::isAssignableFrom);
    }
  }

  /** Returns the object behind all proxies of a data source. */
  @SuppressWarnings("ReferenceEquality") // A proxy without a target stands for itself.
  static DataSource withoutProxy(DataSource dataSource) {
    if (AopProxyUtils.getSingletonTarget(dataSource) instanceof DataSource target) {
      return withoutProxy(target);
    }
    try {
      Target target = AopUtils.isAopProxy(dataSource) ? dataSource.unwrap(Target.class) : null;
      return target == null || target.bean() == dataSource
          ? dataSource
          : withoutProxy(target.bean());
    } catch (SQLException | RuntimeException e) {
      return dataSource; // Another library's proxy.
    }
  }

  @Override
  protected boolean isEligible(Class<?> type) {
    return DataSource.class.isAssignableFrom(type) && methods.get().exist();
  }

  @Override
  protected ProxyFactory prepareProxyFactory(Object bean, String name) {
    ProxyFactory factory = super.prepareProxyFactory(bean, name);
    if (isFinal(bean.getClass())) {
      // Only the target has the bean's properties, and Spring Cloud does not replace a final class.
      factory.setProxyTargetClass(false);
      factory.setOpaque(false);
    }
    return factory;
  }

  /** Called while a native image is built. */
  @Override
  public Class<?> determineBeanType(Class<?> type, String name) {
    return isFinal(type) ? type : super.determineBeanType(type, name);
  }

  private static boolean isFinal(Class<?> type) {
    return Modifier.isFinal(type.getModifiers());
  }
}
