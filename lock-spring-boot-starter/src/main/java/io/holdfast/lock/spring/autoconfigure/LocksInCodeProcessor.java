package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.spring.internal.advice.ClientBeans;
import io.holdfast.lock.spring.internal.advice.LocksInCode;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import io.holdfast.lock.spring.internal.jpa.FreshEntities;
import io.holdfast.lock.spring.internal.method.DeclaredTransaction;
import io.holdfast.lock.spring.internal.transaction.GuardedManagers;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Applies the rules for transactions to the locks that the application acquires in code: from each
 * lock client, also from the application's own, and even if the annotations are switched off.
 */
final class LocksInCodeProcessor implements BeanPostProcessor {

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
    GuardedManagers.add(bean);
    FreshEntities.addUnit(bean);
    return bean;
  }

  /** The product of a {@code FactoryBean} gets only this call. */
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    ClientBeans.unwrap(bean).ifPresent(client -> client.locks().setCallerListener(listener));
    return postProcessBeforeInitialization(bean, name);
  }
}
