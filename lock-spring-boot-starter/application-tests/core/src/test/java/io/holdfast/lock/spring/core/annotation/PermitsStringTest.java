package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockDeclarationException;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The size of a semaphore from a property. */
@Tag("ci")
class PermitsStringTest extends LockFixture {

  static class Geocoder {
    @DistributedLock(
        name = "geocoder",
        kind = LockKind.PERMIT,
        permitsString = "${geocoder.limit}",
        waitTime = "0s")
    public CompletableFuture<String> locate(CompletableFuture<String> until) {
      return until;
    }
  }

  record Quota(int calls) {}

  static class Both {
    @DistributedLock(name = "a", kind = LockKind.PERMIT, permits = 2, permitsString = "2")
    public void run() {}
  }

  static class Mutex {
    @DistributedLock(name = "a", permitsString = "1")
    public void run() {}
  }

  private static void assertInvalid(Class<?> bean, String problem, String... properties) {
    application()
        .withBean(bean)
        .withPropertyValues(properties)
        .run(context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOf(LockDeclarationException.class)
                .hasMessageContaining(problem));
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "3, 3", "'#{1 + 1}', 2", "'#{@quota.calls()}', 4"})
  void property_limitsTheConcurrentCalls(String text, int limit) {
    application()
        .withBean(Geocoder.class)
        .withBean("quota", Quota.class, () -> new Quota(4))
        .withPropertyValues("geocoder.limit=" + text)
        .run(context -> {
          CompletableFuture<String> until = new CompletableFuture<>();
          List<CompletableFuture<String>> calls =
              Stream.generate(() -> context.getBean(Geocoder.class).locate(until))
                  .limit(5)
                  .toList();
          until.complete("found");

          assertThat(calls.stream().map(call -> call.exceptionally(busy -> "busy").join()))
              .filteredOn("found"::equals)
              .hasSize(limit);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "many, not an int",
    "'#{#argument}', has no value",
    "'#{@missing}', cannot be evaluated",
    "2.5, not an int",
    "'', not an int",
    "3000000000, not an int",
    "0, less than 1",
    "-1, less than 1"
  })
  void invalidValue_failsTheStart(String value, String problem) {
    assertInvalid(Geocoder.class, problem, "geocoder.limit=" + value);
  }

  @Test
  void missingProperty_failsTheStart() {
    assertInvalid(Geocoder.class, "geocoder.limit");
  }

  @Test
  void bothAttributes_failTheStart() {
    assertInvalid(Both.class, "both permits and permitsString");
  }

  @Test
  void mutex_failsTheStart() {
    assertInvalid(Mutex.class, "is not PERMIT");
  }
}
