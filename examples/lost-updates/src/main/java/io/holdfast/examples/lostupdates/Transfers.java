package io.holdfast.examples.lostupdates;

import io.holdfast.lock.spring.DistributedLock;

/** Transfers under Holdfast's annotation. The methods differ in one attribute. */
class Transfers {

  private final Bank bank;

  Transfers(Bank bank) {
    this.bank = bank;
  }

  /** Transfers under the lock alone, and commits also after a known loss. */
  @DistributedLock(name = "committing", failOnLoss = false)
  public void withoutRollback() throws InterruptedException {
    bank.transfer(Setup.NO_ROLLBACK);
  }

  /** Transfers under the lock, and rolls back after a known loss. */
  @DistributedLock(name = "locked")
  public void locked() throws InterruptedException {
    bank.transfer(Setup.HOLDFAST);
  }

  /** Transfers under the lock and its fencing token. */
  @DistributedLock(name = "fenced", fenced = true)
  public void fenced() throws InterruptedException {
    bank.transfer(Setup.FENCED);
  }
}
