package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockFailureHandler;
import io.holdfast.lock.spring.LockedCall;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.testkit.Logback;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The result of calls that do not get their lock. */
@Tag("ci")
class FailurePolicyTest extends LockFixture {

  /** A method for each policy. */
  static class Jobs {

    @DistributedLock(name = "job", waitTime = "0s", onFailure = OnFailure.SKIP)
    public String skipped() {
      return "ran";
    }

    @DistributedLock(name = "job", waitTime = "0s", onFailure = OnFailure.SKIP)
    public Optional<String> skippedOptional() {
      return Optional.of("ran");
    }

    @DistributedLock(name = "job", waitTime = "0s", onFailure = OnFailure.SKIP)
    public OptionalInt skippedInt() {
      return OptionalInt.of(1);
    }

    @DistributedLock(name = "job", waitTime = "0s", onFailure = OnFailure.SKIP)
    public CompletableFuture<String> skippedStage() {
      return CompletableFuture.completedFuture("ran");
    }

    @DistributedLock(name = "job", waitTime = "0s", onFailure = OnFailure.SKIP)
    public Mono<String> skippedMono() {
      return Mono.just("ran");
    }

    @DistributedLock(name = "job", waitTime = "0s", onFailure = OnFailure.SKIP)
    public Flux<String> skippedFlux() {
      return Flux.just("ran");
    }

    @DistributedLock(name = "job", waitTime = "0s")
    public CompletableFuture<String> failedStage() {
      return CompletableFuture.completedFuture("ran");
    }

    @DistributedLock(name = "job", waitTime = "0s")
    public Mono<String> failedMono() {
      return Mono.just("ran");
    }

    @DistributedLock(
        name = "job",
        waitTime = "0s",
        onFailure = OnFailure.FALLBACK,
        fallback = "instead")
    public String withFallback(String argument) {
      return "ran";
    }

    @SuppressWarnings("UnusedMethod") // Called by the lock interceptor.
    private String instead(String argument, LockException failure) {
      return argument + " " + failure.getClass().getSimpleName();
    }

    @DistributedLock(
        name = "job",
        waitTime = "0s",
        onFailure = OnFailure.FALLBACK,
        fallback = "plainly")
    public Mono<String> monoWithFallback(String argument) {
      return Mono.just("ran");
    }

    @SuppressWarnings("UnusedMethod") // Called by the lock interceptor.
    private Mono<String> plainly(String argument) {
      return Mono.just("instead of " + argument);
    }

    @DistributedLock(
        name = "job",
        waitTime = "0s",
        onFailure = OnFailure.FALLBACK,
        handler = Handler.class)
    public String withHandler(String argument) {
      return "ran";
    }

    @DistributedLock(
        name = "job",
        waitTime = "0s",
        onFailure = OnFailure.SKIP,
        onUnavailable = OnFailure.FALLBACK,
        handler = Handler.class)
    public String withTwoPolicies(String argument) {
      return "ran";
    }
  }

  /** Returns a description of the call. */
  static class Handler implements LockFailureHandler {

    @Override
    public Object answer(LockedCall call, LockException failure) {
      return "%s(%s) %s"
          .formatted(
              call.method().getName(), call.arguments().get(0), failure.getClass().getSimpleName());
    }
  }

  private static void whileLocked(Consumer<Jobs> what) {
    application()
        .withBean(Jobs.class)
        .withBean(Handler.class)
        .run(context -> {
          try (Lease elsewhere = holdElsewhere("job")) {
            assertThat(elsewhere.isHeld()).isTrue();
            what.accept(context.getBean(Jobs.class));
          }
        });
  }

  @Test
  void skip_returnsNull() {
    whileLocked(jobs -> assertThat(jobs.skipped()).isNull());
  }

  @Test
  void skip_returnsEmptyOptional() {
    whileLocked(jobs -> assertThat(jobs.skippedOptional()).isEmpty());
  }

  @Test
  void skip_returnsEmptyOptionalInt() {
    whileLocked(jobs -> assertThat(jobs.skippedInt()).isEmpty());
  }

  @Test
  void skip_completesTheStageWithNull() {
    whileLocked(jobs -> assertThat(jobs.skippedStage()).isCompletedWithValue(null));
  }

  @Test
  void skip_completesTheMonoEmpty() {
    whileLocked(jobs -> assertThat(jobs.skippedMono().blockOptional()).isEmpty());
  }

  @Test
  void skip_completesTheFluxEmpty() {
    whileLocked(jobs -> assertThat(jobs.skippedFlux().collectList().block()).isEmpty());
  }

  @Test
  void throw_failsTheStage() {
    whileLocked(jobs ->
        assertThat(jobs.failedStage())
            .failsWithin(Duration.ofMinutes(1))
            .withThrowableThat()
            .withCauseInstanceOf(LockTimeoutException.class));
  }

  @Test
  void throw_failsTheMono() {
    whileLocked(jobs ->
        assertThat(catchThrowable(() -> jobs.failedMono().block()))
            .isInstanceOf(LockTimeoutException.class));
  }

  @Test
  void fallbackMethod_receivesTheFailure() {
    whileLocked(jobs -> assertThat(jobs.withFallback("7")).isEqualTo("7 LockTimeoutException"));
  }

  @Test
  void fallbackMethod_canReturnAMono() {
    whileLocked(jobs -> assertThat(jobs.monoWithFallback("7").block()).isEqualTo("instead of 7"));
  }

  @Test
  void handlerBean_suppliesTheResult() {
    whileLocked(
        jobs -> assertThat(jobs.withHandler("7")).isEqualTo("withHandler(7) LockTimeoutException"));
  }

  @Test
  void unavailable_hasItsOwnPolicy() {
    application()
        .withPropertyValues("holdfast.lock.redis.request-timeout=500ms")
        .withBean(Jobs.class)
        .withBean(Handler.class)
        .run(context -> {
          redis().stop();
          try {
            assertThat(context.getBean(Jobs.class).withTwoPolicies("7"))
                .isEqualTo("withTwoPolicies(7) LockUnavailableException");
          } finally {
            redis().resume();
          }
        });
  }

  @Test
  void unavailable_byDefault_throws() {
    application()
        .withPropertyValues("holdfast.lock.redis.request-timeout=500ms")
        .withBean(Jobs.class)
        .withBean(Handler.class)
        .run(context -> {
          redis().stop();
          try {
            assertThat(catchThrowable(() -> context.getBean(Jobs.class).skipped()))
                .isInstanceOf(LockUnavailableException.class);
          } finally {
            redis().resume();
          }
        });
  }

  @Test
  void skippedCall_isLoggedWithLockAndHolder() {
    Logger logger = Logback.logger("io.holdfast.lock.spring.internal.method");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.DEBUG);
    try (Lease elsewhere = holdElsewhere("job")) {
      application()
          .withBean(Jobs.class)
          .run(context -> {
            String holder =
                context.getBean(LockClient.class).admin().inspect(elsewhere.lockName()).owner();
            assertThat(context.getBean(Jobs.class).skipped()).isNull();
            assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement(as(STRING))
                .startsWith("Skipped " + Jobs.class.getName() + ".skipped: ")
                .contains("'job' is held by " + holder)
                .doesNotContain("\n");
          });
    } finally {
      logger.setLevel(null);
      logger.detachAppender(log);
    }
  }
}
