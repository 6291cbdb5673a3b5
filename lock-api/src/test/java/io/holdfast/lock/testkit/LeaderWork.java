package io.holdfast.lock.testkit;

import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock.LeaseAction;
import io.holdfast.lock.Lease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** A leader's work that waits for its interrupt, and returns only when the test permits that. */
public final class LeaderWork implements LeaseAction<InterruptedException>, AutoCloseable {

  public final List<Lease> terms = new CopyOnWriteArrayList<>();
  public final AtomicInteger interrupts = new AtomicInteger();
  private final CountDownLatch mayReturn = new CountDownLatch(1);

  /** Returns work that returns as soon as it is interrupted. */
  public static LeaderWork prompt() {
    LeaderWork work = new LeaderWork();
    work.finish();
    return work;
  }

  @Override
  public void run(Lease term) {
    terms.add(term);
    for (CountDownLatch end = new CountDownLatch(1); ; end = mayReturn) {
      try {
        end.await();
        return;
      } catch (InterruptedException e) {
        interrupts.incrementAndGet();
      }
    }
  }

  /** Waits for the term with that number, counted from one. */
  public Lease awaitTerm(int number) {
    awaitCondition(() -> terms.size() >= number);
    return terms.get(number - 1);
  }

  public void awaitInterrupt() {
    awaitCondition(() -> interrupts.get() > 0);
  }

  private static void awaitCondition(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(1)).until(condition);
  }

  /** Permits the work to return after an interrupt. */
  public void finish() {
    mayReturn.countDown();
  }

  @Override
  public void close() {
    finish();
  }
}
