package io.holdfast.examples.safetylab;

import java.time.Duration;

/** Acquires the lock, and writes to the store while it considers the lock held. */
final class Worker {

  private static final Duration BETWEEN_WRITES = Duration.ofMillis(250);
  private static final Duration NETWORK_DELAY = Duration.ofMillis(1);

  private final String name;
  private final SimulatedProcess process;
  private final Contender contender;
  private final History history;
  private final Store store;
  private final int writes;
  private Duration pauseBeforeWrite = Duration.ZERO;
  private long grant;
  private boolean holdsLock;

  Worker(
      String name,
      SimulatedProcess process,
      Contender contender,
      History history,
      Store store,
      int writes) {
    this.name = name;
    this.process = process;
    this.contender = contender;
    this.history = history;
    this.store = store;
    this.writes = writes;
  }

  SimulatedProcess process() {
    return process;
  }

  void acquire() {
    contender.acquire(lock -> process.failOnException(() -> begin(lock)));
  }

  boolean wasGranted() {
    return grant > 0;
  }

  /** Pauses the process between its next check of the lease and the write that follows. */
  void pauseBeforeNextWrite(Duration length) {
    pauseBeforeWrite = length;
  }

  private void begin(Contender.HeldLock lock) {
    grant = store.nextGrant();
    holdsLock = true;
    history.begin(name, name);
    lock.onLost(this::markLost);
    work(lock, writes);
  }

  private void markLost() {
    if (holdsLock) {
      holdsLock = false;
      history.end(name);
    }
  }

  private void work(Contender.HeldLock lock, int left) {
    if (left == 0) {
      markLost();
      lock.release();
    } else if (lock.isHeld()) {
      process.schedule(
          NETWORK_DELAY, () -> history.recordWrite(name, store.write(grant, lock.fencingToken())));
      if (!pauseBeforeWrite.isZero()) {
        history.pauses(name, pauseBeforeWrite);
        process.pause(pauseBeforeWrite);
        pauseBeforeWrite = Duration.ZERO;
      }
      process.schedule(BETWEEN_WRITES, () -> work(lock, left - 1));
    }
  }
}
