package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.coroutines.FallbackCalls;
import io.holdfast.lock.spring.coroutines.FallbackWithoutSuspend;
import io.holdfast.lock.spring.coroutines.Fallbacks;
import io.holdfast.lock.spring.coroutines.LockedQuotes;
import io.holdfast.lock.spring.coroutines.OverloadedFallbacks;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fallbacks whose names or parameters the Kotlin compiler changes. Their lock is always busy. */
@Tag("ci")
class KotlinFallbackTest extends LockFixture {

  private static Lease busy;

  @BeforeAll
  static void holdLock() {
    busy = holdElsewhere("busy");
  }

  @AfterAll
  static void releaseLock() {
    busy.close();
  }

  private static void run(Class<?> bean, Consumer<FallbackCalls> test, String... properties) {
    application()
        .withPropertyValues("holdfast.lock.wait-time=0s")
        .withPropertyValues(properties)
        .withBean(bean)
        .run(context -> test.accept(new FallbackCalls(context)));
  }

  @ParameterizedTest
  @CsvSource({
    "open, open 7",
    "private, private 7",
    "internal, internal 7",
    "static, static 7",
    "default, id null",
    "cause, LockTimeoutException 7",
    "value, AccountId(value=7)",
    "blocking, AccountId(value=-7)",
    "result, Success(fallback)",
    "context, caller"
  })
  void fallback_returnsItsResult(String shape, String result) {
    run(Fallbacks.class, calls -> assertThat(calls.call(shape).join()).isEqualTo(result));
  }

  @ParameterizedTest
  @ValueSource(strings = {"failing", "nothing"})
  void fallback_thatThrows_failsTheCall(String shape) {
    run(
        Fallbacks.class,
        calls ->
            assertThat(catchThrowable(calls.call(shape)::join))
                .hasCauseInstanceOf(IOException.class));
  }

  @Test
  void fallback_ofACancelledCall_isCancelled() {
    List<String> events = new CopyOnWriteArrayList<>();
    run(
        Fallbacks.class,
        calls -> {
          CompletableFuture<?> call = calls.endless(events);
          Awaitility.await().until(() -> events.contains("started"));

          assertThat(call.cancel(true)).isTrue();

          Awaitility.await().until(() -> events.contains("cancelled"));
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void fallback_ofALockedClass_isNotLockedItself(boolean hasSubclassProxy) {
    run(
        LockedQuotes.class,
        calls -> assertThat(calls.quote().join()).isEqualTo("cached"),
        "spring.aop.proxy-target-class=" + hasSubclassProxy);
  }

  @Test
  void fallback_withoutSuspend_isRejected() {
    application()
        .withBean(FallbackWithoutSuspend.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("Add it as a suspend function"));
  }

  @Test
  void fallbacks_thatDifferOnlyInValueClasses_areRejected() {
    application()
        .withBean(OverloadedFallbacks.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("several functions named otherwise"));
  }
}
