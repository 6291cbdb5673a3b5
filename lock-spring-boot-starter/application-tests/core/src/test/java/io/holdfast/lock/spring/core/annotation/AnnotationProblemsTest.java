package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.core.transaction.TransactionTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.Transactional;

/**
 * Known problems of other lock annotations, by their numbers in {@code known-problems.md}. The
 * names describe the problem; each test shows that it does not occur here.
 */
@Tag("slow")
class AnnotationProblemsTest extends LockFixture {

  @Configuration(proxyBeanMethods = false)
  @EnableAsync
  static class WithAsync {}

  /** A bean that would have all of these problems. */
  static class Service {

    @Transactional
    @DistributedLock("tx")
    public void transfer() {}

    @Async
    @DistributedLock("async")
    public CompletableFuture<String> async(Thread caller) {
      String where = Thread.currentThread() == caller ? "here" : "elsewhere";
      return CompletableFuture.completedFuture(where + (isFree("async") ? ", free" : ", locked"));
    }

    @DistributedLock(name = "order", key = "#{#ids[0]}")
    public boolean keyChanges(List<Long> ids) {
      boolean held = !isFree("order:7");
      ids.set(0, 8L);
      return held;
    }

    @DistributedLock(name = "order", key = "#{#id}")
    public void keyOf(Long id) {}
  }

  private static ApplicationContextRunner withService() {
    return application()
        .withUserConfiguration(TransactionTest.Managed.class, WithAsync.class)
        .withBean(Service.class);
  }

  @Test
  void problem18_lock_isReleasedBeforeTheCommit() {
    withService()
        .run(context -> {
          context.getBean(Service.class).transfer();
          assertThat(context.getBean(TransactionTest.Recording.class).events)
              .containsExactly("begin locked", "commit locked");
        });
  }

  @Test
  void problem19_lock_isHeldByTheCallerOfAnAsyncMethod() {
    withService()
        .run(context ->
            assertThat(context.getBean(Service.class).async(Thread.currentThread()).join())
                .isEqualTo("elsewhere, locked"));
  }

  @Test
  void problem20_key_isEvaluatedAgainForTheRelease() {
    withService()
        .run(context -> {
          assertThat(context.getBean(Service.class).keyChanges(new ArrayList<>(List.of(7L))))
              .isTrue();
          assertThat(isFree("order:7")).isTrue();
        });
  }

  @Test
  void problem20_nullKeys_shareOneLock() {
    withService()
        .run(context ->
            assertThat(catchThrowable(() -> context.getBean(Service.class).keyOf(null)))
                .isNotNull());
  }
}
