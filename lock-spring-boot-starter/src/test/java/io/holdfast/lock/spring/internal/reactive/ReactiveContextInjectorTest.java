package io.holdfast.lock.spring.internal.reactive;

import static org.assertj.core.api.Assertions.assertThat;

import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.reactive.ContextInjector;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import org.springframework.core.OverridingClassLoader;

/** kotlinx.coroutines loads the service in every application that awaits a publisher. */
class ReactiveContextInjectorTest {

  private static final class WithoutReactor extends OverridingClassLoader {

    WithoutReactor() {
      super(ReactiveContextInjectorTest.class.getClassLoader());
    }

    @Override
    protected boolean isEligibleForOverriding(String name) {
      return name.startsWith("io.holdfast.");
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith("reactor.") || name.startsWith("kotlinx.coroutines.reactor.")) {
        throw new ClassNotFoundException(name);
      }
      return super.loadClass(name, resolve);
    }
  }

  @Test
  void withoutReactor_returnsThePublisher() throws ReflectiveOperationException {
    ContextInjector injector =
        new WithoutReactor()
            .loadClass(ReactiveContextInjector.class.getName())
            .asSubclass(ContextInjector.class)
            .getConstructor()
            .newInstance();
    Publisher<String> publisher = subscriber -> {};

    assertThat(injector.injectCoroutineContext(publisher, EmptyCoroutineContext.INSTANCE))
        .isSameAs(publisher);
  }
}
