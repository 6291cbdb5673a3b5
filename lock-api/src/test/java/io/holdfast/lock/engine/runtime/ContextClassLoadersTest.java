package io.holdfast.lock.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ContextClassLoadersTest {

  private final ClassLoader ofCode = getClass().getClassLoader();
  private final ClassLoader child = new ClassLoader(ofCode) {};

  private ClassLoader chosenOnThreadWith(ClassLoader context) {
    AtomicReference<ClassLoader> chosen = new AtomicReference<>();
    ContextClassLoaders.with(context, () -> chosen.set(ContextClassLoaders.forCode(getClass())))
        .run();
    return chosen.get();
  }

  @Test
  void forCode_onAThreadWithAChildLoader_isThatLoader() {
    assertThat(chosenOnThreadWith(child)).isSameAs(child);
  }

  @Test
  void forCode_onAThreadWithAParentLoader_isTheLoaderOfTheCode() {
    assertThat(chosenOnThreadWith(ofCode.getParent())).isSameAs(ofCode);
  }

  @Test
  void forCode_onAThreadWithoutALoader_isTheLoaderOfTheCode() {
    assertThat(chosenOnThreadWith(null)).isSameAs(ofCode);
  }

  @Test
  void with_taskThatThrows_restoresTheLoaderOfTheThread() {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Runnable failing =
        () -> {
          throw new IllegalStateException();
        };

    assertThatIllegalStateException().isThrownBy(ContextClassLoaders.with(child, failing)::run);

    assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(before);
  }
}
