package io.holdfast.examples.documents;

import io.holdfast.lock.spring.DistributedLock;
import org.springframework.transaction.annotation.Transactional;

/** Code from docs/spring.md about a method with several locks. */
class SpringKeysCode {

  interface Accounts {
    void move(String from, String to);
  }

  private final Accounts accounts;

  SpringKeysCode(Accounts accounts) {
    this.accounts = accounts;
  }

  @Transactional
  @DistributedLock(name = "account", key = "#{#from}")
  @DistributedLock(name = "account", key = "#{#to}")
  public void transfer(String from, String to) {
    accounts.move(from, to);
  }
}
