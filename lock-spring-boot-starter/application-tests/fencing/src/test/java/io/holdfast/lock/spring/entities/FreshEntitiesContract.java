package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spring.entities.Model.Address;
import io.holdfast.lock.spring.entities.Model.Card;
import io.holdfast.lock.spring.entities.Model.Coin;
import io.holdfast.lock.spring.entities.Model.Document;
import io.holdfast.lock.spring.entities.Model.Limit;
import io.holdfast.lock.spring.entities.Model.Person;
import io.holdfast.lock.spring.entities.Model.Purse;
import io.holdfast.lock.spring.entities.Model.Receipt;
import io.holdfast.lock.spring.entities.Model.Savings;
import io.holdfast.lock.spring.entities.Model.Seat;
import io.holdfast.lock.spring.entities.Model.Share;
import io.holdfast.lock.spring.entities.Model.ShareId;
import io.holdfast.lock.spring.entities.Model.Wallet;
import io.holdfast.lock.spring.entities.WalletApplication.Way;
import jakarta.persistence.FlushModeType;
import java.math.BigDecimal;
import java.sql.Blob;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.rowset.serial.SerialBlob;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.OptimisticLockingFailureException;

/** What happens to each kind of data that a request has loaded before its lock. */
abstract class FreshEntitiesContract extends DepositContract {

  @Test
  void changedRow_updatesTheSameObject() throws Exception {
    inRequest(
        () -> {
          Wallet early = wallet();
          meanwhile(wallet -> wallet.balance = 5);
          locked.run(() -> early.balance++);
        });

    assertThat(stored(Wallet::balance)).isEqualTo(6);
  }

  @Test
  void streamOfResults_staysOpen() throws Exception {
    inRequest(
        () -> {
          try (Stream<Coin> coins =
              entities
                  .createQuery("from " + Coin.class.getName() + " order by id", Coin.class)
                  .getResultStream()) {
            List<Integer> seen = new ArrayList<>();
            coins.forEach(coin -> locked.withoutTransaction(() -> seen.add(coin.id)));

            assertThat(seen).containsExactly(1, 2);
          }
        });
  }

  @Test
  void changedRow_isNotWrittenBack() throws Exception {
    inRequest(
        () -> {
          wallet().coins.size();
          meanwhile(wallet -> wallet.balance = addCoin(wallet, 3).amount);
          locked.withoutTransaction(() -> {});

          assertThat(statementsOf(() -> transaction.executeWithoutResult(status -> {}))).isZero();
        });
  }

  @Test
  void changedRow_updatesFormulasAndDerivedValues() throws Exception {
    inRequest(
        () -> {
          Wallet early = wallet();
          meanwhile(wallet -> wallet.balance = 5);
          locked.run(() -> {});

          assertThat(List.of(early.doubled, early.balanceAtLoad)).containsExactly(10, 5);
        });
  }

  @Test
  void changedRow_behindALoadedProxy_isSeen() throws Exception {
    inRequest(
        () -> {
          Wallet proxy = entities.getReference(Wallet.class, 1);
          assertThat(proxy.balance()).isZero();
          meanwhile(wallet -> wallet.balance = 5);

          locked.run(() -> assertThat(proxy.balance()).isEqualTo(5));
        });
  }

  @Test
  void changedRow_ofAReadOnlyEntity_isSeen() throws Exception {
    inRequest(
        () -> {
          entities.unwrap(Session.class).setReadOnly(wallet(), true);
          meanwhile(wallet -> wallet.balance = 5);

          locked.run(() -> assertThat(wallet().balance).isEqualTo(5));
        });
  }

  @Test
  void changedRow_thatTheRequestHasWrittenBefore_isSeen() throws Exception {
    inRequest(
        () -> {
          locked.run(() -> wallet().balance++);
          meanwhile(wallet -> wallet.balance++);
          locked.run(() -> wallet().balance++);
        });

    assertThat(stored(Wallet::balance)).isEqualTo(3);
  }

