package io.holdfast.lock.redis.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.internal.connection.FailureListener.Reason;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** When a connection is replaced, and what happens to the old one in the meantime. */
class ReconnectorTest {

  private final Deque<Runnable> due = new ArrayDeque<>();
  private final List<CompletableFuture<Link>> attempts = new ArrayList<>();
  private final List<Link> used = new ArrayList<>();
  private final Reconnector<Link> reconnector =
      new Reconnector<>(new Owner(), new ManualTime(), Duration.ofSeconds(1), Duration.ofHours(1));
  private final Link first = new Link();
  private long nanos;

  /** A connection controlled by the test. */
  private static final class Link implements Reconnector.Connection {
    private boolean responsive;
    private boolean ended;
    private boolean abandoned;
    private boolean throwsAtEnd;

    @Override
    public boolean hasAnsweredSince(long nanoTime) {
      return responsive;
    }

    @Override
    public void abandon() {
      abandoned = !ended;
    }

    @Override
    public CompletionStage<Void> end() {
      if (throwsAtEnd) {
        throw new OutOfMemoryError("injected");
      }
      ended = true;
      return CompletableFuture.completedStage(null);
    }
  }

  private final class Owner implements Reconnector.Owner<Link> {
    @Override
    public CompletionStage<Void> attempt(Reconnector.Attempt<Link> attempt) {
      return attempt.open(this::open);
    }

    private CompletionStage<Link> open() {
      CompletableFuture<Link> attempt = new CompletableFuture<>();
      attempts.add(attempt);
      return attempt;
    }

    @Override
    public void opened(Link connection) {
      used.add(connection);
    }

    @Override
    public void kept(Link connection) {
      used.add(connection);
    }

    @Override
    public void failed(Throwable cause) {
      assertThat(cause).hasMessage("refused");
    }
  }

  /** Runs scheduled tasks only when the test triggers them. */
  private final class ManualTime implements TimeSource {
    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
      due.add(task);
      return () -> due.remove(task);
    }
  }

  private void runDueTasks() {
    List<Runnable> now = List.copyOf(due);
    due.clear();
    now.forEach(Runnable::run);
  }

  @Test
  void lostConnection_isClosedAndReplaced() {
    reconnector.start(first);

    reconnector.replace(first, Reason.LOST);

    assertThat(first.ended).isTrue();
    assertThat(reconnector.current()).isNull();
    Link second = new Link();
    attempts.get(0).complete(second);
    assertThat(reconnector.current()).isSameAs(second);
    assertThat(reconnector.disconnects()).isEqualTo(1);
  }

  @Test
  void lostConnection_whoseCloseThrows_isReplaced() {
    reconnector.start(first);
    first.throwsAtEnd = true;

    reconnector.replace(first, Reason.LOST);
    Link second = new Link();
    attempts.get(0).complete(second);

    assertThat(reconnector.current()).isSameAs(second);
    assertThat(reconnector.close().toCompletableFuture()).isCompleted();
  }

  @Test
  void failedAttempt_isRetriedOnce() {
    reconnector.start();

    attempts.get(0).completeExceptionally(new IllegalStateException("refused"));
    runDueTasks();

    assertThat(attempts).hasSize(2);
  }

  @Test
  void hangingAttempt_doesNotDelayNext_andItsLateConnectionIsClosed() {
    reconnector.start();

    runDueTasks();
    Link second = new Link();
    attempts.get(1).complete(second);
    Link late = new Link();
    attempts.get(0).complete(late);

    assertThat(reconnector.current()).isSameAs(second);
    assertThat(late.ended).isTrue();
    assertThat(used).containsExactly(second);
  }

  @Test
  void unresponsiveConnection_thatRepliesAgain_isKept() {
    reconnector.start(first);
    reconnector.replace(first, Reason.UNRESPONSIVE);

    first.responsive = true;
    runDueTasks();

    assertThat(reconnector.current()).isSameAs(first);
    Link late = new Link();
    attempts.get(0).complete(late);
    assertThat(late.ended).isTrue();
    assertThat(first.ended).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0, false, false", "1, true, false", "1, false, true"})
  void unresponsiveConnection_isClosed_onlyAfterAMinuteWithoutAReply(
      long extraNanos, boolean hasReplied, boolean isClosed) {
    reconnector.start(first);
    reconnector.replace(first, Reason.UNRESPONSIVE);
    reconnector.replace(first, Reason.INCOMPLETE); // The connection for messages is silent, too.
    nanos += Reconnector.MAX_SILENCE.toNanos() + extraNanos;
    first.responsive = hasReplied;

    reconnector.replace(first, Reason.UNRESPONSIVE);

    assertThat(first.ended).isEqualTo(isClosed);
  }

  @Test
  void incompleteConnection_staysInUse_untilAnotherIsOpen() {
    reconnector.start(first);

    reconnector.replace(first, Reason.INCOMPLETE);
    attempts.get(0).completeExceptionally(new IllegalStateException("refused"));
    runDueTasks();
    assertThat(reconnector.current()).isSameAs(first);
    assertThat(first.ended).isFalse();
    Link second = new Link();
    attempts.get(1).complete(second);

    assertThat(reconnector.current()).isSameAs(second);
    assertThat(first.ended).isTrue();
  }

  /** Otherwise its requests could arrive after those of the next connection. */
  @ParameterizedTest
  @EnumSource
  void replacedConnection_isAbandoned_andCounted(Reason reason) {
    reconnector.start(first);

    reconnector.replace(first, reason);
    attempts.get(0).complete(new Link());

    assertThat(first.abandoned).isTrue();
    assertThat(reconnector.disconnects()).isOne();
  }

  @Test
  void lateFailureOfAReplacedConnection_keepsTheNextOne() {
    reconnector.start(first);
    reconnector.replace(first, Reason.LOST);
    Link second = new Link();
    attempts.get(0).complete(second);

    reconnector.replace(first, Reason.LOST);

    assertThat(reconnector.current()).isSameAs(second);
  }

  /** A demoted master replies, too. */
  @ParameterizedTest
  @CsvSource({"INCOMPLETE, UNRESPONSIVE", "UNRESPONSIVE, INCOMPLETE"})
  void incompleteConnection_thatReplies_isStillReplaced(Reason earlier, Reason later) {
    reconnector.start(first);
    reconnector.replace(first, earlier);
    reconnector.replace(first, later);

    first.responsive = true;
    runDueTasks();
    Link second = new Link();
    attempts.get(0).complete(second);

    assertThat(reconnector.current()).isSameAs(second);
  }

  @Test
  void retryNow_doesNotWaitForAHangingAttempt() {
    reconnector.start();

    reconnector.retryNow();

    assertThat(attempts).hasSize(2);
  }

  @Test
  void close_alsoClosesConnectionOpenedLater() {
    reconnector.start();

    reconnector.close();
    Link late = new Link();
    attempts.get(0).complete(late);

    assertThat(late.ended).isTrue();
    assertThat(used).isEmpty();
  }

  @Test
  void close_completesWhenNoAttemptIsInFlight() {
    reconnector.start();

    CompletableFuture<Void> closing = reconnector.close().toCompletableFuture();
    assertThat(closing).isNotDone();
    attempts.get(0).completeExceptionally(new IllegalStateException("refused"));

    assertThat(closing).isCompleted();
  }
}
