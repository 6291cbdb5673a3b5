package io.holdfast.examples.documents;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The mistakes of docs/mistakes.md and their fixes, each as a bean. */
final class MistakesCode {

  private MistakesCode() {}

  record Account(long id, int balance) {}

  interface Accounts {
    int balance(long id);

    void store(long id, int balance);
  }

  interface Orders {
    int total(long order);
  }

  static class EarlyRelease {
    @Autowired Accounts accounts;
    @Autowired LockClient locks;

    @Transactional
    public void deposit(long id, int amount) {
      Lock lock = locks.reentrantLock("account:" + id);
      lock.lock(); // refused: the transaction has already begun
      try {
        accounts.store(id, accounts.balance(id) + amount);
      } finally {
        lock.unlock();
      }
    }
  }

  static class Bank {
    @Autowired Accounts accounts;

    @DistributedLock(name = "account", key = "#{#id}")
    @Transactional
    public void deposit(long id, int amount) {
      accounts.store(id, accounts.balance(id) + amount);
    }
  }

  static class LockFirst {
    @Autowired Accounts accounts;
    @Autowired LockClient locks;
    @Autowired TransactionTemplate transactionTemplate;

    public void deposit(long id, int amount) throws InterruptedException {
      locks
          .lock("account:" + id)
          .withLease(lease ->
              transactionTemplate.executeWithoutResult(
                  status -> accounts.store(id, accounts.balance(id) + amount)));
    }
  }

  static class OldValue {
    @Autowired Accounts accounts;

    @DistributedLock(name = "account", key = "#{#account.id}")
    public void addInterest(Account account) { // wrong: the caller has read it
      accounts.store(account.id(), account.balance() * 102 / 100);
    }
  }

  static class FreshValue {
    @Autowired Accounts accounts;

    @DistributedLock(name = "account", key = "#{#id}")
    public void addInterest(long id) {
      accounts.store(id, accounts.balance(id) * 102 / 100);
    }
  }

  static class OldSnapshot {
    @Autowired Orders orders;
    @Autowired Bank bank;

    @Transactional
    public void refund(long id, long order) {
      int amount = orders.total(order); // wrong: takes the snapshot
      bank.deposit(id, amount); // takes the lock
    }
  }

  static class FreshSnapshot {
    @Autowired Orders orders;
    @Autowired Bank bank;

    @DistributedLock(name = "account", key = "#{#id}")
    @Transactional
    public void refund(long id, long order) {
      bank.deposit(id, orders.total(order)); // shares the lock
    }
  }

  static class OnThis extends Bank {

    public void payBonus(List<Long> ids) {
      ids.forEach(id -> deposit(id, 10)); // wrong: a method of this object
    }
  }

  static class OnBean {
    @Autowired Bank bank;

    public void payBonus(List<Long> ids) {
      ids.forEach(id -> bank.deposit(id, 10)); // an injected bean
    }
  }

  static class DetachedWork {
    @Autowired Accounts accounts;
    @Autowired Executor executor;

    @DistributedLock(name = "account", key = "#{#id}")
    public void reset(long id) {
      executor.execute(() -> accounts.store(id, 0)); // wrong: runs after the release
    }
  }

  static class ReturnedFuture {
    @Autowired Accounts accounts;
    @Autowired Executor executor;

    @DistributedLock(name = "account", key = "#{#id}")
    public CompletableFuture<Void> reset(long id) {
      return CompletableFuture.runAsync(() -> accounts.store(id, 0), executor);
    }
  }

  static class TwoKinds {
    @Autowired Accounts accounts;

    @DistributedLock(name = "books", kind = LockKind.READ)
    public int balance(long id) {
      return accounts.balance(id);
    }

    @DistributedLock(name = "books") // wrong: a mutex
    public void reset(long id) {
      accounts.store(id, 0);
    }
  }

  static class OneKind {
    @Autowired Accounts accounts;

    @DistributedLock(name = "books", kind = LockKind.READ)
    public int balance(long id) {
      return accounts.balance(id);
    }

    @DistributedLock(name = "books", kind = LockKind.WRITE)
    public void reset(long id) {
      accounts.store(id, 0);
    }
  }

  static class LockedCache {
    @Autowired Orders orders;

    @DistributedLock(name = "total", key = "#{#order}") // wrong: also for each hit
    @Cacheable("totals")
    public int total(long order) {
      return orders.total(order);
    }
  }

  static class CacheFirst {
    @Autowired LockedCache lockedTotals;

    @Cacheable(cacheNames = "totals", unless = "true")
    public int total(long order) {
      return lockedTotals.total(order); // locked and cached, in another bean
    }
  }
}
