package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spring.entities.Model.Coin;
import io.holdfast.lock.spring.entities.Model.Person;
import io.holdfast.lock.spring.entities.Model.Purse;
import io.holdfast.lock.spring.entities.Model.Wallet;
import io.holdfast.lock.spring.entities.WalletApplication.Retried;
import io.holdfast.lock.spring.entities.WalletApplication.Way;
import jakarta.persistence.OptimisticLockException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;

/** Which merges under a lock are refused, and which right programs still merge. */
abstract class DetachedEntitiesContract extends WithoutRivalContract {

  @Autowired private Retried retried;

  @Test
  void retry_thatMergesTheArgumentOfARefusedCall_isRefusedAgain() throws Exception {
    AtomicInteger merges = new AtomicInteger();

    inRequest(() -> {
      Wallet early = wallet();
      early.note = "bound from the form";
      meanwhile(wallet -> wallet.balance = 5);
      Runnable deposit =
          () -> {
            merges.incrementAndGet();
            early.balance++;
            entities.merge(early);
          };

      assertMergeRefused("Wallet#1 has changed in [balance]", () -> retried.with(early, deposit));
    });

    assertThat(merges).as("the retries").hasValue(2);
    assertThat(stored(Wallet::balance)).isEqualTo(5);
  }

  @Test
  void retry_thatMergesATotalOfRefusedChildren_isRefusedAgain() throws Exception {
    save(new Purse());

    inRequest(() -> {
      Purse early = entities.find(Purse.class, 0);
      Hibernate.initialize(early.coins);
      meanwhile(() -> entities.find(Coin.class, 1).purse = entities.find(Purse.class, 0));
      Runnable count =
          () -> {
            early.balance = early.coins.size();
            entities.merge(early);
          };

      assertMergeRefused("Purse.coins#0 has other rows", () -> retried.with(early, count));
    });
  }

  /** With the version that the lookup has shown, the retry would store a second deposit. */
  @Test
  void retry_thatMergesAVersionedArgument_conflictsAgain() throws Exception {
    save(new Purse());

    inRequest(() -> {
      Purse early = entities.find(Purse.class, 0);
      meanwhile(() -> entities.find(Purse.class, 0).balance = 5);
      Runnable deposit =
          () -> {
            early.balance++;
            entities.merge(early);
          };

      assertThatThrownBy(() -> retried.with(early, deposit))
          .isInstanceOf(OptimisticLockException.class);
    });

    assertThat(entities.find(Purse.class, 0).balance).isEqualTo(5);
  }

  @Test
  void retry_thatPassesAnId_succeeds() throws Exception {
    inRequest(() -> {
      Hibernate.initialize(wallet().coins);
      meanwhile(wallet -> wallet.balance = addCoin(wallet, 5).amount);

      retried.with(1, () -> wallet().balance += wallet().coins.size());
    });

    assertThat(stored(Wallet::balance)).isEqualTo(8);
  }

  /** Spring Data clears the session after a query with {@code clearAutomatically}. */
  @ParameterizedTest
  @EnumSource
  void merge_afterAClear_ofAChangedRow_isRefused(Way way) throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> wallet.balance = 5);

      assertMergeRefused(
          "Wallet#1 has changed in [balance]",
          () -> controller.lock(way, () -> clearAndDeposit(early)));
    });

    assertThat(stored(Wallet::balance)).isEqualTo(5);
  }

  @Test
  void merge_afterAClear_thatWouldDeleteAnotherHoldersChild_isRefused() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      Hibernate.initialize(early.coins);
      meanwhile(wallet -> addCoin(wallet, 3));

      assertMergeRefused("Wallet.coins#1", () -> locked.run(() -> clearAndDeposit(early)));
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"lookup", "argument", "refresh"})
  void merge_afterAClear_ofARowThatOnlyTheHolderHasChangedSinceItsRead_isSaved(String read)
      throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> wallet.balance = 5);

      locked.with(
          read.equals("argument") ? early : null,
          () -> {
            if (read.equals("lookup")) {
              wallet();
            } else if (read.equals("refresh")) {
              entities.refresh(early);
            }
            entities.createQuery("UPDATE Wallet SET note = 'mine'").executeUpdate();
            early.note = "mine";
            clearAndDeposit(early);
          });
    });

    assertThat(stored(Wallet::balance)).isEqualTo(6);
  }

  private void clearAndDeposit(Wallet early) {
    entities.clear();
    early.balance++;
    entities.merge(early);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void put_replacesTheRow(boolean hasRival) throws Exception {
    inRequest(() -> {
      wallet();
      if (hasRival) {
        meanwhile(() -> entities.find(Person.class, 2).name = "other");
      }

      locked.run(() -> entities.merge(body(2)));
    });

    assertThat(entities.find(Person.class, 2).name).isEqualTo("mine");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void upsert_withAnAssignedId_storesTheRow(boolean hasRival) throws Exception {
    inRequest(() -> {
      wallet();
      assertThat(entities.find(Person.class, 3)).isNull();
      if (hasRival) {
        meanwhile(() -> entities.merge(body(3)).name = "other");
      }

      locked.run(() -> entities.merge(body(3)));
    });

    assertThat(entities.find(Person.class, 3).name).isEqualTo("mine");
  }

  private static Person body(int id) {
    Person person = new Person();
    person.id = id;
    person.name = "mine";
    return person;
  }

  /** The purse stands for a user, whom the login has loaded and then updated by a query. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void login_thatRaisesTheUsersVersion_failsNoLockedCall(boolean hasRival) throws Exception {
    save(new Purse());

    inRequest(() -> {
      Purse user = entities.find(Purse.class, 0);
      Hibernate.initialize(user.receipts);
      jdbc.update("UPDATE purse SET version = version + 1, balance = 1");
      wallet();
      if (hasRival) {
        meanwhile(wallet -> wallet.balance++);
      }

      locked.with(user, () -> wallet().balance += all(Purse.class).size());
    });

    assertThat(stored(Wallet::balance)).isEqualTo(hasRival ? 2 : 1);
  }

  /** The failed item has been flushed, so Hibernate takes its values for the stored ones. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void import_thatContinuesAfterAFailedItem_savesTheOthers(boolean hasRival) throws Exception {
    inRequest(() -> {
      Wallet progress = wallet();
      List.of(progress.coins, progress.tags).forEach(Hibernate::initialize);
      for (int id = 11; id <= 14; id++) {
        int item = id;
        if (hasRival) {
          meanwhile(() -> entities.find(Person.class, 2).name = "other " + item);
        }
        try {
          locked.run(() -> importItem(progress, item));
        } catch (ArithmeticException expected) {
          progress.tags.remove("item " + item);
        }
      }
    });

    assertThat(all(Person.class)).extracting("id").containsOnly(1, 2, 11, 13, 14);
    assertThat(this.<Set<String>>stored(wallet -> Set.copyOf(wallet.tags)))
        .containsOnly("item 11", "item 13", "item 14");
  }

  private void importItem(Wallet progress, int item) {
    entities.persist(body(item));
    progress.balance = item;
    progress.tags.add("item " + item);
    entities.merge(progress);
    entities.flush();
    if (item == 12) {
      throw new ArithmeticException();
    }
  }

  /** A repository translates this exception, but the entity manager does not. */
  private static void assertMergeRefused(String problem, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(OptimisticLockException.class)
        .hasMessageContainingAll(problem, "Pass IDs");
  }
}
