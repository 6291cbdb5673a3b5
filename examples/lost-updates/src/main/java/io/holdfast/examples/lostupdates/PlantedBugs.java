package io.holdfast.examples.lostupdates;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.fencing.FencingGuard;
import java.sql.Connection;
import java.util.List;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** Fencing without one of its two steps. The lab must find that each loses updates. */
record PlantedBugs(
    Bank bank, JdbcTemplate jdbc, TransactionTemplate transaction, LockClient locks) {

  private static final FencingGuard GUARD = FencingGuard.create();

  /** Acquires asynchronously, or else the rollback after a known loss would hide the bugs. */
  private Lease acquire(String name) {
    return locks.lock(name).acquireAsync().toCompletableFuture().join();
  }

  /** Stores and checks the token only in the transaction that writes. */
  void withoutClaim() throws InterruptedException {
    try (Lease lease = acquire("no-claim")) {
      List<Account> changed = bank.prepare(Setup.NO_CLAIM);
      transaction.executeWithoutResult(status -> {
        jdbc.execute(
            (ConnectionCallback<Connection>)
                connection -> {
                  GUARD.check(connection, lease);
                  return connection;
                });
        bank.save(changed);
      });
    }
  }

  /** Stores the token before the first read, and never looks at it again. */
  void withoutComparison() throws InterruptedException {
    try (Lease lease = acquire("no-comparison")) {
      jdbc.execute(
          (ConnectionCallback<Connection>)
              connection -> {
                GUARD.claim(connection, lease);
                return connection;
              });
      bank.transfer(Setup.NO_COMPARISON);
    }
  }
}
