package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.spring.internal.advice.ClientBeans;
import io.holdfast.lock.spring.internal.transaction.CurrentRequest;
import io.holdfast.lock.spring.internal.transaction.Getters;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.Lifecycle;

/**
 * Limits how many threads of a servlet container wait for locks. Applies to each lock client that
 * has no limit of its own, also to the application's beans.
 */
final class DefaultWaitLimitProcessor implements BeanPostProcessor {

  private final ApplicationContext context;
  private volatile @Nullable ServerThreads ofRunningServer;

  DefaultWaitLimitProcessor(ApplicationContext context) {
    this.context = context;
  }

  /** The product of a {@code FactoryBean} gets only this call. */
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    ClientBeans.unwrap(bean).ifPresent(client -> postProcessBeforeInitialization(client, name));
    return bean;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof DefaultLockClient client && hasServletContainer()) {
      client.locks().waitLimit().setDefault(this::places, this::currentRequest);
    }
    return bean;
  }

  /**
   * Returns false for the mock environment of a test. Compares names, because Spring Boot's module
   * for web servers is optional.
   */
  private boolean hasServletContainer() {
    return ServerThreads.hasName(context, "ServletWebServerApplicationContext");
  }

  private int places() {
    return (int) Math.max(1, serverThreads().max() * 3L / 4);
  }

  /** Returns null on a thread that no other request needs. */
  private @Nullable Object currentRequest() {
    Object request = CurrentRequest.get();
    return request != null && serverThreads().limits(Thread.currentThread()) ? request : null;
  }

  /** The server starts after the client has been created, and has no threads until then. */
  private ServerThreads serverThreads() {
    ServerThreads threads = ofRunningServer;
    if (threads == null) {
      boolean isRunning = context instanceof Lifecycle lifecycle && lifecycle.isRunning();
      threads = ServerThreads.of(Getters.get(context, "getWebServer"), context.getEnvironment());
      if (isRunning) {
        ofRunningServer = threads;
      }
    }
    return threads;
  }
}
