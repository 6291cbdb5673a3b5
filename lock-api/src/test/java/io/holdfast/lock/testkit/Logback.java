package io.holdfast.lock.testkit;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import org.slf4j.LoggerFactory;

/**
 * Gives tests Logback's own types. A plain cast fails while another thread initializes SLF4J, which
 * returns substitutes in the meantime.
 */
public final class Logback {

  private Logback() {}

  /** Returns the context, after waiting for SLF4J, which initializes itself under this monitor. */
  @SuppressWarnings("LockOnNonEnclosingClassLiteral") // SLF4J offers no other way to wait.
  public static LoggerContext context() {
    synchronized (LoggerFactory.class) {
      return (LoggerContext) LoggerFactory.getILoggerFactory();
    }
  }

  public static Logger logger(String name) {
    return context().getLogger(name);
  }

  public static Logger logger(Class<?> type) {
    return context().getLogger(type);
  }
}
