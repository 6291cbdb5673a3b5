package io.holdfast.lock.spring.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.FencingToken;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.LockKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which locks a blocking call acquires, and which it shares with the calls around it. */
class CallLockerTest extends CallFixture {

  static class Methods {
    @DistributedLock(name = "lock", key = "#{#keys}", allowInTransaction = true)
    public void mutex(List<String> keys, Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock", key = "#{#keys}", kind = LockKind.READ)
    public void read(List<String> keys, Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock", key = "#{#keys}", kind = LockKind.WRITE)
    public void write(List<String> keys, Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock", key = "#{#keys}", kind = LockKind.PERMIT, permits = 2)
    public void permit(List<String> keys, Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock:a", client = "other")
    public void ofOtherClient(Runnable body) {
      body.run();
    }
  }

  private final Methods methods = proxy(new Methods());

  private Runnable mutex(String keys, Runnable... steps) {
    return call(LockKind.MUTEX, keys, all(steps));
  }

  private Runnable call(LockKind kind, String keys, Runnable body) {
    return switch (kind) {
      case MUTEX -> () -> methods.mutex(keys(keys), body);
      case READ -> () -> methods.read(keys(keys), body);
      case WRITE -> () -> methods.write(keys(keys), body);
      case PERMIT -> () -> methods.permit(keys(keys), body);
    };
  }

  @Test
  void call_holdsAllItsLocks_untilItReturns() {
    mutex("ab", holds("ab")).run();

    assertAllReleased();
    assertThatThrownBy(LockAssert::assertHeld).isInstanceOf(IllegalStateException.class);
  }

  @ParameterizedTest
  @CsvSource({"WRITE, WRITE", "WRITE, READ", "READ, WRITE"})
  void writer_excludesOtherThreads(LockKind first, LockKind second) {
    assertThatThrownBy(call(first, "a", elsewhere(call(second, "a", NOTHING)))::run)
        .hasCauseInstanceOf(LockTimeoutException.class);
  }

  @Test
  void permits_areLimitedToTheDeclaredNumber() {
    Runnable third = elsewhere(call(LockKind.PERMIT, "a", NOTHING));
    Runnable refused =
        () -> assertThatThrownBy(third::run).hasCauseInstanceOf(LockTimeoutException.class);

    call(LockKind.PERMIT, "a", elsewhere(call(LockKind.PERMIT, "a", refused))).run();
  }

  @ParameterizedTest
  @EnumSource(names = "MUTEX", mode = EnumSource.Mode.EXCLUDE)
  void severalKeys_ofAnotherKindThanMutex_areRejected(LockKind kind) {
    assertThatThrownBy(call(kind, "ab", NOTHING)::run).hasMessageContaining("several keys");
    assertAllReleased();
  }

  @ParameterizedTest
  @CsvSource({
    "MUTEX, MUTEX, 1", "READ, READ, 1", "WRITE, WRITE, 1", "PERMIT, PERMIT, 1", "WRITE, READ, 1",
    "WRITE, MUTEX, 2", "WRITE, PERMIT, 2", "READ, MUTEX, 2", "PERMIT, MUTEX, 2", "MUTEX, READ, 2",
    "MUTEX, WRITE, 2", "PERMIT, READ, 2"
  })
  void nestedCall_sharesOnlyALockThatCoversItsKind(LockKind outer, LockKind inner, int leases) {
    call(outer, "a", call(inner, "a", () -> assertThat(calls.count()).isEqualTo(leases))).run();

    assertAllReleased();
  }

  @Test
  void nestedCall_forTheWriteLockOfAReader_isRejected() {
    assertThatThrownBy(call(LockKind.READ, "a", call(LockKind.WRITE, "a", NOTHING))::run)
        .hasMessageContaining("would deadlock");
  }

  @Test
  void nestedCall_withAnotherClient_sharesNothing() {
    Runnable isHeldThere =
        () ->
            assertThat(
                    otherClient
                        .lock("lock:a")
                        .tryAcquireAsync(Duration.ZERO)
                        .toCompletableFuture()
                        .join())
                .isEmpty();

    mutex("a", () -> methods.ofOtherClient(isHeldThere)).run();
  }

  @Test
  void nestedCall_sharesTheLockOfEachEnclosingCall_andLeavesItHeld() {
    mutex("a", mutex("b", mutex("ab", holds("ab")), holds("ab")), holds("a")).run();

    assertAllReleased();
  }

  @Test
  void nestedCall_acquiresAndReleasesTheMissingLocks() {
    mutex("a", mutex("abc", holds("abc")), holds("a"), LockAssert::assertHeld).run();

    assertAllReleased();
  }

  @Test
  void nestedCall_thatIsRefused_doesNotKeepTheSharedLock() {
    store.takeOver("lock:b");

    assertThatThrownBy(mutex("a", mutex("ab"))::run).isInstanceOf(LockTimeoutException.class);

    assertThat(held()).isEqualTo("b");
    assertThat(calls.count()).isZero();
  }

  @Test
  void nestedCall_thatIsInterrupted_doesNotKeepTheSharedLock() {
    assertThatThrownBy(mutex("a", Thread.currentThread()::interrupt, mutex("ab"))::run)
        .hasCauseInstanceOf(InterruptedException.class);

    assertThat(Thread.interrupted()).isTrue();
    assertAllReleased();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void nestedCall_afterTheLossOfALockThatItShares_doesNotRun(String lost) {
    assertThatThrownBy(mutex("a", mutex("b", () -> lose(lost), mutex("ab", FAILING)))::run)
        .isInstanceOf(LeaseLostException.class);

    assertAllReleased();
  }

  @Test
  void fencingToken_ofSeveralLeases_isTheGreatest() {
    List<Long> tokens = new ArrayList<>();
    Runnable note = () -> tokens.add(FencingToken.current().value());

    mutex("a", note, mutex("ab", note)).run();

    assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
  }

  @Test
  void exception_afterALoss_namesTheLoss() {
    Throwable failure = catchThrowable(mutex("a", () -> lose("a"), FAILING)::run);

    assertThat(failure.getSuppressed()).singleElement().isInstanceOf(LeaseLostException.class);
  }

  @Test
  void call_afterTheShutdown_isUnavailable() {
    calls.shut(Duration.ZERO);

    assertThatThrownBy(mutex("a")::run).isInstanceOf(LockUnavailableException.class);
  }

  @Test
  void nestedCall_duringTheShutdown_acquiresItsLock() {
    mutex("a", () -> calls.shut(Duration.ZERO), mutex("b", holds("ab"))).run();
  }

  @Test
  void call_ofATransactionThatHoldsALock_duringTheShutdown_acquiresItsLock() {
    inTransaction(mutex("a"), () -> calls.shut(Duration.ZERO), mutex("b", holds("ab")));
  }

  @Test
  void shutdown_waitsForTheCallOfAnotherThread() {
    mutex("a", elsewhere(() -> assertThat(calls.shut(Duration.ZERO)).isFalse())).run();

    assertThat(calls.shut(Duration.ZERO)).isTrue();
  }
}
