package io.holdfast.lock.redis.internal.connection;

import static io.holdfast.lock.redis.internal.connection.KeepAlive.INTERVAL;
import static io.holdfast.lock.redis.internal.connection.KeepAlive.REPLY_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.testkit.VirtualRuntime;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisCommandTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which replies to PING show that a connection works. */
class KeepAliveTest implements KeepAlive.Connection {

  private final VirtualRuntime time = new VirtualRuntime();
  private final List<CompletableFuture<String>> pings = new ArrayList<>();
  private boolean isClosed;
  private boolean isOpen = true;
  private int reports;
  private boolean pingThrows;

  @Override
  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  @Override
  public CompletionStage<?> ping() {
    if (pingThrows) {
      throw new OutOfMemoryError("injected");
    }
    pings.add(new CompletableFuture<>());
    return pings.get(pings.size() - 1);
  }

  @BeforeEach
  void sendFirstPing() {
    new KeepAlive(this, time, () -> reports++).start();
    time.advance(INTERVAL);
  }

  @Test
  void twoPingsWithoutAReply_reportTheConnection() {
    pings.get(0).completeExceptionally(new RedisCommandTimeoutException());

    time.advance(REPLY_TIMEOUT.multipliedBy(2));

    assertThat(pings).hasSize(2);
    assertThat(reports).isOne();
  }

  @Test
  void replyToTheSecondPing_isEnough() {
    time.advance(REPLY_TIMEOUT);
    pings.get(1).complete("PONG");

    time.advance(REPLY_TIMEOUT);

    assertThat(reports).isZero();
  }

  @Test
  void pingThatThrows_isRepeated_andLaterOnesFollow() {
    pings.get(0).complete("PONG");
    pingThrows = true;
    time.advance(INTERVAL);
    pingThrows = false;

    time.advance(REPLY_TIMEOUT);
    pings.get(1).complete("PONG");
    time.advance(INTERVAL.minus(REPLY_TIMEOUT));

    assertThat(pings).hasSize(3);
    assertThat(reports).isZero();
  }

  @Test
  void errorReply_counts() {
    pings.get(0).completeExceptionally(new RedisCommandExecutionException("NOPERM"));

    time.advance(REPLY_TIMEOUT.multipliedBy(2));

    assertThat(pings).hasSize(1);
    assertThat(reports).isZero();
  }

  @Test
  void lostConnection_getsNoPings_andIsNotReported() {
    isOpen = false;

    time.advance(INTERVAL.multipliedBy(2));

    assertThat(pings).hasSize(1);
    assertThat(reports).isZero();
  }

  @Test
  void closedConnection_leavesNoTimer() {
    pings.get(0).complete("PONG");
    isClosed = true;

    time.advance(INTERVAL);

    assertThat(time.pending()).isZero();
  }
}
