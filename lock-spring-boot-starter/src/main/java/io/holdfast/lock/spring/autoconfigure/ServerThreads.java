package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.spring.internal.transaction.Getters;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/**
 * How many requests a servlet container handles at a time. Calls the public getters of Tomcat and
 * Jetty by name, because the starter depends on neither.
 *
 * @param max the number of threads
 * @param includesVirtual whether that number also limits virtual threads
 */
record ServerThreads(int max, boolean includesVirtual) {

  /** The default of Tomcat and Jetty. */
  private static final int USUAL_THREADS = 200;

  /**
   * Asks the server. If the server does not tell, uses its properties, and then its default.
   *
   * @param server Spring Boot's {@code WebServer}; null before it is created
   */
  static ServerThreads of(@Nullable Object server, Environment environment) {
    Object jetty = Getters.get(server, "getServer", "getThreadPool");
    if (Getters.get(jetty, "getMaxThreads") instanceof Integer threads) {
      boolean isVirtual = jetty != null && hasName(jetty, "VirtualThreadPool");
      return new ServerThreads(threads > 0 ? threads : Integer.MAX_VALUE, isVirtual);
    }
    Object told =
        Getters.get(server, "getTomcat", "getService", "findConnectors") instanceof Object[] all
                && all.length > 0
            ? sizeOf(Getters.get(all[0], "getProtocolHandler", "getExecutor"))
            : null;
    int max = told instanceof Integer threads ? threads : configured(environment);
    return new ServerThreads(max, /* includesVirtual= */ false);
  }

  /** Returns whether a request on that thread keeps another request waiting. */
  boolean limits(Thread thread) {
    return includesVirtual || !thread.isVirtual();
  }

  private static @Nullable Object sizeOf(@Nullable Object executor) {
    if (executor instanceof ThreadPoolTaskExecutor spring) {
      return sizeOf(spring.getThreadPoolExecutor());
    }
    if (executor instanceof ThreadPoolExecutor pool) {
      // The pool of the JDK grows beyond its core size only if its queue is full.
      return isUnbounded(pool.getQueue()) ? pool.getCorePoolSize() : pool.getMaximumPoolSize();
    }
    Object ofTomcat = Getters.get(executor, "getMaximumPoolSize");
    return ofTomcat != null ? ofTomcat : Getters.get(executor, "getMaxThreads");
  }

  private static boolean isUnbounded(BlockingQueue<Runnable> queue) {
    return queue.remainingCapacity() > Integer.MAX_VALUE / 2;
  }

  private static int configured(Environment environment) {
    int threads =
        Binder.get(environment).bind("server.tomcat.threads.max", Integer.class).orElseGet(() -> 0);
    return threads > 0 ? threads : USUAL_THREADS;
  }

  /** Returns whether the object's class or a superclass has that simple name. */
  static boolean hasName(Object object, String simpleName) {
    return Stream.<Class<?>>iterate(object.getClass(), type -> type != null, Class::getSuperclass)
        .anyMatch(type -> type.getSimpleName().equals(simpleName));
  }
}
