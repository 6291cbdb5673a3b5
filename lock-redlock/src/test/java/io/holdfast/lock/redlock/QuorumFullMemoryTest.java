package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.ClientRuntime;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An acquire request ends although the memory is full when its votes are counted. */
class QuorumFullMemoryTest implements ClientRuntime {

  private static final String LOCK = "job";
  private static final Duration LEASE = Duration.ofSeconds(10);

  private final Masters masters = new Masters(5);
  private final Masters.Client client = masters.client(this);
  private boolean isFull;

  private void allocate() {
    if (isFull) {
      throw new OutOfMemoryError("injected");
    }
  }

  @Override
  public TimeSource time() {
    allocate();
    return masters.time;
  }

  @Override
  public RandomGenerator random() {
    allocate();
    return masters.time.random();
  }

  @Override
  public Executor callbackExecutor() {
    return masters.time.callbackExecutor();
  }

  @Override
  public void close() {}

  @BeforeEach
  void connect() {
    client.backend().start();
    masters.time.advance(Duration.ofMillis(1));
  }

  private CompletableFuture<AcquireReply> acquire(boolean isFullAtReplies) {
    LeaseKey key = new LeaseKey(LOCK, "mine", LEASE, LEASE);
    CompletableFuture<AcquireReply> reply =
        client.backend().acquire(key, new CountingListener()).toCompletableFuture();
    isFull = isFullAtReplies;
    masters.time.advance(Duration.ofMillis(100));
    isFull = false;
    return reply;
  }

  private void assertThatAcquireFails() {
    assertThat(acquire(true))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(OutOfMemoryError.class);
  }

  @Test
  void errorAtTheGrant_failsTheRequest_andTheNextOneIsGranted() {
    assertThatAcquireFails();

    assertThat(acquire(false)).isCompletedWithValueMatching(AcquireReply.Granted.class::isInstance);
  }

  @Test
  void errorAtTheRefusal_failsTheRequest() {
    masters.occupy(0, LOCK, "one", LEASE);
    masters.occupy(1, LOCK, "another", LEASE);
    masters.occupy(2, LOCK, "a third", LEASE);

    assertThatAcquireFails();
  }

  @Test
  void errorAtTheNodeTimeout_failsTheRequest() {
    masters.occupy(0, LOCK, "one", LEASE);
    masters.occupy(1, LOCK, "another", LEASE);
    client.link(2).pause();

    assertThatAcquireFails();
  }
}