  @Test
  void changedRow_ofASubclass_isSeen() throws Exception {
    Savings savings = new Savings();
    savings.id = 2;
    save(savings);

    inRequest(
        () -> {
          Savings early = (Savings) entities.find(Wallet.class, 2);
          wallet();
          meanwhile(() -> entities.find(Savings.class, 2).interest = 3);

          locked.run(() -> assertThat(early.interest).isEqualTo(3));
        });
  }

  @Test
  void changedRows_withCompositeIds_areSeen() throws Exception {
    saveSharesAndSeats();

    inRequest(
        () -> {
          List<Share> shares = all(Share.class);
          List<Seat> seats = all(Seat.class);
          meanwhile(() -> all(Share.class).forEach(share -> share.amount = 3));
          meanwhile(() -> all(Seat.class).forEach(seat -> seat.price = 4));
          locked.run(() -> {});

          assertThat(shares).extracting("amount").containsExactly(3, 3);
          assertThat(seats).extracting("price").containsExactly(4, 4);
        });
  }

  @Test
  void changedAssociations_withCompositeKeys_referToManagedEntities() throws Exception {
    saveSharesAndSeats();
    save(new Document());

    inRequest(
        () -> {
          Document early = entities.find(Document.class, 0);
          meanwhile(
              () -> {
                entities.find(Document.class, 0).share = all(Share.class).get(0);
                entities.find(Document.class, 0).seat = all(Seat.class).get(0);
              });
          locked.run(() -> {});

          assertThat(List.of(early.share, early.share.id.person, early.seat))
              .allMatch(entities::contains);
        });
  }

  @Test
  void changedLazyAssociation_isLoadedByTheView() throws Exception {
    inRequest(
        () -> {
          Wallet early = wallet();
          meanwhile(wallet -> wallet.holder = entities.find(Person.class, 2));
          locked.run(() -> {});

          assertThat(early.holder.name()).isEqualTo("person 2");
        });
  }

  @Test
  void newRow_onTheOtherSideOfAOneToOne_isSeen() throws Exception {
    inRequest(
        () -> {
          Wallet early = wallet();
          meanwhile(
              wallet -> {
                Card card = new Card();
                card.wallet = wallet;
                entities.persist(card);
              });

          locked.run(() -> assertThat(early.card.wallet).isSameAs(early));
        });
  }

  @Test
  void changedEmbeddable_isSeenWithItsAssociationAndCollection() throws Exception {
    meanwhile(wallet -> wallet.address = address("Bonn"));

    inRequest(
        () -> {
          assertThat(wallet().address.bells).containsExactly("front");
          meanwhile(
              wallet -> {
                wallet.address.city = "Rome";
                wallet.address.landlord = entities.find(Person.class, 2);
                wallet.address.bells.add("back");
              });
          locked.run(() -> wallet().address.bells.add(wallet().address.landlord.name()));
          assertThat(wallet().address.city).isEqualTo("Rome");
        });

    assertThat(this.<Set<String>>stored(wallet -> Set.copyOf(wallet.address.bells)))
        .containsExactlyInAnyOrder("front", "back", "person 2");
  }

  @Test
  void changedValue_withoutEquals_isSeen() throws Exception {
    meanwhile(wallet -> wallet.credit = new Limit(1));

    inRequest(
        () -> {
          wallet();
          meanwhile(wallet -> wallet.credit.amount++);
          locked.run(() -> wallet().credit.amount++);
        });

    assertThat(this.<Integer>stored(wallet -> wallet.credit.amount)).isEqualTo(3);
  }

  @Test
  void changedLargeObjects_areSeen() throws Exception {
    Document document = new Document();
    document.text = "old";
    document.scan = new SerialBlob(new byte[1]);
    save(document);
    Blob longer = new SerialBlob(new byte[2]);

    inRequest(
        () -> {
          Document early = transaction.execute(status -> entities.find(Document.class, 0));
          meanwhile(
              () -> {
                entities.find(Document.class, 0).text = "new";
                entities.find(Document.class, 0).scan = longer;
              });

          locked.run(() -> assertThat(early.text + lengthOf(early.scan)).isEqualTo("new2"));
        });
  }

