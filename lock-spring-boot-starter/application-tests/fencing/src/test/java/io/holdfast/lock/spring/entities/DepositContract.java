package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.entities.WalletApplication.Way;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A controller looks a wallet up, and then calls locked code that follows every rule. */
abstract class DepositContract extends WalletFixture {

  /** Each connection of the pool belongs to a request, so the holder cannot get a second one. */
  @ParameterizedTest
  @EnumSource
  void deposits_fromSeveralThreads_areAllStored(Way way) throws Exception {
    Callable<Object> deposit =
        () -> web.perform(post("/deposit/" + way)).andExpect(status().isOk());
    ExecutorService threads = Executors.newFixedThreadPool(2 * CONNECTIONS);
    try {
      for (Future<Object> each : threads.invokeAll(Collections.nCopies(100, deposit))) {
        each.get();
      }
    } finally {
      threads.shutdownNow();
    }

    assertThat(stored(Model.Wallet::balance)).isEqualTo(100);
  }

  @ParameterizedTest
  @EnumSource
  void call_thatHasWaited_seesWhatTheHolderCommittedDuringTheWait(Way way) throws Exception {
    CompletableFuture<Object> waiter = new CompletableFuture<>();
    Thread request =
        new Thread(
            () -> {
              try {
                waiter.complete(web.perform(post("/deposit/" + way)).andExpect(status().isOk()));
              } catch (Exception | AssertionError e) {
                waiter.completeExceptionally(e);
              }
            },
            "waiter");

    controller.lock(
        way,
        () -> {
          request.start();
          await().until(() -> locks.admin().localWaiters().size() == 1);
          wallet().balance++;
        });
    waiter.join();

    assertThat(stored(Model.Wallet::balance)).isEqualTo(2);
  }

  /** The older holder has lost its lock, and tries to commit after the comparison. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fencedCall_storesItsTokenBeforeTheComparison(boolean isWithinUnfencedCall) throws Exception {
    CompletableFuture<Boolean> hasRead = new CompletableFuture<>();
    CompletableFuture<Boolean> mayCommit = new CompletableFuture<>();
    CompletableFuture<Void> older =
        CompletableFuture.runAsync(
            () ->
                locked.fenced(
                    () -> {
                      wallet().balance += 10;
                      hasRead.complete(true);
                      mayCommit.join();
                    }),
            task -> new Thread(task, "older holder").start());
    hasRead.join();
    locks.admin().forceRelease("wallet");
    Runnable deposit =
        () -> {
          mayCommit.complete(true);
          assertThatThrownBy(older::join).hasCauseInstanceOf(StaleFencingTokenException.class);
          wallet().balance++;
        };

    inRequest(
        () -> {
          wallet();
          if (isWithinUnfencedCall) {
            locked.withoutTransaction(() -> locked.fenced(deposit));
          } else {
            locked.fenced(deposit);
          }
        });

    assertThat(stored(Model.Wallet::balance)).isOne();
  }

  @Test
  void rowThatChangesAfterTheComparison_isSeenByTheTransaction() throws Exception {
    inRequest(
        () -> {
          wallet();
          locked.withoutTransaction(
              () -> {
                meanwhile(wallet -> wallet.coins.get(0).amount = 7);
                locked.run(() -> assertThat(wallet().coins).extracting("amount").contains(7));
              });
        });
  }

  /** Without auto-commit, the query has begun a transaction on the request's connection. */
  @Test
  void queryWithoutEntities_beforeTheLock_leavesNoSnapshot() throws Exception {
    inRequest(
        () -> {
          entities.createQuery("SELECT count(*) FROM Wallet").getSingleResult();
          meanwhile(wallet -> wallet.balance++);
          locked.run(() -> wallet().balance++);
        });

    assertThat(stored(Model.Wallet::balance)).isEqualTo(2);
  }
}
