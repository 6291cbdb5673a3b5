package io.holdfast.lock.spring.mistakes;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Runs work under each combination of a transaction and a lock. */
class Bank {

  @Transactional
  public void inTransaction(Runnable work) {
    work.run();
  }

  @Transactional(readOnly = true)
  public void readOnly(Runnable work) {
    work.run();
  }

  @Transactional(isolation = Isolation.REPEATABLE_READ)
  public void repeatable(Runnable work) {
    work.run();
  }

  @Transactional(isolation = Isolation.REPEATABLE_READ, readOnly = true)
  public void repeatableReadOnly(Runnable work) {
    work.run();
  }

  @Transactional(isolation = Isolation.READ_COMMITTED)
  public void readCommitted(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.REQUIRES_NEW)
  public void inNewTransaction(Runnable work) {
    work.run();
  }

  @Transactional
  @DistributedLock("account")
  public void locked(Runnable work) {
    work.run();
  }

  @Transactional
  @DistributedLock(name = "account", allowInTransaction = true)
  public void permitted(Runnable work) {
    work.run();
  }

  @Transactional
  @DistributedLock(name = "book", kind = LockKind.READ)
  public void reading(Runnable work) {
    work.run();
  }

  @DistributedLock("account")
  public void onlyLocked(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.REQUIRES_NEW)
  @DistributedLock("account")
  public void lockedInNewTransaction(Runnable work) {
    work.run();
  }

  @Transactional
  @DistributedLock(name = "limit", kind = LockKind.PERMIT, permits = 2)
  public void limited(Runnable work) {
    work.run();
  }

  @Transactional
  @DistributedLock(name = "account", failOnLoss = true, allowInTransaction = true)
  public void failingOnLoss(Runnable work) {
    work.run();
  }

  @DistributedLock(name = "account", failOnLoss = true, allowInTransaction = true)
  public void onlyFailingOnLoss(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.REQUIRES_NEW)
  @DistributedLock(name = "account", failOnLoss = true, allowInTransaction = true)
  public void failingOnLossInNewTransaction(Runnable work) {
    work.run();
  }

  @DistributedLock(name = "audit", fenced = true)
  public void fenced(Runnable work) {
    work.run();
  }

  @Transactional(isolation = Isolation.SERIALIZABLE)
  public void serializable(Runnable work) {
    work.run();
  }

  @Transactional(isolation = Isolation.REPEATABLE_READ)
  @DistributedLock("account")
  public void lockedRepeatable(Runnable work) {
    work.run();
  }

  @Transactional(isolation = Isolation.SERIALIZABLE)
  @DistributedLock("account")
  public void lockedSerializable(Runnable work) {
    work.run();
  }

  @Transactional
  @DistributedLock(name = "row", key = "#{#row}", fenced = true, allowInTransaction = true)
  public void fencedRow(int row, Runnable work) {
    work.run();
  }

  @Transactional(isolation = Isolation.REPEATABLE_READ)
  @DistributedLock(name = "row", key = "#{#row}", fenced = true, allowInTransaction = true)
  public void fencedRepeatableRow(int row, Runnable work) {
    work.run();
  }

  @Transactional(readOnly = true)
  @DistributedLock("account")
  public void lockedReadOnly(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.SUPPORTS)
  public void supporting(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.NOT_SUPPORTED)
  public void suspending(Runnable work) {
    work.run();
  }
}
