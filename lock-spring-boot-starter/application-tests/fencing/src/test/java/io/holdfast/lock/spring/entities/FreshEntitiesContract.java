package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.entities.Model.Address;
import io.holdfast.lock.spring.entities.Model.Balance;
import io.holdfast.lock.spring.entities.Model.Card;
import io.holdfast.lock.spring.entities.Model.Coin;
import io.holdfast.lock.spring.entities.Model.Document;
import io.holdfast.lock.spring.entities.Model.Limit;
import io.holdfast.lock.spring.entities.Model.Page;
import io.holdfast.lock.spring.entities.Model.Person;
import io.holdfast.lock.spring.entities.Model.Purse;
import io.holdfast.lock.spring.entities.Model.Receipt;
import io.holdfast.lock.spring.entities.Model.Savings;
import io.holdfast.lock.spring.entities.Model.Seat;
import io.holdfast.lock.spring.entities.Model.Share;
import io.holdfast.lock.spring.entities.Model.ShareId;
import io.holdfast.lock.spring.entities.Model.Stamp;
import io.holdfast.lock.spring.entities.Model.Vote;
import io.holdfast.lock.spring.entities.Model.Voucher;
import io.holdfast.lock.spring.entities.Model.Wallet;
import io.holdfast.lock.spring.entities.WalletApplication.Way;
import jakarta.persistence.EntityManager;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.Tuple;
import java.math.BigDecimal;
import java.sql.Blob;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.rowset.serial.SerialBlob;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.query.SelectionQuery;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.orm.jpa.EntityManagerProxy;

/**
 * What happens to each kind of data that a request has loaded before its lock, if another holder
 * has changed the rows.
 */
abstract class FreshEntitiesContract extends DetachedEntitiesContract {

