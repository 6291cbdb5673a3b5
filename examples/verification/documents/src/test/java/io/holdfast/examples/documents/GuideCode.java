package io.holdfast.examples.documents;

import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockException;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.LockKind;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The samples of docs/spring.md, and their controls. {@link GuideIT} runs them. */
final class GuideCode {

  private GuideCode() {}

  static class Bank {
    @Autowired Work work;

    @Transactional
    @DistributedLock(name = "account", key = "#{#id}")
    public void deposit(long id) {
      work.run();
    }

    @Transactional
    @DistributedLock(name = "account", key = "#{#id}", failOnLoss = false)
    public void depositDespiteALoss(long id) {
      work.run();
    }

    @DistributedLock(name = "account", key = "#{#id}")
    public void continueAfterACheck(long id, AtomicInteger nextSteps) {
      work.run();
      LockAssert.assertHeld();
      nextSteps.incrementAndGet();
    }
  }

  record Accounts(Work work) {
    void close(long id) {
      work.run();
    }
  }

  record InCode(LockClient locks, TransactionTemplate transactionTemplate, Accounts accounts) {

    void close(long id) throws InterruptedException {
      locks
          .lock("account:" + id)
          .withLease(
              lease -> transactionTemplate.executeWithoutResult(status -> accounts.close(id)));
    }
  }

  static class Bookings {
    @Autowired Work work;

    @Retryable(excludes = {LockException.class, StaleFencingTokenException.class})
    @Transactional
    @DistributedLock(name = "booking", fenced = true)
    public void book() {
      work.run();
    }

    @Retryable(delay = 1)
    @Transactional
    @DistributedLock(name = "booking", fenced = true)
    public void bookWithAllRetries() {
      work.run();
    }

    @Retryable(delay = 1, excludes = LockException.class)
    @Transactional
    @DistributedLock(name = "booking", fenced = true)
    public void bookWithRetriesAfterARejection() {
      work.run();
    }
  }

  static class Reminders {
    @Autowired Work work;

    @DistributedLock(
        name = "remind",
        key = "#{#orderId}",
        waitTime = "0s",
        minHold = "5s",
        releaseOnException = true)
    public void remind(String orderId) {
      work.run();
    }

    @Retryable(excludes = {LockException.class, StaleFencingTokenException.class})
    @DistributedLock(name = "remind", minHold = "1h")
    public void remindWithRetries() {
      work.run();
    }

    @Retryable(delay = 1)
    @DistributedLock(name = "remind", minHold = "1h")
    public void remindWithAllRetries() {
      work.run();
    }

    @DistributedLock(name = "remind", minHold = "1h")
    public void fail() {
      work.run();
      throw new IllegalStateException("The reminder fails");
    }
  }

  record Catalog(Work work) {
    void export() {
      work.run();
    }

    void raisePrices(int percent) {
      work.run();
    }
  }

  static class Prices {
    @Autowired Catalog catalog;

    @DistributedLock(name = "catalog", kind = LockKind.READ)
    public void exportCatalog() {
      catalog.export();
    }

    @Transactional
    @DistributedLock(name = "catalog", kind = LockKind.WRITE, fenced = true)
    public void raisePrices(int percent) {
      catalog.raisePrices(percent);
    }
  }

  record Place(String name) {}

  record Geocoder(Work work) {
    Place find(String address) {
      work.run();
      return new Place(address);
    }
  }

  static class Places {
    @Autowired Geocoder geocoder;

    @DistributedLock(name = "geocoder", kind = LockKind.PERMIT, permits = 5)
    public Place find(String address) {
      return geocoder.find(address);
    }
  }
}
