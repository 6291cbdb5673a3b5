package io.holdfast.server.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Two test classes that run at the same time and inherit one static field. */
@Tag("ci")
class ParallelClassesIT {

  private static final CountDownLatch FIRST_RUNS = new CountDownLatch(1);
  private static final CountDownLatch SECOND_RUNS = new CountDownLatch(1);

  private static void await(CountDownLatch latch) throws InterruptedException {
    assertThat(latch.await(1, TimeUnit.MINUTES)).isTrue();
  }

  abstract static class Base {

    @Redis static InMemoryRedis redis;
  }

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  class First extends Base {

    @Test
    void inheritedStaticField_whenAnotherClassStarts_keepsItsServer() throws Exception {
      InMemoryRedis server = redis;
      FIRST_RUNS.countDown();
      await(SECOND_RUNS);

      assertThat(redis).isSameAs(server);
    }
  }

  @Nested
  @Execution(ExecutionMode.CONCURRENT)
  @ExtendWith(AfterFirst.class)
  class Second extends Base {

    @Test
    void inheritedStaticField_ofRunningClass_isUsable() {
      SECOND_RUNS.countDown();

      assertThat(redis.isRunning()).isTrue();
    }
  }

  /** Delays a class until the test of the first one runs. */
  static final class AfterFirst implements BeforeAllCallback {

    @Override
    public void beforeAll(ExtensionContext context) throws InterruptedException {
      await(FIRST_RUNS);
    }
  }
}
