package io.holdfast.lock.spring.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.DistributedLock;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** For whom a lock with a minimum hold time stays held after its call. */
class MinHoldTest extends CallFixture {

  static class Methods {
    @DistributedLock(name = "lock:a", minHold = "1h", allowInTransaction = true)
    @Transactional(propagation = Propagation.SUPPORTS)
    public void keeps(Runnable body) {
      body.run();
    }

    @DistributedLock(
        name = "lock:a",
        minHold = "1h",
        releaseOnException = true,
        allowInTransaction = true)
    public void releases(Runnable body) {
      body.run();
    }

    @DistributedLock(
        name = "lock:a",
        minHold = "1h",
        releaseOnException = true,
        allowInTransaction = true)
    @Transactional
    public void joins() {}

    @DistributedLock(name = "lock:a", minHold = "1h", allowInTransaction = true)
    public Mono<String> mono(Supplier<Mono<String>> method) {
      return method.get();
    }

    @DistributedLock(
        name = "lock:a",
        minHold = "1h",
        releaseOnException = true,
        allowInTransaction = true)
    public Flux<String> failingFlux() {
      return Flux.error(new IllegalStateException("planned"));
    }
  }

  private final Methods methods = proxy(new Methods());

  private void failedCall() {
    assertThatThrownBy(() -> methods.releases(FAILING)).hasMessage("planned");
  }

  private void assertKeptFromEveryone() {
    assertThatThrownBy(() -> methods.keeps(NOTHING)).isInstanceOf(LockTimeoutException.class);
  }

  @Test
  void lock_staysHeldForItsMinimumTime() {
    methods.keeps(NOTHING);

    time.advance(Duration.ofMinutes(50));
    assertKeptFromEveryone();
    time.advance(Duration.ofMinutes(11));
    assertAllReleased();
  }

  @Test
  void failedCall_keepsTheLock_butCanBeRepeated() {
    assertThatThrownBy(() -> methods.keeps(FAILING)).hasMessage("planned");
    assertThatThrownBy(() -> methods.keeps(FAILING)).hasMessage("planned");
    assertThat(held()).isEqualTo("a");

    methods.keeps(NOTHING);

    assertKeptFromEveryone();
  }

  @Test
  void failedMono_keepsTheLock_butCanBeRepeated() {
    Mono<String> failure = Mono.error(new IllegalStateException("planned"));
    assertThatThrownBy(methods.mono(() -> failure)::block).hasMessage("planned");
    assertThatThrownBy(methods.mono(() -> Mono.just(failure.block()))::block).hasMessage("planned");
    assertThat(held()).isEqualTo("a");

    assertThat(methods.mono(() -> Mono.just("done")).block()).isEqualTo("done");

    assertKeptFromEveryone();
  }

  /** The rest of the minimum time is measured in real time, so it has hardly decreased. */
  @Test
  void failedCall_thatIsNotRepeated_freesTheLock() {
    assertThatThrownBy(() -> methods.keeps(FAILING)).hasMessage("planned");

    time.advance(Duration.ofHours(3));

    assertAllReleased();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failedCall_aroundAShutdown_leavesItsLockToRedis(boolean isBefore) {
    Runnable drain = () -> calls.drain(Duration.ZERO);

    catchThrowable(() -> methods.keeps(isBefore ? FAILING : all(drain, FAILING)));
    if (isBefore) {
      drain.run();
    }

    assertKeptFromEveryone();
  }

  @Test
  void releaseOnException_afterAnException_freesTheLock() {
    failedCall();

    assertAllReleased();
  }

  @Test
  void releaseOnException_afterAFailedFlux_freesTheLock() {
    assertThatThrownBy(methods.failingFlux()::blockLast).hasMessage("planned");

    assertAllReleased();
  }

  @Test
  void releaseOnException_afterACommit_keepsTheLock() {
    inTransaction(methods::joins);

    assertKeptFromEveryone();
  }

  @Test
  void releaseOnException_afterARollbackThatUndoesTheCall_freesTheLock() {
    catchThrowable(() -> inTransaction(methods::joins, FAILING));

    assertAllReleased();
  }

  @Test
  void releaseOnException_afterARollbackThatMayNotUndoTheCall_keepsTheLock() {
    catchThrowable(() -> inTransaction(() -> methods.releases(NOTHING), FAILING));

    assertKeptFromEveryone();
  }

  @Test
  void releaseOnException_afterACommitWithAnUnknownResult_keepsTheLock() {
    duringCommit =
        () -> {
          throw new TransactionSystemException("planned");
        };

    assertThatThrownBy(() -> inTransaction(methods::joins)).hasMessage("planned");

    assertKeptFromEveryone();
  }

  @Test
  void rollback_withoutReleaseOnException_permitsNoRepetition() {
    catchThrowable(() -> inTransaction(() -> methods.keeps(NOTHING), FAILING));

    assertKeptFromEveryone();
  }

  @Test
  void releaseOnException_afterASuccessfulRepetitionInTheTransaction_keepsTheLock() {
    inTransaction(this::failedCall, () -> methods.releases(NOTHING));

    assertKeptFromEveryone();
  }

  @Test
  void releaseOnException_afterAFailedRepetitionInTheTransaction_freesTheLock() {
    inTransaction(this::failedCall, this::failedCall);

    assertAllReleased();
  }
}
