package io.holdfast.lock.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.Context;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogbackTest {

  private static final int UNINITIALIZED = 0;
  private static final int INITIALIZING = 1;

  /** Uses a second copy of SLF4J, and acts as the thread that initializes it. */
  @Test
  void context_whileAnotherThreadInitializesSlf4j_waitsForLogback() throws Exception {
    URL[] jars =
        Stream.of(Logback.class, LoggerFactory.class, LoggerContext.class, Context.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    try (URLClassLoader fresh = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
      Class<?> slf4j = fresh.loadClass(LoggerFactory.class.getName());
      Field state = slf4j.getDeclaredField("INITIALIZATION_STATE");
      state.setAccessible(true);
      FutureTask<Object> context =
          new FutureTask<>(
              () -> fresh.loadClass(Logback.class.getName()).getMethod("context").invoke(null));
      Thread test = new Thread(context);

      synchronized (slf4j) {
        state.setInt(null, INITIALIZING);
        test.start();
        await().until(() -> context.isDone() || test.getState() == Thread.State.BLOCKED);
        state.setInt(null, UNINITIALIZED);
      }

      assertThat(context.get().getClass().getName()).isEqualTo(LoggerContext.class.getName());
    }
  }
}
