package io.holdfast.lock.engine.locks;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.spi.ClientRuntime;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.testkit.ExpectedErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The threads of callbacks, if each reply is delivered before its request has returned. */
class EarlyGrantTest {

  private static final String CALLBACK = "callback";

  private final EngineFixture fixture = new EngineFixture();
  private final List<String> threads = new ArrayList<>();
  private final LockClient client =
      DefaultLockClient.create(fixture.backend, LockOptions.defaults(), new FastCallbacks());

  /** Runs each callback on a new thread, and waits for it. */
  private final class FastCallbacks implements ClientRuntime {

    @Override
    public Executor callbackExecutor() {
      return task ->
          CompletableFuture.runAsync(task, run -> new Thread(run, CALLBACK).start()).join();
    }

    @Override
    public TimeSource time() {
      return fixture.runtime;
    }

    @Override
    public RandomGenerator random() {
      return fixture.runtime.random();
    }

    @Override
    public void close() {}
  }

  private void recordThread() {
    threads.add(Thread.currentThread().getName());
  }

  @Test
  void elected_doesNotRunOnTheCallerOfCampaign() {
    client.election(NAME).campaign(term -> recordThread());

    assertThat(threads).containsExactly(CALLBACK);
  }

  @Test
  void elected_afterARetry_doesNotRunOnTheTimerThread() {
    try (ExpectedErrors errors = ExpectedErrors.with("Its term has ended")) {
      client
          .election(NAME)
          .campaign(term -> {
            recordThread();
            throw new IllegalStateException("thrown by the candidate");
          });

      fixture.runtime.advance(Duration.ofSeconds(1));

      assertThat(errors.messages()).hasSize(2);
    }
    assertThat(threads).containsExactly(CALLBACK, CALLBACK);
  }

  @Test
  void observer_doesNotRunOnTheCallerOfObserve() {
    client.election(NAME).observe(leader -> recordThread());

    assertThat(threads).containsExactly(CALLBACK);
  }

  @Test
  void withLeaseAsync_doesNotStartTheWorkOnItsCaller() {
    CompletionStage<String> thread =
        client
            .lock(NAME)
            .withLeaseAsync(
                lease -> CompletableFuture.completedStage(Thread.currentThread().getName()));

    assertThat(thread).isCompletedWithValue(CALLBACK);
  }

  /** That can be an I/O thread, on which a dependent stage must not block. */
  @Test
  void withLeaseAsync_doesNotCompleteOnTheThreadThatEndsTheWork() {
    CompletableFuture<String> work = new CompletableFuture<>();
    client.lock(NAME).withLeaseAsync(lease -> work).thenRun(this::recordThread);

    work.complete("done");

    assertThat(threads).containsExactly(CALLBACK);
  }
}
