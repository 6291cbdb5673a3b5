package io.holdfast.lock.spring.internal.settings;

import org.springframework.beans.factory.BeanFactory;

/** The locks that a test has chosen. Only the test annotations add a bean of this type. */
public enum TestLocks {
  /** The application has no test annotation. */
  NONE,
  IN_MEMORY,
  NO_OP;

  public static TestLocks of(BeanFactory beans) {
    return beans.getBeanProvider(TestLocks.class).getIfAvailable(() -> NONE);
  }
}
