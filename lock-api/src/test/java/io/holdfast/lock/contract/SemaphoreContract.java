package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Adds that no request overtakes a waiter. */
public abstract class SemaphoreContract extends UnorderedSemaphoreContract {

  @Test
  @UndoneByFailover
  void largeRequest_isNotOvertakenByALaterSmallOne() throws Exception {
    Lease held = semaphoreOfAnotherClient(4).permits(2).acquire();
    CompletableFuture<Lease> many = queued(semaphoreOfAnotherClient(4), 4);

    assertThat(semaphoreOfAnotherClient(4).permit().tryAcquire()).isEmpty();
    held.release();

    assertThat(many.get(20, SECONDS).isHeld()).isTrue();
  }
}