  @Test
  void changedCollectionOfEntities_keepsBothHoldersChanges() throws Exception {
    inRequest(
        () -> {
          List<Coin> early = wallet().coins;
          assertThat(early).hasSize(2);
          meanwhile(
              wallet -> {
                wallet.coins.remove(0);
                addCoin(wallet, 3);
              });
          locked.run(
              () -> {
                assertThat(early).extracting("id").containsExactly(2, 3);
                early.remove(1);
                addCoin(wallet(), 4);
              });
        });

    assertThat(jdbc.queryForList("SELECT id FROM coin", Integer.class)).containsOnly(2, 4);
  }

  @Test
  void changedCollectionsOfValues_keepBothHoldersChanges() throws Exception {
    meanwhile(wallet -> addToCollections(wallet, "a"));

    inRequest(
        () -> {
          Wallet early = wallet();
          List.of(early.tags, early.rates, early.steps).forEach(Hibernate::initialize);
          meanwhile(wallet -> addToCollections(wallet, "b"));
          locked.run(() -> addToCollections(early, "c"));
        });

    meanwhile(
        wallet -> {
          assertThat(wallet.tags).containsOnly("a1", "b2", "c3");
          assertThat(wallet.rates).isEqualTo(Map.of("sum", 3));
          assertThat(wallet.steps).containsExactly("a", "b", "c");
        });
  }

  private static void addToCollections(Wallet wallet, String step) {
    wallet.tags.add(step + (wallet.tags.size() + 1));
    wallet.rates.merge("sum", 1, Integer::sum);
    wallet.steps.add(step);
  }

