package io.holdfast.lock.spring.internal.advice;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.locks.LockFactory;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.target.EmptyTargetSource;

/** Finds Holdfast's client in a bean, which may wrap it, for example for tracing. */
public final class ClientBeans {

  private static final Logger LOG = LoggerFactory.getLogger(ClientBeans.class);

  private ClientBeans() {}

  /** Returns the client that an initialized bean is or wraps; empty for any other bean. */
  public static Optional<DefaultLockClient> unwrap(@Nullable Object bean) {
    if (bean instanceof DefaultLockClient own) {
      return Optional.of(own);
    }
    if (!(bean instanceof LockClient wrapper) || !mayBeWrapper(bean)) {
      return Optional.empty();
    }
    try {
      return LockFactory.ownerOf(wrapper).map(DefaultLockClient.class::cast);
    } catch (RuntimeException | Error e) {
      // Also errors, which the unfinished methods of a fake throw, as Kotlin's TODO() does.
      LOG.debug("admin() of a LockClient bean has failed", e);
      return Optional.empty();
    }
  }

  /** Returns false for a mock, which would record a call, and fail a test that expects none. */
  public static boolean mayBeWrapper(Object bean) {
    return bean instanceof LockClient && !isLazy(bean) && !LockVerification.isMock(bean);
  }

  /** A scoped or lazy proxy would create its target, which is usually a bean of its own. */
  private static boolean isLazy(Object bean) {
    return bean instanceof Advised proxy
        && AopProxyUtils.getSingletonTarget(bean) == null
        && !(proxy.getTargetSource() instanceof EmptyTargetSource);
  }
}
