package io.holdfast.lock.spring.autoconfigure;

import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Makes the start of the application wait for the starter's client, which has been connecting while
 * the other beans were created. Creates no client in a lazy application.
 */
final class ConnectionWait implements SmartLifecycle {

  private final ConfigurableListableBeanFactory beans;

  /** A restart must not fail because the first attempt of a lazy client has failed long before. */
  private final AtomicBoolean hasStarted = new AtomicBoolean();

  ConnectionWait(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public void start() {
    if (!hasStarted.getAndSet(true)
        && beans.getSingleton(LockClientFactory.BEAN_NAME) instanceof LockClientFactory clients) {
      clients.awaitConnection();
    }
  }

  @Override
  public void stop() {}

  /** Returns false, because there is nothing to stop. */
  @Override
  public boolean isRunning() {
    return false;
  }

  /** Returns the first phase, because any other bean may use locks when it starts. */
  @Override
  public int getPhase() {
    return Integer.MIN_VALUE;
  }
}