  @Test
  void changedSortedSetAndIdBag_keepBothHoldersChanges() throws Exception {
    save(new Document());
    Consumer<String> sign =
        name -> {
          entities.find(Document.class, 0).authors.add(name);
          entities.find(Document.class, 0).remarks.add(name);
        };

    inRequest(
        () -> {
          transaction.executeWithoutResult(status -> sign.accept("c"));
          meanwhile(() -> sign.accept("a"));
          locked.run(() -> sign.accept("b"));

          assertThat(entities.find(Document.class, 0).authors).containsExactly("a", "b", "c");
          assertThat(entities.find(Document.class, 0).remarks).hasSize(3);
        });

    assertThat(jdbc.queryForList("SELECT remarks FROM document_remarks", String.class))
        .containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void changedManyToMany_isSeen() throws Exception {
    inRequest(
        () -> {
          assertThat(wallet().users).isEmpty();
          meanwhile(wallet -> wallet.users.add(entities.find(Person.class, 2)));

          locked.run(
              () -> assertThat(wallet().users).containsExactly(entities.find(Person.class, 2)));
        });
  }

  @Test
  void changedOrder_ofAnOrderedCollection_isSeen() throws Exception {
    inRequest(
        () -> {
          assertThat(wallet().coins).hasSize(2);
          meanwhile(wallet -> wallet.coins.get(0).amount = 9);

          locked.run(() -> assertThat(wallet().coins).extracting("id").containsExactly(2, 1));
        });
  }

  @Test
  void changedCollection_duringALoopOverIt_letsTheLoopFinish() throws Exception {
    List<Integer> visited = new ArrayList<>();

    inRequest(
        () -> {
          for (Coin coin : wallet().coins) {
            meanwhile(wallet -> addCoin(wallet, 10 + coin.id));
            locked.run(() -> visited.add(coin.id));
          }
        });

    assertThat(visited).containsExactly(1, 2);
  }

  @Test
  void filteredCollection_staysFiltered() throws Exception {
    inRequest(
        () -> {
          entities.unwrap(Session.class).enableFilter("above").setParameter("least", 1);
          assertThat(wallet().coins).hasSize(1);
          meanwhile(wallet -> addCoin(wallet, 3));

          locked.run(() -> assertThat(wallet().coins).extracting("id").containsExactly(2, 3));
        });
  }

  @Test
  void deletedRow_isNotFound() throws Exception {
    inRequest(
        () -> {
          assertThat(wallet().coins).hasSize(2);
          meanwhile(wallet -> entities.remove(wallet));

          locked.run(() -> assertThat(wallet()).isNull());
        });
  }

  @Test
  void deletedRow_whoseEntityIsChangedUnderTheLock_failsTheCommit() throws Exception {
    inRequest(
        () -> {
          Wallet early = wallet();
          meanwhile(wallet -> entities.remove(wallet));

          assertThatThrownBy(() -> locked.run(() -> early.balance++))
              .isInstanceOf(OptimisticLockingFailureException.class)
              .hasMessageContainingAll("Wallet#1", "Load the entity under the lock");
          locked.run(() -> entities.find(Person.class, 2).name = "after the failure");
        });
  }

  @Test
  void deletedRow_whoseEntityIsChangedInARolledBackTransaction_failsNoLaterCommit()
      throws Exception {
    inRequest(
        () -> {
          Wallet early = wallet();
          meanwhile(wallet -> entities.remove(wallet));
          Runnable failing =
              () -> {
                early.balance++;
                throw new ArithmeticException();
              };
          assertThatThrownBy(() -> locked.run(failing)).isInstanceOf(ArithmeticException.class);

          locked.run(() -> entities.find(Person.class, 2).name = "later");
        });

    assertThat(entities.find(Person.class, 2).name).isEqualTo("later");
  }

  /** Row-level security can hide a row from the comparison, and show it to the transaction. */
  private Person personThatTheComparisonHasMissed() {
    Person early = entities.find(Person.class, 2);
    meanwhile(() -> jdbc.update("UPDATE person SET hidden = 1 WHERE id = 2"));
    locked.withoutTransaction(() -> {});
    meanwhile(() -> jdbc.update("UPDATE person SET hidden = 0 WHERE id = 2"));
    return early;
  }

  @Test
  void missedRow_whoseEntityIsChangedAndMerged_isSaved() throws Exception {
    inRequest(
        () -> {
          Person early = personThatTheComparisonHasMissed();
          early.name = "mine";
          locked.run(() -> entities.merge(early));
        });

    assertThat(entities.find(Person.class, 2).name).isEqualTo("mine");
  }

  @Test
  void missedRow_whoseEarlierEntityIsChangedBesideANewOne_failsTheCommit() throws Exception {
    inRequest(
        () -> {
          Person early = personThatTheComparisonHasMissed();
          early.name = "mine";

          assertThatThrownBy(() -> locked.run(() -> entities.find(Person.class, 2)))
              .isInstanceOf(OptimisticLockingFailureException.class);
        });
  }

  @Test
  void deletedRow_canBeInsertedAgain() throws Exception {
    inRequest(
        () -> {
          assertThat(entities.getReference(Wallet.class, 1).balance()).isZero();
          meanwhile(wallet -> entities.remove(wallet));
          Wallet again = new Wallet();
          again.id = 1;
          again.balance = 4;
          locked.run(() -> entities.persist(again));
        });

    assertThat(stored(Wallet::balance)).isEqualTo(4);
  }

  @Test
  void deletedRow_withACascade_leavesTheOtherEntityManaged() throws Exception {
    inRequest(
        () -> {
          Wallet early = entities.find(Coin.class, 1).wallet;
          meanwhile(wallet -> wallet.coins.remove(0));
          locked.run(() -> early.balance++);
        });

    assertThat(stored(Wallet::balance)).isOne();
  }

  @Test
  void rowThatAnotherHolderHasHidden_isNotFound() throws Exception {
    inRequest(
        () -> {
          entities.find(Person.class, 2);
          meanwhile(() -> entities.find(Person.class, 2).hidden = 1);

          locked.run(() -> assertThat(entities.find(Person.class, 2)).isNull());
        });
  }

  @Test
  void rowThatTheRequestHasHidden_staysManaged() throws Exception {
    inRequest(
        () -> {
          Person person = entities.find(Person.class, 2);
          locked.run(() -> person.hidden = 1);
          locked.run(() -> person.hidden = 0);
        });

    assertThat(entities.find(Person.class, 2)).isNotNull();
  }

  @Test
  void versionedEntity_keepsItsConflict() throws Exception {
    save(new Purse());

    inRequest(
        () -> {
          Purse early = entities.find(Purse.class, 0);
          assertThat(early.coins).isEmpty();
          meanwhile(() -> entities.find(Purse.class, 0).balance++);

          assertThatThrownBy(() -> locked.run(() -> early.balance++))
              .isInstanceOf(OptimisticLockingFailureException.class);
        });
  }

  @Test
  void versionedEntity_seesTheCollectionThatItsVersionDoesNotCover() throws Exception {
    save(new Purse());

    inRequest(
        () -> {
          Purse early = entities.find(Purse.class, 0);
          assertThat(early.coins).isEmpty();
          meanwhile(() -> entities.find(Coin.class, 1).purse = entities.find(Purse.class, 0));

          locked.run(() -> assertThat(early.coins).hasSize(1));
        });
  }

  @Test
  void elementOfAVersionedEntity_withoutAVersion_isSeen() throws Exception {
    inRequest(
        () -> {
          Purse purse = savePurseWithReceipt();
          meanwhile(() -> entities.find(Receipt.class, 0).amount = 5);

          locked.run(() -> assertThat(purse.receipts.get(0).amount).isEqualTo(5));
        });
  }

  @Test
  void lazyData_staysLazyAndIsLoadedByTheView() throws Exception {
    inRequest(
        () -> {
          Wallet early = wallet();
          meanwhile(wallet -> wallet.balance++);
          locked.run(() -> {});

          assertThat(List.of(early.holder, early.coins)).noneMatch(Hibernate::isInitialized);
          assertThat(early.holder.name()).isEqualTo("person 1");
          assertThat(early.coins).hasSize(2);
        });
  }

  @Test
  void unsavedChanges_toUnchangedRows_areSavedByTheLockedMethod() throws Exception {
    meanwhile(wallet -> wallet.credit = new Limit(1));

    inRequest(
        () -> {
          wallet().note = "mine";
          wallet().tags.add("mine");
          locked.run(() -> {});
        });

    assertThat(this.<String>stored(wallet -> wallet.note + wallet.tags)).isEqualTo("mine[mine]");
  }

  @Test
  void unsavedChange_besideJsonAndALocator_isSaved() throws Exception {
    Document document = new Document();
    document.layout = new Model.Layout();
    document.scan = new SerialBlob(new byte[1]);
    save(document);

    inRequest(
        () -> {
          transaction.execute(status -> entities.find(Document.class, 0)).title = "mine";
          locked.run(() -> {});
        });

    assertThat(jdbc.queryForObject("SELECT title FROM document", String.class)).isEqualTo("mine");
  }

  @Test
  void unsavedChange_isNotSavedByTheComparison() throws Exception {
    inRequest(
        () -> {
          wallet().note = "only for the view";
          locked.withoutTransaction(() -> {});
        });

    assertThat(this.<String>stored(wallet -> wallet.note)).isNull();
  }

  @Test
  void flushMode_isTheSameAfterTheComparison() throws Exception {
    inRequest(
        () -> {
          wallet().note = "mine";
          locked.withoutTransaction(() -> {});

          assertThat(entities.getFlushMode()).isEqualTo(FlushModeType.AUTO);
        });
  }

  @Test
  void unsavedChange_ofAnElement_survivesTheUpdateOfItsOwner() throws Exception {
    inRequest(
        () -> {
          wallet().coins.get(0).amount = 7;
          meanwhile(wallet -> wallet.balance++);
          locked.run(() -> {});
        });

    assertThat(entities.find(Coin.class, 1).amount).isEqualTo(7);
  }

  @Test
  void unsavedChange_afterTheDatabaseHasRoundedAndComputedValues_isSaved() throws Exception {
    inRequest(
        () -> {
          transaction.executeWithoutResult(
              status -> {
                wallet().changed = Instant.ofEpochSecond(1_700_000_000, 123_456_789);
                wallet().fee = new BigDecimal("11.8881");
                wallet().balance = 3;
              });
          wallet().note = "mine";
          locked.run(() -> {});
        });

    assertThat(this.<String>stored(wallet -> wallet.note)).isEqualTo("mine");
  }

  @ParameterizedTest
  @EnumSource
  void unsavedChange_toAChangedRow_refusesTheCallAndReleasesTheLock(Way way) throws Exception {
    inRequest(
        () -> {
          wallet().note = "mine";
          meanwhile(wallet -> wallet.balance++);

          assertThatIllegalStateException()
              .isThrownBy(() -> controller.lock(way, () -> wallet().balance++))
              .withMessageContainingAll("Wallet#1 has an unsaved change", "Pass IDs");
          assertThat(wallet().coins).as("the view still loads lazily").hasSize(2);
        });

    assertThat(locks.admin().localLeases()).isEmpty();
    assertThat(stored(Wallet::balance)).isOne();
  }

  @Test
  void unsavedChange_toARowThatHasChangedByACent_refusesTheCall() throws Exception {
    meanwhile(wallet -> wallet.fee = new BigDecimal("11.89"));

    inRequest(
        () -> {
          wallet().note = "mine";
          meanwhile(wallet -> wallet.fee = new BigDecimal("11.90"));

          assertThatIllegalStateException().isThrownBy(() -> locked.run(() -> {}));
        });
  }

  @Test
  void unsavedChange_toADeletedRow_refusesTheCall() throws Exception {
    inRequest(
        () -> {
          wallet().note = "mine";
          meanwhile(wallet -> entities.remove(wallet));

          assertRefused("its row has been deleted");
        });
  }

  @Test
  void unsavedChange_toAChangedCollection_refusesTheCall() throws Exception {
    inRequest(
        () -> {
          wallet().tags.add("mine");
          meanwhile(wallet -> wallet.tags.add("other"));

          assertRefused("Wallet.tags#1");
        });
  }

  @Test
  void unsavedReplacement_ofAChangedCollection_refusesTheCall() throws Exception {
    inRequest(
        () -> {
          wallet().steps = new ArrayList<>(wallet().steps);
          meanwhile(wallet -> wallet.steps.add("other"));

          assertRefused("Wallet.steps#1");
        });
  }

  @Test
  void changedArray_refusesTheCall() throws Exception {
    Document document = new Document();
    document.pages = new int[] {1};
    save(document);

    inRequest(
        () -> {
          entities.find(Document.class, 0);
          locked.run(() -> {});
          meanwhile(() -> entities.find(Document.class, 0).pages[0]++);

          assertRefused("Document.pages#0");
        });
  }

  @Test
  void deletedRow_thatAVersionedEntityWouldInsertAgain_refusesTheCall() throws Exception {
    inRequest(
        () -> {
          savePurseWithReceipt();
          meanwhile(() -> entities.find(Purse.class, 0).receipts.clear());

          assertRefused("Receipt#0 has been deleted");
        });
  }

  @Test
  void call_withoutEarlierEntities_executesNoStatement() throws Exception {
    inRequest(() -> assertThat(statementsOf(() -> locked.withoutTransaction(() -> {}))).isZero());
  }

  @Test
  void call_afterOnlyVersionedEntitiesAndProxies_executesNoStatement() throws Exception {
    save(new Purse());

    inRequest(
        () -> {
          entities.find(Purse.class, 0);
          entities.getReference(Wallet.class, 1);

          assertThat(statementsOf(() -> locked.withoutTransaction(() -> {}))).isZero();
        });
  }

  @Test
  void readLockAndPermit_executeNoStatement() throws Exception {
    inRequest(
        () -> {
          wallet();

          assertThat(statementsOf(() -> locked.read(() -> locked.permit(() -> {})))).isZero();
        });
  }

  @ParameterizedTest
  @EnumSource
  void acquisition_comparesOnce(Way way) throws Exception {
    inRequest(
        () -> {
          entities.find(Person.class, 1);

          assertThat(statementsOf(() -> controller.lock(way, () -> {}))).isOne();
        });
  }

  @Test
  void nestedCall_forTheSameLock_doesNotCompareAgain() throws Exception {
    inRequest(
        () -> {
          entities.find(Person.class, 1);

          assertThat(statementsOf(() -> locked.withoutTransaction(() -> locked.run(() -> {}))))
              .isOne();
        });
  }

  @Test
  void nestedCall_forAnotherLock_seesWhatChangedUnderTheOuterLock() throws Exception {
    inRequest(
        () ->
            locked.withoutTransaction(
                () -> {
                  wallet();
                  meanwhile(wallet -> wallet.balance++);
                  locked.write(() -> wallet().balance++);
                }));

    assertThat(stored(Wallet::balance)).isEqualTo(2);
  }

  @Test
  void permittedLocks_insideATransaction_executeNoStatement() throws Exception {
    Runnable both = () -> locked.permitted(() -> locks.reentrantLock("file").lock());

    inRequest(
        () -> {
          wallet();

          assertThat(statementsOf(() -> transaction.executeWithoutResult(status -> both.run())))
              .isZero();
          locks.reentrantLock("file").unlock();
        });
  }

  @Test
  void newTransaction_insideAnotherTransaction_readsTheRowItself() throws Exception {
    inRequest(
        () -> {
          wallet();
          meanwhile(wallet -> wallet.balance++);
          transaction.executeWithoutResult(
              status -> locked.inNewTransaction(() -> wallet().balance++));
        });

    assertThat(stored(Wallet::balance)).isEqualTo(2);
  }

  @Test
  void call_after300EntitiesWithCollections_executesOneStatementForEachKind() throws Exception {
    transaction.executeWithoutResult(
        status -> {
          for (int id = 2; id <= 300; id++) {
            Wallet wallet = new Wallet();
            wallet.id = id;
            wallet.tags.add("tag");
            entities.persist(wallet);
          }
        });

    inRequest(
        () -> {
          entities
              .createQuery("FROM Wallet w LEFT JOIN FETCH w.card LEFT JOIN FETCH w.tags")
              .getResultList();

          assertThat(statementsOf(() -> locked.withoutTransaction(() -> {}))).isEqualTo(2);
        });
  }

  private void assertRefused(String problem) {
    assertThatIllegalStateException()
        .isThrownBy(() -> locked.run(() -> {}))
        .withMessageContainingAll("Lock 'wallet' is refused", problem);
  }

  private void save(Object entity) {
    transaction.executeWithoutResult(status -> entities.persist(entity));
  }

  private <T> List<T> all(Class<T> type) {
    return entities.createQuery("FROM " + type.getSimpleName(), type).getResultList();
  }

  private void saveSharesAndSeats() {
    transaction.executeWithoutResult(
        status -> {
          for (int number = 1; number <= 2; number++) {
            Share share = new Share();
            share.id = new ShareId();
            share.id.person = entities.find(Person.class, number);
            entities.persist(share);
            Seat seat = new Seat();
            seat.place = number;
            entities.persist(seat);
          }
        });
  }

  private Purse savePurseWithReceipt() {
    Purse purse = new Purse();
    purse.receipts.add(new Receipt());
    save(purse);
    return purse;
  }

  private static Address address(String city) {
    Address address = new Address();
    address.city = city;
    address.bells.add("front");
    return address;
  }

  private static long lengthOf(Blob blob) {
    try {
      return blob.length();
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }
}
