package io.holdfast.lock.spring.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.context.support.GenericApplicationContext;

class RestartableLockClientTest {

  /** With DevTools, for example, the context's loader is a child of the loader of Holdfast. */
  @Test
  void client_createdByAnyThread_connectsWithTheClassLoaderOfItsContext() {
    ClassLoader ofContext = new ClassLoader(getClass().getClassLoader()) {};
    GenericApplicationContext context = new GenericApplicationContext();
    context.getBeanFactory().setBeanClassLoader(ofContext);
    CompletableFuture<ClassLoader> ofConnect = new CompletableFuture<>();
    ClientSource<LockClient> source =
        ClientSource.of(
            () -> {
              ofConnect.complete(Thread.currentThread().getContextClassLoader());
              throw BackendException.permanentFailure("there is no Redis", null);
            });

    LockClient client =
        RestartableLockClient.createProxy(LockClient.class, source, Duration.ZERO, true, context);

    try (client) {
      assertThat(ofConnect).succeedsWithin(Duration.ofMinutes(1)).isSameAs(ofContext);
    }
  }
}
