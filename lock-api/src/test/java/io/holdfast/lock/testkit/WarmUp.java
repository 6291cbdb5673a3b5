package io.holdfast.lock.testkit;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Prepares a JVM for tests on sockets. Its first client loads thousands of classes, which on a busy
 * machine takes longer than the timeouts that tests use. So a client with long timeouts goes first.
 */
public abstract class WarmUp implements BeforeAllCallback {

  /** For the timeouts of the first client. */
  protected static final Duration PATIENCE = Duration.ofMinutes(1);

  private static final Set<Class<?>> DONE = new HashSet<>();

  /** Connects a client, and uses it. Is called once in a JVM. */
  protected abstract void useAClient() throws Exception;

  @Override
  public final void beforeAll(ExtensionContext context) throws Exception {
    synchronized (DONE) {
      if (DONE.add(getClass())) {
        useAClient();
      }
    }
  }
}
