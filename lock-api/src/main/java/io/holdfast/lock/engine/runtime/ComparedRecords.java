package io.holdfast.lock.engine.runtime;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.runtime.ObjectMethods;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Java keeps the class of the last record that was compared in a static field, and so the class
 * loader of an application that has been stopped, for as long as there is enough memory. Source:
 * JDK-8078641, "MethodHandle.asTypeCache can retain classes from unloading".
 */
public final class ComparedRecords {

  private static final Logger LOG = LoggerFactory.getLogger(ComparedRecords.class);

  private ComparedRecords() {}

  /** Replaces the record in that field by a class of Java itself. */
  public static void forget() {
    MethodHandle component = MethodHandles.identity(String.class);
    for (String method : new String[] {"equals", "hashCode"}) {
      try {
        ObjectMethods.bootstrap(
            MethodHandles.lookup(), method, MethodHandle.class, String.class, "value", component);
      } catch (Throwable e) { // As declared. Another implementation of Java may not need this.
        LOG.debug("Java may keep the class loader of this application", e);
      }
    }
  }
}
