package io.holdfast.lock.spring.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.util.ClassUtils;

/** Keys that refer to a class of the application. */
@Tag("ci")
class TypeInKeyTest extends LockFixture {

  interface Region {}

  public static class Stock {
    @DistributedLock(
        name = "stock",
        key = "#{T(io.holdfast.lock.spring.core.key.TypeInKeyTest$Region).simpleName}")
    public boolean isLocked() {
      return !isFree("stock:Region");
    }
  }

  /** In an executable jar, the threads of the common pool have such a class loader. */
  @Test
  void type_thatTheThreadsClassLoaderLacks_isFound() {
    application()
        .withBean(Stock.class)
        .run(context ->
            assertLocks(context.getBean(Stock.class), ClassLoader.getPlatformClassLoader()));
  }

  @Test
  void type_thatOnlyTheThreadsClassLoaderHas_isFound() {
    application()
        .withClassLoader(new FilteredClassLoader(Region.class))
        .withBean(Stock.class)
        .run(context -> assertLocks(context.getBean(Stock.class), Region.class.getClassLoader()));
  }

  @Test
  void type_thatOneThreadHasFound_isFoundOnAllThreads() {
    application()
        .withClassLoader(new FilteredClassLoader(Region.class))
        .withBean(Stock.class)
        .run(context -> {
          assertLocks(context.getBean(Stock.class), Region.class.getClassLoader());
          assertLocks(context.getBean(Stock.class), ClassLoader.getPlatformClassLoader());
        });
  }

  private static void assertLocks(Stock stock, ClassLoader ofThread) {
    ClassLoader before = ClassUtils.overrideThreadContextClassLoader(ofThread);
    try {
      assertThat(stock.isLocked()).isTrue();
    } finally {
      ClassUtils.overrideThreadContextClassLoader(before);
    }
  }
}
