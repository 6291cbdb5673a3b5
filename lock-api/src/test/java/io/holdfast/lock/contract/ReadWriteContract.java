package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReleaseResult;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Adds that no reader overtakes a waiting writer. */
public abstract class ReadWriteContract extends UnorderedReadWriteContract {

  @Test
  @UndoneByFailover
  void reader_whileAWriterWaits_isNotGrantedFirst() throws Exception {
    Lease first = readWriteLockOfAnotherClient().readLock().acquire();
    CompletableFuture<Lease> writer = waiting(readWriteLockOfAnotherClient().writeLock());
    assertQueued(writer);

    assertThat(readWriteLockOfAnotherClient().readLock().tryAcquire()).isEmpty();

    first.release();
    granted(writer).release();
  }

  /**
   * A release that grants the lock to a reader also grants it to the readers queued right behind
   * it.
   */
  @Test
  @UndoneByFailover
  void reader_behindAQueuedReaderAndWriter_isGrantedAfterTheWriter() throws Exception {
    Lease first = readWriteLockOfAnotherClient().writeLock().acquire();
    LockClient mine = client();
    CompletableFuture<Lease> reader =
        waiting(mine.readWriteLock(name, HELD_FOR_AN_HOUR).readLock());
    awaitRequestsOf(mine);
    CompletableFuture<Lease> writer =
        waiting(mine.readWriteLock(name, HELD_FOR_AN_HOUR).writeLock());
    awaitRequestsOf(mine);
    LockClient other = client();
    CompletableFuture<Lease> later =
        waiting(other.readWriteLock(name, HELD_FOR_AN_HOUR).readLock());
    awaitRequestsOf(other);

    first.release();

    Lease read = granted(reader);
    awaitRequestsOf(other);
    assertThat(later).isNotDone();
    read.release();
    granted(writer).release();
    granted(later).release();
  }

  /** Waits for a later request of the client, since the backend processes them in order. */
  private void awaitRequestsOf(LockClient client) throws Exception {
    assertThat(client.lock(name).tryAcquire().map(Lease::release)).contains(ReleaseResult.RELEASED);
  }
}
