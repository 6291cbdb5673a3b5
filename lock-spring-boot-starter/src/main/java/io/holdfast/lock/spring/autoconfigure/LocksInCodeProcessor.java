package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.spring.internal.advice.ClientBeans;
import io.holdfast.lock.spring.internal.advice.LocksInCode;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import io.holdfast.lock.spring.internal.jpa.FreshEntities;
import io.holdfast.lock.spring.internal.method.DeclaredTransaction;
import io.holdfast.lock.spring.internal.transaction.GuardedManagers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Applies the rules for transactions to the locks that the application acquires in code: from each
 * lock client, also from the application's own, and even if the annotations are switched off.
 */
final class LocksInCodeProcessor implements BeanPostProcessor {

  private static final Logger LOG = LoggerFactory.getLogger(LocksInCodeProcessor.class);

  private final @Nullable LocksInCode listener;

  /** Reads the environment, because post-processors are created before the properties bean. */
  LocksInCodeProcessor(Mistakes mistakes, Environment environment) {
    boolean guardsCommits =
        Binder.get(environment)
            .bind("holdfast.lock.fail-on-loss", Boolean.class)
            .orElseGet(() -> true);
    this.listener =
        DeclaredTransaction.IS_SUPPORTED ? new LocksInCode(mistakes, guardsCommits) : null;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    // A wrapper may not be usable yet, and a later post-processor may hide this client.
    if (bean instanceof DefaultLockClient client) {
      client.locks().setCallerListener(listener);
    }
    GuardedManagers.add(bean);
    FreshEntities.addUnit(bean);
    return bean;
  }

  /** The product of a {@code FactoryBean} gets only this call. */
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    DefaultLockClient client = ClientBeans.unwrap(bean).orElse(null);
    if (client != null) {
      client.locks().setCallerListener(listener);
    } else if (ClientBeans.mayBeWrapper(bean)) {
      LOG.warn(
          "The LockClient bean '{}' does not return the admin() of a client of Holdfast, so the"
              + " rules for transactions, its default options and the limit on waiters do not apply"
              + " to it. If it wraps such a client, pass admin() on unchanged. If that client is a"
              + " bean too, it has the rules and the limit already",
          name);
    }
    GuardedManagers.add(bean);
    return bean;
  }
}