  @ParameterizedTest
  @MethodSource("lookups")
  void lookup_ofAChangedRow_updatesTheSameObject(Function<EntityManager, Object> lookup)
      throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> wallet.balance = 5);
      locked.run(() -> {
        assertThat(lookup.apply(entities)).isSameAs(early);
        early.balance++;
      });
    });

    assertThat(stored(Wallet::balance)).isEqualTo(6);
  }

  static Stream<Named<Function<EntityManager, Object>>> lookups() {
    String all = "FROM Wallet";
    return Stream.of(
        named("find", jpa -> jpa.find(Wallet.class, 1)),
        named("reference", jpa -> jpa.getReference(Wallet.class, 1)),
        named("list", jpa -> jpa.createQuery(all).setMaxResults(1).getResultList().get(0)),
        named("single result", jpa -> jpa.createQuery(all).getSingleResult()),
        named("stream", jpa -> jpa.createQuery(all).getResultStream().toArray()[0]),
        named(
            "tuple",
            jpa ->
                jpa.createQuery("SELECT w, 1 FROM Wallet w", Tuple.class).getSingleResult().get(0)),
        named(
            "map",
            jpa -> {
              String query = "SELECT new map(w AS it) FROM Wallet w";
              return ((Map<?, ?>) jpa.createQuery(query).getSingleResult()).get("it");
            }),
        named(
            "lists",
            jpa -> {
              String query = "SELECT new list(w, 1) FROM Wallet w";
              return ((List<?>) jpa.createQuery(query).getResultList().get(0)).get(0);
            }),
        named(
            "scroll",
            jpa -> {
              try (var rows = jpa.unwrap(Session.class).createQuery(all, Wallet.class).scroll()) {
                return rows.next() ? rows.get() : null;
              }
            }),
        named(
            "unwrapped query",
            jpa -> jpa.createQuery(all).unwrap(SelectionQuery.class).uniqueResult()),
        named(
            "session of the thread, as getCurrentSession gets it",
            jpa ->
                ((EntityManagerProxy) jpa)
                    .getTargetEntityManager()
                    .unwrap(Session.class)
                    .find(Wallet.class, 1)),
        named("reference of a result", jpa -> jpa.find(Coin.class, 1).wallet),
        named(
            "Hibernate's query",
            jpa ->
                jpa.unwrap(Session.class).createSelectionQuery(all, Wallet.class).uniqueResult()));
  }

  @ParameterizedTest
  @MethodSource("io.holdfast.lock.spring.entities.HibernateLookups#all")
  void eachMethodOfHibernate_seesTheChangedRow(Function<Session, Page> lookup) throws Exception {
    save(new Page());

    inRequest(() -> {
      entities.find(Page.class, 0);
      meanwhile(() -> entities.find(Page.class, 0).words = 5);
      Session session = entities.unwrap(Session.class);

      locked.run(() -> assertThat(lookup.apply(session).words).isEqualTo(5));
    });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM person WHERE id = 2 FOR UPDATE",
        "select id, name as name, hidden from person where id = 2",
        "SELECT p.* FROM wallet w JOIN person p ON p.id = w.id + 1"
      })
  void nativeQuery_ofPlainColumns_seesTheChangedRow(String sql) throws Exception {
    inRequest(() -> {
      Person early = entities.find(Person.class, 2);
      meanwhile(() -> entities.find(Person.class, 2).name = "new");
      locked.run(() -> entities.createNativeQuery(sql, Person.class).getSingleResult());

      assertThat(early.name).isEqualTo("new");
    });
  }

  @Test
  void view_ofAChangedRow_isSeen() throws Exception {
    inRequest(() -> {
      entities.find(Balance.class, 1);
      meanwhile(wallet -> wallet.balance = 5);

      locked.run(() -> assertThat(all(Balance.class).getFirst().amount).isEqualTo(5));
    });
  }

  @Test
  void view_ofAChangedRow_withAMaskedValue_isRefused() throws Exception {
    inRequest(() -> {
      entities.find(Balance.class, 1).note = "****";
      meanwhile(wallet -> wallet.note = "new");

      assertRefused("Balance#1 has an unsaved change", () -> locked.run(() -> all(Balance.class)));
    });
  }

  @ParameterizedTest
  @ValueSource(classes = {Share.class, Vote.class})
  void parent_inACompositeId_isSeen(Class<?> child) throws Exception {
    saveSharesAndSeats();
    meanwhile(() -> jdbc.update("INSERT INTO vote (person_id, ballot) VALUES (2, 0)"));

    inRequest(() -> {
      Person early = entities.find(Person.class, 2);
      meanwhile(() -> entities.find(Person.class, 2).name = "new");
      locked.run(() -> all(child));

      assertThat(early.name).isEqualTo("new");
    });
  }

  @Test
  void children_ofAParentWhoseRowHasChanged_areSeen() throws Exception {
    inRequest(() -> {
      Hibernate.initialize(wallet().coins);
      meanwhile(wallet -> wallet.balance = 1 + (wallet.coins.get(1).amount = 7));

      locked.run(() ->
          assertThat(entities.find(Coin.class, 1).wallet.coins)
              .extracting("amount")
              .containsExactly(1, 7));
    });
  }

  @Test
  void newChild_ofAParentWhoseRowHasChanged_isRefusedAtEachAttempt() throws Exception {
    inRequest(() -> {
      Hibernate.initialize(wallet().coins);
      meanwhile(wallet -> wallet.balance = addCoin(wallet, 3).amount);
      Runnable findChild = () -> entities.find(Coin.class, 1);

      assertRefused("Wallet.coins#1", () -> locked.withoutTransaction(findChild));
      assertRefused("Wallet.coins#1", () -> locked.withoutTransaction(findChild));
    });
  }

  @Test
  void lookup_afterTheCallersCommit_seesTheChangedRow_andLeavesItsCollectionsToTheNextLock()
      throws Exception {
    inRequest(() -> {
      Hibernate.initialize(wallet().coins);
      meanwhile(wallet -> wallet.balance = addCoin(wallet, 3).amount);

      afterACommit(() -> locked.readOnly(() -> assertThat(wallet().balance).isEqualTo(3)));

      assertRefused("Wallet.coins#1", () -> locked.run(() -> entities.find(Coin.class, 1)));
    });
  }

  @Test
  void lookup_afterTheCallersCommit_isNeverRefused() throws Exception {
    inRequest(() -> {
      entities.unwrap(Session.class).setReadOnly(wallet(), true);
      meanwhile(wallet -> wallet.balance = 3);

      afterACommit(() -> locked.readOnly(() -> assertThat(wallet().balance).isZero()));
    });
  }

  @Test
  void collection_ofAParent_thatTheQueryItselfLoads_showsTheChangedRows() throws Exception {
    String query = "FROM Coin c JOIN FETCH c.wallet w JOIN FETCH w.coins WHERE c.id = 1";

    inRequest(() -> {
      Coin sibling = entities.find(Coin.class, 2);
      meanwhile(() -> entities.find(Coin.class, 2).amount = 20);
      locked.run(() -> entities.createQuery(query).getResultList());

      assertThat(sibling.amount).isEqualTo(20);
    });
  }

  @Test
  void lookup_underAnAnnotatedReadLock_seesTheChangedRow() throws Exception {
    inRequest(() -> {
      wallet();
      meanwhile(wallet -> wallet.balance = 5);

      locked.read(() -> assertThat(wallet().balance).isEqualTo(5));
    });
  }

  @Test
  void lazyLoading_ofAnEarlierEntity_seesTheChangedRow() throws Exception {
    inRequest(() -> {
      Wallet early = entities.find(Coin.class, 1).wallet;
      meanwhile(wallet -> wallet.coins.get(0).amount = 0);

      locked.run(() -> assertThat(early.coins).extracting("amount").containsExactly(0, 2));
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lazyLoading_ofABatchOfCollections_seesTheChangedRowsInEach(boolean bySubselect)
      throws Exception {
    saveSecondWallet();

    inRequest(() -> {
      entities.unwrap(Session.class).setFetchBatchSize(bySubselect ? 1 : 10);
      entities.unwrap(Session.class).setSubselectFetchingEnabled(bySubselect);
      all(Wallet.class);
      Wallet first = entities.find(Coin.class, 1).wallet;
      Wallet second = entities.find(Coin.class, 3).wallet;
      meanwhile(() -> entities.find(Coin.class, 3).amount = 7);

      locked.run(() -> {
        assertThat(first.coins).hasSize(2);
        assertThat(Hibernate.isInitialized(second.coins)).isTrue();
        assertThat(second.coins).extracting("amount").containsExactly(7);
      });
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void loading_ofABatchOfProxies_seesTheChangedRowsThatEachRefersTo(boolean isLazy)
      throws Exception {
    saveSecondWallet();

    inRequest(() -> {
      entities.unwrap(Session.class).setFetchBatchSize(10);
      all(Wallet.class);
      Coin first = entities.getReference(Coin.class, 1);
      Coin second = entities.getReference(Coin.class, 3);
      meanwhile(() -> entities.find(Wallet.class, 2).balance = 5);

      locked.run(() -> {
        Hibernate.initialize(isLazy ? first : entities.find(Coin.class, 1));
        assertThat(Hibernate.unproxy(second, Coin.class).wallet.balance).isEqualTo(5);
      });
    });
  }

  private void saveSecondWallet() {
    Wallet second = new Wallet();
    second.id = 2;
    addCoin(second, 3);
    save(second);
  }

  @Test
  void query_whoseConstructorGetsAnEntityWithAChangedRow_isRefused() throws Exception {
    String query = "SELECT new %s(w) FROM Wallet w".formatted(Model.Summary.class.getName());
    Runnable summarize = () -> entities.createQuery(query).getResultList();

    inRequest(() -> {
      wallet();
      locked.run(summarize);
      meanwhile(wallet -> wallet.balance = 5);

      assertRefused("Wallet#1 has changed in [balance]", () -> locked.run(summarize));
    });
  }

  @Test
  void query_whoseResultTypeGetsAVersionedEntityWithAChangedRow_isRefused() throws Exception {
    record Paid(Purse purse, Integer id) {}
    save(new Purse());
    Runnable query =
        () -> entities.createQuery("SELECT p, p.id FROM Purse p", Paid.class).getResultList();

    inRequest(() -> {
      entities.find(Purse.class, 0);
      locked.run(query);
      meanwhile(() -> entities.find(Purse.class, 0).balance++);

      assertRefused("Purse#0 has changed in [balance]", () -> locked.run(query));
    });
  }

  @Test
  void arguments_inAList_areLookedUp() throws Exception {
    inRequest(() -> {
      List<Coin> early = all(Coin.class);
      meanwhile(() -> all(Coin.class).forEach(coin -> coin.amount = 7));

      locked.with(early, () -> assertThat(early).extracting("amount").containsOnly(7));
    });
  }

  @Test
  void argument_whoseRowTheMethodUpdatesByAQuery_isNotRefused() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> wallet.balance = 5);
      locked.with(early, () -> jdbc.update("UPDATE wallet SET balance = ?", early.balance + 1));
    });

    assertThat(stored(Wallet::balance)).isEqualTo(6);
  }

  @Test
  void argument_whoseRowIsDeleted_isRefused() throws Exception {
    inRequest(() -> {
      Person early = entities.find(Person.class, 2);
      meanwhile(() -> jdbc.update("DELETE FROM person WHERE id = 2"));

      assertRefused("Person#2 has been deleted", () -> locked.with(early, () -> {}));
    });
  }

  @ParameterizedTest
  @EnumSource
  void write_withoutALookup_ofAChangedRow_isRefused(Way way) throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> wallet.balance = 5);

      assertRefused(
          "Wallet#1 has changed in [balance]", () -> controller.lock(way, () -> early.balance++));
    });

    assertThat(stored(Wallet::balance)).isEqualTo(5);
  }

  @Test
  void write_thatIsFlushedAfterTheRelease_ofAChangedRow_isRefused() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      locked.withoutTransaction(() -> {
        transaction.execute(status -> wallet());
        early.balance++;
      });
      Runnable work =
          () -> {
            jdbc.queryForList("SELECT id FROM wallet"); // Takes a snapshot on MariaDB.
            meanwhile(wallet -> wallet.balance = 5);
          };

      assertRefused(
          "Wallet#1 has changed", () -> transaction.executeWithoutResult(status -> work.run()));
    });
  }

  @ParameterizedTest
  @EnumSource
  void write_thatBeginsAfterTheRelease_isNotChecked(Way way) throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      controller.lock(way, () -> {});
      meanwhile(wallet -> wallet.balance = 5);
      transaction.executeWithoutResult(status -> wallet().note = "balance " + early.balance);
    });

    assertThat(this.<String>stored(wallet -> wallet.note)).isEqualTo("balance 0");
  }

  @Test
  void lookup_afterAReservation_isFreshForTheRestOfTheRequest() throws Exception {
    inRequest(() -> {
      wallet();
      meanwhile(wallet -> wallet.balance = 5);
      assertThat(locks.lock("seat").tryReserve("ann", Duration.ofMinutes(1))).isTrue();
      locked.run(() -> {}); // The end of another lock changes nothing.

      transaction.executeWithoutResult(status -> wallet().balance++);
    });

    assertThat(stored(Wallet::balance)).isEqualTo(6);
  }

  @Test
  void lookup_afterOnePartOfAMultiLockIsReleased_isStillFresh() throws Exception {
    inRequest(() -> {
      wallet();
      meanwhile(wallet -> wallet.balance = 5);
      try (Lease both = locks.multiLock(List.of("a", "wallet")).acquire()) {
        both.parts().get(0).release();

        assertThat(wallet().balance).isEqualTo(5);
      }
    });
  }

  @Test
  void removal_withoutALookup_ofAChangedRow_isRefused() throws Exception {
    inRequest(() -> {
      Person early = entities.find(Person.class, 2);
      meanwhile(() -> entities.find(Person.class, 2).name = "new");

      assertThatThrownBy(() -> locked.run(() -> entities.remove(early)))
          .isInstanceOf(OptimisticLockException.class)
          .hasMessageContaining("Person#2 has changed");
    });
  }

  @Test
  void writes_withoutALookup_whoseLastRowHasChanged_areRefused() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      List<Coin> coins = List.copyOf(early.coins);
      meanwhile(() -> entities.find(Coin.class, 2).amount = 7);
      Runnable change =
          () -> {
            early.balance++;
            coins.forEach(coin -> coin.amount++);
          };

      assertRefused("Coin#2 has changed in [amount]", () -> locked.run(change));
    });
  }

  @Test
  void merge_thatRepeatsTheOutdatedValues_isRefused() throws Exception {
    inRequest(() -> {
      Person again = new Person();
      again.id = 2;
      again.name = entities.find(Person.class, 2).name;
      meanwhile(() -> jdbc.update("DELETE FROM person WHERE id = 2"));

      assertThatThrownBy(() -> locked.run(() -> entities.merge(again)))
          .isInstanceOf(OptimisticLockException.class)
          .hasMessageContaining("Person#2 has been deleted");
    });
  }

  @Test
  void merge_ofAnEarlierEntityThatIsSetToItsOutdatedValue_isRefused() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> wallet.balance = 5);
      Runnable reset =
          () -> {
            early.balance = 0;
            entities.merge(early);
          };

      assertThatThrownBy(() -> locked.run(reset))
          .isInstanceOf(OptimisticLockException.class)
          .hasMessageContaining("Wallet#1 has changed in [balance]");
    });
  }

  @Test
  void streamOfResults_staysOpen() throws Exception {
    inRequest(() -> {
      try (Stream<Coin> coins =
          entities
              .createQuery("from " + Coin.class.getName() + " order by id", Coin.class)
              .getResultStream()) {
        List<Integer> seen = new ArrayList<>();
        coins.forEach(coin ->
            locked.withoutTransaction(() -> seen.add(entities.find(Coin.class, coin.id).id)));

        assertThat(seen).containsExactly(1, 2);
      }
    });
  }

  @Test
  void changedRow_isNotWrittenBack() throws Exception {
    inRequest(() -> {
      wallet();
      meanwhile(wallet -> wallet.balance = 3);
      locked.run(this::wallet);

      assertThat(statementsOf(() -> transaction.executeWithoutResult(status -> {}))).isZero();
    });
  }

  @Test
  void changedRow_updatesFormulasAndDerivedValues() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> wallet.balance = 5);
      locked.run(this::wallet);

      assertThat(List.of(early.doubled, early.balanceAtLoad)).containsExactly(10, 5);
    });
  }

  @Test
  void changedRow_behindALoadedProxy_isSeen() throws Exception {
    inRequest(() -> {
      Wallet proxy = entities.getReference(Wallet.class, 1);
      assertThat(proxy.balance()).isZero();
      meanwhile(wallet -> wallet.balance = 5);

      locked.with(proxy, () -> assertThat(proxy.balance()).isEqualTo(5));
    });
  }

  @Test
  void changedRow_ofAReadOnlyEntity_isRefused() throws Exception {
    inRequest(() -> {
      entities.unwrap(Session.class).setReadOnly(wallet(), true);
      locked.run(this::wallet);
      meanwhile(wallet -> wallet.balance = 5);

      assertRefused("Wallet#1 is read-only", () -> locked.run(this::wallet));
    });
  }

  @Test
  void changedRow_thatTheRequestHasWrittenBefore_isSeen() throws Exception {
    inRequest(() -> {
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

    inRequest(() -> {
      Savings early = (Savings) entities.find(Wallet.class, 2);
      wallet();
      meanwhile(() -> entities.find(Savings.class, 2).interest = 3);

      locked.run(() -> all(Wallet.class));

      assertThat(early.interest).isEqualTo(3);
    });
  }

  @Test
  void changedRows_withCompositeIds_areSeen() throws Exception {
    saveSharesAndSeats();

    inRequest(() -> {
      List<Share> shares = all(Share.class);
      List<Seat> seats = all(Seat.class);
      meanwhile(() -> all(Share.class).forEach(share -> share.amount = 3));
      meanwhile(() -> all(Seat.class).forEach(seat -> seat.price = 4));
      locked.run(() -> List.of(Share.class, Seat.class).forEach(this::all));

      assertThat(shares).extracting("amount").containsExactly(3, 3);
      assertThat(seats).extracting("price").containsExactly(4, 4);
    });
  }

  @Test
  void changedAssociations_withCompositeKeys_referToManagedEntities() throws Exception {
    saveSharesAndSeats();
    save(new Document());

    inRequest(() -> {
      Document early = entities.find(Document.class, 0);
      meanwhile(() -> {
        entities.find(Document.class, 0).share = all(Share.class).get(0);
        entities.find(Document.class, 0).seat = all(Seat.class).get(0);
      });
      locked.with(early, () -> {});

      assertThat(List.of(early.share, early.share.id.person, early.seat))
          .allMatch(entities::contains);
    });
  }

  @Test
  void changedLazyAssociation_isLoadedByTheView() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> wallet.holder = entities.find(Person.class, 2));
      locked.run(this::wallet);

      assertThat(early.holder.name()).isEqualTo("person 2");
    });
  }

  @Test
  void newRow_onTheOtherSideOfAOneToOne_isSeen() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> {
        Card card = new Card();
        card.wallet = wallet;
        entities.persist(card);
      });

      locked.run(() -> assertThat(wallet().card.wallet).isSameAs(early));
    });
  }

  @Test
  void changedEmbeddable_isSeenWithItsAssociationAndCollection() throws Exception {
    meanwhile(wallet -> wallet.address = address("Bonn"));

    inRequest(() -> {
      assertThat(wallet().address.city).isEqualTo("Bonn");
      meanwhile(wallet -> {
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
  void changedEmbeddable_whoseFormerObjectIsChanged_isRefused() throws Exception {
    meanwhile(wallet -> wallet.address = address("Bonn"));

    inRequest(() -> {
      Address early = wallet().address;
      meanwhile(wallet -> wallet.address.city = "Rome");
      Runnable work =
          () -> {
            wallet();
            early.city += " Nord";
          };

      assertRefused("Wallet#1 was changed after a lookup", () -> locked.run(work));
      locked.run(() -> wallet().balance++);
    });
  }

  @Test
  void changedHashCode_ofAnElementOfASet_isRefused() throws Exception {
    meanwhile(wallet -> addStamp(wallet, null));

    inRequest(() -> {
      assertThat(wallet().stamps).hasSize(1);
      meanwhile(() -> entities.find(Stamp.class, 0).made = Instant.ofEpochSecond(1_700_000_000));

      assertRefused("Wallet.stamps no longer finds it", () -> locked.run(this::wallet));
    });
  }

  @Test
  void changedValue_withoutEquals_isSeen() throws Exception {
    meanwhile(wallet -> wallet.credit = new Limit(1));

    inRequest(() -> {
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

    inRequest(() -> {
      Document early = transaction.execute(status -> entities.find(Document.class, 0));
      meanwhile(() -> {
        entities.find(Document.class, 0).text = "new";
        entities.find(Document.class, 0).scan = longer;
      });

      locked.with(early, () -> assertThat(early.text + lengthOf(early.scan)).isEqualTo("new2"));
    });
  }

  @ParameterizedTest
  @MethodSource("changesOfCollections")
  void changedCollection_isRefusedByALookupAndStaysAsItIs(Consumer<Wallet> change)
      throws Exception {
    meanwhile(wallet -> List.of("a", "b").forEach(step -> addToCollections(wallet, step)));

    inRequest(() -> {
      Wallet early = wallet();
      List.of(early.coins, early.tags, early.rates, early.steps, early.users)
          .forEach(Hibernate::initialize);
      String before =
          List.of(early.coins, early.tags, early.rates, early.steps, early.users).toString();
      meanwhile(change);

      assertRefused("#1 has other rows", () -> locked.withoutTransaction(this::wallet));
      assertThat(List.of(early.coins, early.tags, early.rates, early.steps, early.users))
          .hasToString(before);
    });
  }

  static Stream<Named<Consumer<Wallet>>> changesOfCollections() {
    return Stream.of(
        named("new child", wallet -> addCoin(wallet, 3)),
        named("removed child", wallet -> wallet.coins.remove(0)),
        named("set", wallet -> wallet.tags.add("c")),
        named("map", wallet -> wallet.rates.put("sum", 9)),
        named("order of a list", wallet -> Collections.reverse(wallet.steps)),
        named("many-to-many", wallet -> wallet.users.add(wallet.holder)));
  }

  @Test
  void newChild_thatTheRequestHasLoadedAfterItsParentsCollection_isRefused() throws Exception {
    inRequest(() -> {
      assertThat(wallet().coins).hasSize(2);
      meanwhile(wallet -> addCoin(wallet, 3));
      assertThat(all(Coin.class)).hasSize(3);

      assertRefused("Wallet.coins#1", () -> locked.run(this::wallet));
    });
  }

  @Test
  void changedBag_withTheSameDistinctElements_isRefused() throws Exception {
    meanwhile(wallet -> wallet.labels.addAll(List.of("a", "a", "b")));

    inRequest(() -> {
      Hibernate.initialize(wallet().labels);
      meanwhile(wallet -> wallet.labels.set(wallet.labels.indexOf("a"), "b"));

      assertRefused("Wallet.labels#1", () -> locked.run(this::wallet));
    });
  }

  @Test
  void changedCollections_thatAreLoadedUnderTheLock_keepBothHoldersChanges() throws Exception {
    meanwhile(wallet -> addToCollections(wallet, "a"));

    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> addToCollections(wallet, "b"));
      locked.run(() -> addToCollections(early, "c"));
    });

    meanwhile(wallet -> {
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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changedSortedSetOrIdBag_isRefused(boolean isSet) throws Exception {
    save(new Document());

    inRequest(() -> {
      Function<Document, Collection<String>> names =
          document -> isSet ? document.authors : document.remarks;
      Consumer<String> sign = name -> names.apply(entities.find(Document.class, 0)).add(name);
      transaction.executeWithoutResult(status -> sign.accept("a"));
      locked.run(() -> sign.accept("b"));
      meanwhile(() -> sign.accept("c"));

      assertRefused("#0 has other rows", () -> locked.run(() -> sign.accept("d")));
    });
  }

  @Test
  void write_withoutALookup_ofAChangedCollection_isRefused() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      assertThat(early.steps).isEmpty();
      meanwhile(wallet -> wallet.steps.add("other"));

      assertRefused("Wallet.steps#1", () -> locked.run(() -> early.steps.add("mine")));
    });
  }

  @Test
  void changedOrder_ofAnOrderedCollection_isRefused() throws Exception {
    inRequest(() -> {
      assertThat(wallet().coins).hasSize(2);
      meanwhile(wallet -> wallet.coins.get(0).amount = 9);

      assertRefused("Wallet.coins#1 has another order", () -> locked.run(this::wallet));
    });
  }

  @Test
  void changedCollection_duringALoopOverIt_letsTheLoopFinish() throws Exception {
    List<Integer> visited = new ArrayList<>();

    inRequest(() -> {
      for (Coin coin : wallet().coins) {
        meanwhile(wallet -> addCoin(wallet, 10 + coin.id));
        locked.run(() -> visited.add(entities.find(Coin.class, coin.id).id));
      }
    });

    assertThat(visited).containsExactly(1, 2);
  }

  @Test
  void filteredCollection_staysFiltered() throws Exception {
    inRequest(() -> {
      entities.unwrap(Session.class).enableFilter("above").setParameter("least", 1);
      assertThat(wallet().coins).hasSize(1);

      locked.run(() -> assertThat(wallet().coins).extracting("id").containsExactly(2));
    });
  }

  @Test
  void deletedRow_isNotFound() throws Exception {
    inRequest(() -> {
      assertThat(wallet().coins).hasSize(2);
      meanwhile(wallet -> entities.remove(wallet));

      locked.run(() -> assertThat(wallet()).isNull());
    });
  }

  @Test
  void deletedRow_whoseEntityIsChangedUnderTheLock_failsTheCommit() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> entities.remove(wallet));

      assertRefused("Wallet#1 has been deleted", () -> locked.run(() -> early.balance++));
      locked.run(() -> entities.find(Person.class, 2).name = "after the failure");
    });
  }

  @Test
  void deletedRow_whoseEntityIsChangedInARolledBackTransaction_failsNoLaterCommit()
      throws Exception {
    inRequest(() -> {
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

  @Test
  void deletedRow_withACascade_leavesTheOtherEntityManaged() throws Exception {
    inRequest(() -> {
      Wallet early = entities.find(Coin.class, 1).wallet;
      meanwhile(wallet -> wallet.coins.remove(0));
      locked.run(() -> early.balance += entities.find(Coin.class, 1) == null ? 1 : 0);
    });

    assertThat(stored(Wallet::balance)).isOne();
  }

  @Test
  void rowThatAnotherHolderHasHidden_isNotFound() throws Exception {
    inRequest(() -> {
      entities.find(Person.class, 2);
      meanwhile(() -> entities.find(Person.class, 2).hidden = 1);

      locked.run(() -> assertThat(entities.find(Person.class, 2)).isNull());
    });
  }

  @Test
  void rowThatAnotherHolderHasRemovedByAnUpdate_isNotFound() throws Exception {
    save(new Voucher());

    inRequest(() -> {
      entities.find(Voucher.class, 0);
      meanwhile(() -> entities.remove(entities.find(Voucher.class, 0)));

      locked.run(() -> {
        assertThat(entities.find(Voucher.class, 0)).isNull();
        assertThat(entities.find(Voucher.class, 0)).as("the second time").isNull();
      });
    });
  }

  @Test
  void rowThatTheRequestHasHidden_staysManaged() throws Exception {
    inRequest(() -> {
      Person person = entities.find(Person.class, 2);
      locked.run(() -> person.hidden = 1);
      locked.run(() -> entities.find(Person.class, 2).hidden = 0);
    });

    assertThat(entities.find(Person.class, 2)).isNotNull();
  }

  /** The code may compare the version with that of an If-Match header before it acts. */
  @Test
  void versionedEntity_showsTheStoredValuesAndVersion() throws Exception {
    save(new Purse());

    inRequest(() -> {
      Purse early = entities.find(Purse.class, 0);
      meanwhile(() -> entities.find(Purse.class, 0).balance++);
      locked.run(() -> entities.find(Purse.class, 0));

      assertThat(early).extracting("balance", "version").containsExactly(1, 1);
    });
  }

  @Test
  void versionedEntity_whoseVersionShowsANewElement_isRefused() throws Exception {
    save(new Purse());

    inRequest(() -> {
      Purse early = entities.find(Purse.class, 0);
      assertThat(early.receipts).isEmpty();
      meanwhile(() -> entities.find(Purse.class, 0).receipts.add(new Receipt()));

      assertRefused("Purse.receipts#0", () -> locked.with(early, () -> {}));
    });
  }

  @Test
  void versionedEntity_keepsItsConflict() throws Exception {
    save(new Purse());

    inRequest(() -> {
      Purse early = entities.find(Purse.class, 0);
      assertThat(early.coins).isEmpty();
      meanwhile(() -> entities.find(Purse.class, 0).balance++);

      assertThatThrownBy(() -> locked.run(() -> entities.find(Purse.class, 0).balance++))
          .isInstanceOf(OptimisticLockingFailureException.class);
    });
  }

  @Test
  void versionedEntity_whoseRowHasChangedWithoutItsVersion_isNotWritten() throws Exception {
    save(new Purse());

    inRequest(() -> {
      Purse early = entities.find(Purse.class, 0);
      meanwhile(() -> jdbc.update("UPDATE purse SET balance = 5"));

      assertRefused("Purse#0 has changed in [balance]", () -> locked.run(() -> early.balance++));
    });
  }

  @Test
  void versionedEntity_withAChangedCollectionThatItsVersionDoesNotCover_isRefused()
      throws Exception {
    save(new Purse());

    inRequest(() -> {
      Purse early = entities.find(Purse.class, 0);
      assertThat(early.coins).isEmpty();
      meanwhile(() -> entities.find(Coin.class, 1).purse = entities.find(Purse.class, 0));

      assertRefused("Purse.coins#0", () -> locked.with(early, () -> {}));
    });
  }

  @Test
  void elementOfAVersionedEntity_withoutAVersion_isSeen() throws Exception {
    inRequest(() -> {
      Purse purse = savePurseWithReceipt();
      meanwhile(() -> entities.find(Receipt.class, 0).amount = 5);

      locked.with(purse, () -> assertThat(purse.receipts.get(0).amount).isEqualTo(5));
    });
  }

  @Test
  void lazyData_staysLazyAndIsLoadedByTheView() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      meanwhile(wallet -> wallet.balance++);
      locked.run(this::wallet);

      assertThat(List.of(early.holder, early.coins)).noneMatch(Hibernate::isInitialized);
      assertThat(early.holder.name()).isEqualTo("person 1");
      assertThat(early.coins).hasSize(2);
    });
  }

  @Test
  void unsavedChanges_toUnchangedRows_areSavedByTheLockedMethod() throws Exception {
    meanwhile(wallet -> wallet.credit = new Limit(1));

    inRequest(() -> {
      wallet().note = "mine";
      wallet().tags.add("mine");
      locked.run(this::wallet);
    });

    assertThat(this.<String>stored(wallet -> wallet.note + wallet.tags)).isEqualTo("mine[mine]");
  }

  @Test
  void write_besideJsonAndALocator_needsALookup() throws Exception {
    Document document = new Document();
    document.layout = new Model.Layout();
    document.scan = new SerialBlob(new byte[1]);
    save(document);

    inRequest(() -> {
      Supplier<Document> find =
          () -> transaction.execute(status -> entities.find(Document.class, 0));
      Document early = find.get();
      assertRefused(
          "Document#0 has changed in [scan]", () -> locked.run(() -> early.title = "lost"));

      Document argument = find.get();
      locked.with(argument, () -> argument.title = "mine");
    });

    assertThat(jdbc.queryForObject("SELECT title FROM document", String.class)).isEqualTo("mine");
  }

  @Test
  void unsavedChange_isNotSavedByALookup() throws Exception {
    inRequest(() -> {
      wallet().note = "only for the view";
      locked.withoutTransaction(this::wallet);
    });

    assertThat(this.<String>stored(wallet -> wallet.note)).isNull();
  }

  @Test
  void unsavedChange_ofAnElement_survivesTheUpdateOfItsOwner() throws Exception {
    inRequest(() -> {
      wallet().coins.get(0).amount = 7;
      meanwhile(wallet -> wallet.balance++);
      locked.run(this::wallet);
    });

    assertThat(entities.find(Coin.class, 1).amount).isEqualTo(7);
  }

  @Test
  void unsavedChange_afterTheDatabaseHasRoundedAndComputedValues_isSaved() throws Exception {
    inRequest(() -> {
      transaction.executeWithoutResult(status -> {
        wallet().changed = Instant.ofEpochSecond(1_700_000_000, 123_456_789);
        wallet().fee = new BigDecimal("11.8881");
        wallet().times.add(wallet().changed);
        wallet().balance = 3;
      });
      wallet().note = "mine";
      locked.run(this::wallet);
    });

    assertThat(this.<String>stored(wallet -> wallet.note)).isEqualTo("mine");
  }

  @ParameterizedTest
  @EnumSource
  void unsavedChange_toAChangedRow_refusesTheCallAndReleasesTheLock(Way way) throws Exception {
    inRequest(() -> {
      wallet().note = "mine";
      meanwhile(wallet -> wallet.balance++);

      assertRefused(
          "Wallet#1 has an unsaved change", () -> controller.lock(way, () -> wallet().balance++));
    });

    assertThat(locks.admin().localLeases()).isEmpty();
    assertThat(stored(Wallet::balance)).isOne();
  }

  @Test
  void unsavedChange_toARowThatHasChangedByACent_refusesTheCall() throws Exception {
    meanwhile(wallet -> wallet.fee = new BigDecimal("11.89"));

    inRequest(() -> {
      wallet().note = "mine";
      meanwhile(wallet -> wallet.fee = new BigDecimal("11.90"));

      assertRefused("Wallet#1 has changed in [fee]", () -> locked.run(() -> {}));
    });
  }

  @Test
  void unsavedChange_toADeletedRow_refusesTheCall() throws Exception {
    inRequest(() -> {
      wallet().note = "mine";
      meanwhile(wallet -> entities.remove(wallet));

      assertRefused("Wallet#1 has been deleted", () -> locked.run(() -> {}));
    });
  }

  @Test
  void unsavedChange_toAChangedCollection_refusesTheCall() throws Exception {
    inRequest(() -> {
      wallet().tags.add("mine");
      meanwhile(wallet -> wallet.tags.add("other"));

      assertRefused("Wallet.tags#1", () -> locked.run(() -> {}));
    });
  }

  @Test
  void unsavedReplacement_ofAChangedCollection_refusesTheCall() throws Exception {
    inRequest(() -> {
      wallet().steps = new ArrayList<>(wallet().steps);
      meanwhile(wallet -> wallet.steps.add("other"));

      assertRefused("Wallet.steps#1", () -> locked.run(() -> {}));
    });
  }

  @Test
  void changedArray_refusesTheCall() throws Exception {
    Document document = new Document();
    document.pages = new int[] {1};
    save(document);

    inRequest(() -> {
      Document early = entities.find(Document.class, 0);
      locked.with(early, () -> {});
      meanwhile(() -> entities.find(Document.class, 0).pages[0]++);

      assertRefused("Document.pages#0", () -> locked.with(early, () -> {}));
    });
  }

  @Test
  void deletedRow_thatAVersionedEntityStillRefersTo_isRefused() throws Exception {
    inRequest(() -> {
      savePurseWithReceipt();
      meanwhile(() -> jdbc.update("DELETE FROM receipt"));

      assertRefused("Receipt#0 has been deleted", () -> locked.run(() -> all(Purse.class)));
    });
  }

  @Test
  void lookup_ofAProxy_executesNoStatement() throws Exception {
    inRequest(() -> {
      entities.find(Person.class, 2);
      Runnable lookup = () -> entities.getReference(Wallet.class, 1);
      lookup.run();

      assertThat(statementsOf(() -> locked.withoutTransaction(lookup))).isZero();
    });
  }

  @Test
  void permit_executesNoStatement() throws Exception {
    inRequest(() -> {
      wallet();

      assertThat(statementsOf(() -> locked.permit(this::wallet))).isZero();
    });
  }

  @ParameterizedTest
  @EnumSource
  void lookups_underOneLock_readTheRowOnce(Way way) throws Exception {
    inRequest(() -> {
      Runnable lookup = () -> entities.find(Person.class, 1);
      lookup.run();
      Runnable work =
          () -> {
            lookup.run();
            entities.find(Person.class, 1).name = "new";
          };

      assertThat(statementsOf(() -> controller.lock(way, work)))
          .as("a read and an update")
          .isEqualTo(2);
    });
  }

  @Test
  void nestedCall_forTheSameLock_doesNotReadAgain() throws Exception {
    inRequest(() -> {
      Runnable lookup = () -> entities.find(Person.class, 1);
      lookup.run();
      Runnable work =
          () -> {
            locked.run(lookup);
            locked.run(lookup);
          };

      assertThat(statementsOf(() -> locked.withoutTransaction(work))).isOne();
    });
  }

  @Test
  void nestedCall_forAnotherLock_seesWhatChangedUnderTheOuterLock() throws Exception {
    inRequest(() ->
        locked.withoutTransaction(() -> {
          wallet();
          meanwhile(wallet -> wallet.balance++);
          locked.write(() -> wallet().balance++);
        }));

    assertThat(stored(Wallet::balance)).isEqualTo(2);
  }

  @Test
  void permittedLocks_insideATransaction_executeNoStatement() throws Exception {
    Runnable both =
        () ->
            locked.permitted(() -> {
              locks.reentrantLock("file").lock();
              wallet();
            });

    inRequest(() -> {
      wallet();

      assertThat(statementsOf(() -> transaction.executeWithoutResult(status -> both.run())))
          .isZero();
      locks.reentrantLock("file").unlock();
    });
  }

  @Test
  void newTransaction_insideAnotherTransaction_readsTheRowItself() throws Exception {
    inRequest(() -> {
      wallet();
      meanwhile(wallet -> wallet.balance++);
      transaction.executeWithoutResult(status -> locked.inNewTransaction(() -> wallet().balance++));
    });

    assertThat(stored(Wallet::balance)).isEqualTo(2);
  }

  @Test
  void lookup_of300EntitiesWithCollections_executesOneStatementForEachKind() throws Exception {
    transaction.executeWithoutResult(status -> {
      for (int id = 2; id <= 300; id++) {
        Wallet wallet = new Wallet();
        wallet.id = id;
        wallet.tags.add("tag");
        entities.persist(wallet);
      }
    });

    inRequest(() -> {
      List<?> wallets =
          entities
              .createQuery("FROM Wallet w LEFT JOIN FETCH w.card LEFT JOIN FETCH w.tags")
              .getResultList();

      assertThat(statementsOf(() -> locked.with(wallets, () -> {}))).isEqualTo(2);
    });
  }

  private void saveSharesAndSeats() {
    transaction.executeWithoutResult(status -> {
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

  private static long lengthOf(Blob blob) {
    try {
      return blob.length();
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }
}
