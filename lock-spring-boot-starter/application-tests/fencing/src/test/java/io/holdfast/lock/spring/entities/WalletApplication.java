package io.holdfast.lock.spring.entities;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.entities.Model.Wallet;
import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.Lock;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestAttribute;
import org.springframework.web.bind.annotation.RestController;

/** A web application with Spring Boot's defaults, which include open-in-view. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableResilientMethods
@Import({
  WalletApplication.Locked.class,
  WalletApplication.Retried.class,
  WalletApplication.Controller.class,
  WalletApplication.TaskController.class
})
class WalletApplication {

  /** The ways to lock. */
  enum Way {
    ANNOTATION,
    FENCED,
    WRITE_LOCK,
    LEASE,
    REENTRANT_LOCK,
    MULTI_LOCK
  }

  /** Methods that follow every rule. */
  static class Locked {

    @DistributedLock("wallet")
    @Transactional
    public void run(Runnable work) {
      work.run();
    }

    @DistributedLock("wallet")
    @Transactional
    public void with(Object argument, Runnable work) {
      work.run();
    }

    /** Commits after a known loss, so that only its token can stop it. */
    @DistributedLock(name = "wallet", fenced = true, failOnLoss = false)
    @Transactional
    public void fenced(Runnable work) {
      work.run();
    }

    @DistributedLock("statement")
    @Transactional(readOnly = true)
    public void readOnly(Runnable work) {
      work.run();
    }

    @DistributedLock("wallet")
    public void withoutTransaction(Runnable work) {
      work.run();
    }

    @DistributedLock(name = "report", allowInTransaction = true)
    public void permitted(Runnable work) {
      work.run();
    }

    @DistributedLock("audit")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void inNewTransaction(Runnable work) {
      work.run();
    }

    @DistributedLock(name = "books", kind = LockKind.WRITE)
    @Transactional
    public void write(Runnable work) {
      work.run();
    }

    @DistributedLock(name = "books", kind = LockKind.READ)
    public void read(Runnable work) {
      work.run();
    }

    @DistributedLock(name = "calls", kind = LockKind.PERMIT, permits = 2)
    public void permit(Runnable work) {
      work.run();
    }
  }

  /** Repeats a failed call twice, outside its lock. */
  static class Retried {

    @Retryable(maxRetries = 2, delay = 0)
    @DistributedLock("retried")
    @Transactional
    public void with(Object argument, Runnable work) {
      work.run();
    }
  }

  /** Looks a wallet up before it calls the locked code. */
  @RestController
  static class Controller {

    private final EntityManager entities;
    private final Locked locked;
    private final LockClient locks;
    private final TransactionTemplate transaction;

    Controller(
        EntityManager entities, Locked locked, LockClient locks, TransactionTemplate transaction) {
      this.entities = entities;
      this.locked = locked;
      this.locks = locks;
      this.transaction = transaction;
    }

    @PostMapping("/deposit/{way}")
    public void deposit(@PathVariable("way") Way way) throws InterruptedException {
      if (entities.find(Wallet.class, 1) != null) {
        lock(way, () -> entities.find(Wallet.class, 1).balance++);
      }
    }

    void lock(Way way, Runnable work) throws InterruptedException {
      Runnable inTransaction = () -> transaction.executeWithoutResult(status -> work.run());
      switch (way) {
        case ANNOTATION -> locked.run(work);
        case FENCED -> locked.fenced(work);
        case WRITE_LOCK -> locked.write(work);
        case LEASE -> locks.lock("wallet").withLease(lease -> inTransaction.run());
        case MULTI_LOCK ->
            locks.multiLock(List.of("wallet", "a", "b")).withLease(lease -> inTransaction.run());
        case REENTRANT_LOCK -> {
          Lock lock = locks.reentrantLock("wallet");
          lock.lock();
          try {
            inTransaction.run();
          } finally {
            lock.unlock();
          }
        }
      }
    }

    @PostMapping("/deposit/argument")
    public void depositToArgument() {
      Wallet wallet = entities.find(Wallet.class, 1);
      locked.with(wallet, () -> wallet.balance++);
    }

    /** Changes the wallet under the lock, but saves it only after the release. */
    @PostMapping("/deposit/late")
    public void depositAndSaveLater() {
      entities.find(Wallet.class, 1);
      locked.withoutTransaction(() -> entities.find(Wallet.class, 1).balance++);
      transaction.executeWithoutResult(status -> {});
    }

    @PostMapping("/deposit/task")
    public Callable<Boolean> depositInTask() {
      entities.find(Wallet.class, 1);
      return () -> {
        locked.run(() -> entities.find(Wallet.class, 1).balance++);
        return true;
      };
    }

    @PostMapping("/run")
    public void run(@RequestAttribute("work") Request work) throws Exception {
      work.run();
    }
  }

  /** Holds its lock on one thread, and uses the request's entities on another. */
  @RestController
  static class TaskController {

    @Autowired private EntityManager entities;
    @Autowired private TransactionTemplate transaction;

    @ModelAttribute
    public void beforeTheLock() {
      entities.find(Wallet.class, 1);
    }

    @PostMapping("/deposit/locked-task")
    @DistributedLock("wallet")
    public Callable<Boolean> deposit() {
      return () -> transaction.execute(status -> entities.find(Wallet.class, 1).balance++ >= 0);
    }
  }

  /** What a test does within a web request. */
  interface Request {
    void run() throws Exception;
  }
}
