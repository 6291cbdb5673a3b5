package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.asyncDispatch;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.entities.WalletApplication.Way;
import jakarta.servlet.ServletException;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.test.web.servlet.MvcResult;

/** A controller looks a wallet up, and then calls locked code that follows every rule. */
abstract class DepositContract extends WalletFixture {

  /** Each connection of the pool belongs to a request, so the holder cannot get a second one. */
  @ParameterizedTest
  @EnumSource
  void deposits_fromSeveralThreads_areAllStored(Way way) throws Exception {
    inParallel(() -> web.perform(post("/deposit/" + way)).andExpect(status().isOk()));

    assertThat(stored(Model.Wallet::balance)).isEqualTo(100);
  }

  @Test
  void deposits_toAnArgument_areAllStored() throws Exception {
    inParallel(() -> web.perform(post("/deposit/argument")).andExpect(status().isOk()));

    assertThat(stored(Model.Wallet::balance)).isEqualTo(100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"task", "locked-task"})
  void deposits_inAsynchronousRequests_areAllStored(String path) throws Exception {
    inParallel(() -> {
      MvcResult started = web.perform(post("/deposit/" + path)).andReturn();
      assertThat(started.getAsyncResult(Duration.ofMinutes(1).toMillis())).isEqualTo(true);
      return web.perform(asyncDispatch(started)).andExpect(status().isOk());
    });

    assertThat(stored(Model.Wallet::balance)).isEqualTo(100);
  }

  @Test
  void deposits_thatAreFlushedAfterTheRelease_areStoredOrRefused() throws Exception {
    AtomicInteger confirmed = new AtomicInteger();

    inParallel(() -> {
      try {
        web.perform(post("/deposit/late")).andExpect(status().isOk());
        return confirmed.incrementAndGet();
      } catch (ServletException e) {
        return assertThat(e).hasCauseInstanceOf(OptimisticLockingFailureException.class);
      }
    });

    assertThat(stored(Model.Wallet::balance)).isPositive().isEqualTo(confirmed.get());
  }

  private static void inParallel(Callable<Object> request) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2 * CONNECTIONS);
    try {
      for (Future<Object> each : threads.invokeAll(Collections.nCopies(100, request))) {
        each.get();
      }
    } finally {
      threads.shutdownNow();
    }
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

  /** The older holder has lost its lock, and tries to commit after the lookup. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fencedCall_storesItsTokenBeforeTheLookup(boolean isWithinUnfencedCall) throws Exception {
    CompletableFuture<Boolean> hasRead = new CompletableFuture<>();
    CompletableFuture<Boolean> mayCommit = new CompletableFuture<>();
    CompletableFuture<Void> older =
        CompletableFuture.runAsync(
            () ->
                locked.fenced(() -> {
                  wallet().balance += 10;
                  hasRead.complete(true);
                  mayCommit.join();
                }),
            task -> new Thread(task, "older holder").start());
    hasRead.join();
    locks.admin().forceRelease("wallet");
    Runnable deposit =
        () -> {
          Model.Wallet wallet = wallet();
          mayCommit.complete(true);
          assertThatThrownBy(older::join).hasCauseInstanceOf(StaleFencingTokenException.class);
          wallet.balance++;
        };

    inRequest(() -> {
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
  void rowThatChangesAfterTheLock_isSeenByTheTransaction() throws Exception {
    inRequest(() -> {
      wallet();
      locked.withoutTransaction(() -> {
        meanwhile(wallet -> wallet.coins.get(0).amount = 7);
        locked.run(() -> assertThat(wallet().coins).extracting("amount").contains(7));
      });
    });
  }

  /** Without auto-commit, the query has begun a transaction on the request's connection. */
  @Test
  void queryWithoutEntities_beforeTheLock_leavesNoSnapshot() throws Exception {
    inRequest(() -> {
      entities.createQuery("SELECT count(*) FROM Wallet").getSingleResult();
      meanwhile(wallet -> wallet.balance++);
      locked.run(() -> wallet().balance++);
    });

    assertThat(stored(Model.Wallet::balance)).isEqualTo(2);
  }
}
