package io.holdfast.lock.engine.runtime;

import org.jspecify.annotations.Nullable;

/** Chooses the context class loader for a thread that runs code of the application. */
public final class ContextClassLoaders {

  private ContextClassLoaders() {}

  /**
   * Returns the context class loader of the current thread, or the loader of the code if that is a
   * descendant and so sees more classes. A thread of the common pool, for example, has the system
   * class loader, which cannot see into Spring Boot's executable jar.
   */
  @SuppressWarnings("ReferenceEquality") // Class loaders have no other equality.
  public static @Nullable ClassLoader forCode(Class<?> code) {
    ClassLoader context = Thread.currentThread().getContextClassLoader();
    ClassLoader ancestor = code.getClassLoader();
    while (ancestor != null && ancestor != context) {
      ancestor = ancestor.getParent();
    }
    return ancestor == context ? code.getClassLoader() : context;
  }

  /** Returns a task that runs with the loader, and then restores the loader of its thread. */
  public static Runnable with(@Nullable ClassLoader loader, Runnable task) {
    return () -> {
      Thread thread = Thread.currentThread();
      ClassLoader previous = thread.getContextClassLoader();
      thread.setContextClassLoader(loader);
      try {
        task.run();
      } finally {
        thread.setContextClassLoader(previous);
      }
    };
  }
}
