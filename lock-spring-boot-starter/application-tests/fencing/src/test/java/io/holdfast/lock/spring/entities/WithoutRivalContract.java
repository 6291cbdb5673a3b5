package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.entities.Model.Address;
import io.holdfast.lock.spring.entities.Model.Balance;
import io.holdfast.lock.spring.entities.Model.Coin;
import io.holdfast.lock.spring.entities.Model.Person;
import io.holdfast.lock.spring.entities.Model.Purse;
import io.holdfast.lock.spring.entities.Model.Slip;
import io.holdfast.lock.spring.entities.Model.Stamp;
import io.holdfast.lock.spring.entities.Model.Wallet;
import io.holdfast.lock.spring.entities.WalletApplication.Way;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Without another holder, a request ends as it does without locks, or is refused. */
abstract class WithoutRivalContract extends DepositContract {

  @ParameterizedTest
  @EnumSource
  void lock_withoutALookup_executesNoStatement(Way way) throws Exception {
    inRequest(() -> {
      wallet().coins.size();

      assertThat(statementsOf(() -> controller.lock(way, () -> {}))).isZero();
    });
  }

  @Test
  void filteredFetchJoin_keepsItsElements() throws Exception {
    inRequest(() -> {
      Wallet early = walletWithTheSecondCoin();
      locked.run(() -> entities.find(Coin.class, 2).wallet.coins.clear());

      assertThat(early.coins).isEmpty();
    });

    assertThat(jdbc.queryForList("SELECT id FROM coin", Integer.class)).containsExactly(1);
  }

  @Test
  void filteredFetchJoin_whoseOwnerIsLookedUp_isRefused() throws Exception {
    inRequest(() -> {
      Wallet early = walletWithTheSecondCoin();

      assertRefused("Wallet.coins#1", () -> locked.withoutTransaction(this::wallet));
      assertThat(early.coins).extracting("id").containsExactly(2);
    });
  }

  private Wallet walletWithTheSecondCoin() {
    return entities
        .createQuery("FROM Wallet w JOIN FETCH w.coins c WHERE c.id = 2", Wallet.class)
        .getSingleResult();
  }

  @Test
  void maskedValue_ofAReadOnlyEntity_isRefusedAndStaysMasked() throws Exception {
    inRequest(() -> {
      Person early = entities.find(Person.class, 1);
      entities.unwrap(Session.class).setReadOnly(early, true);
      early.name = "****";

      assertRefused(
          "Person#1 is read-only", () -> locked.run(() -> entities.find(Person.class, 1)));
      assertThat(early.name).isEqualTo("****");
    });
  }

  @Test
  void maskedValue_ofAnImmutableEntity_staysMasked() throws Exception {
    inRequest(() -> {
      entities.find(Balance.class, 1).note = "****";

      locked.run(() -> assertThat(entities.find(Balance.class, 1).note).isEqualTo("****"));
    });
  }

  @Test
  void lazyLoading_inTheApplicationsOwnEntityManager_isLeftAlone() throws Exception {
    inRequest(() -> {
      wallet();

      locked.run(() -> {
        try (EntityManager own = factory.createEntityManager()) {
          Wallet wallet = own.find(Wallet.class, 1);

          assertThat(wallet.coins).hasSize(2);
          assertThat(wallet.holder.name()).isEqualTo("person 1");
        }
      });
    });
  }

  @Test
  void rows_thatAFormerFilterHasHidden_stayHidden() throws Exception {
    inRequest(() -> {
      Session session = entities.unwrap(Session.class);
      session.enableFilter("above").setParameter("least", 1);
      Wallet early = wallet();
      assertThat(early.coins).hasSize(1);
      session.disableFilter("above");
      locked.run(() -> early.balance++);

      assertThat(early.coins).extracting("id").containsExactly(2);
    });
  }

  @Test
  void savedElement_whoseTimeTheDatabaseHasRounded_canBeRemovedFromItsSet() throws Exception {
    inRequest(() -> {
      Stamp stamp =
          transaction.execute(
              status -> addStamp(wallet(), Instant.ofEpochSecond(1_700_000_000, 123_456_789)));
      locked.run(() -> wallet().stamps.remove(stamp));
    });

    assertThat(all(Stamp.class)).isEmpty();
  }

  @Test
  void embeddable_inAVariable_canBeChangedUnderTheLock() throws Exception {
    meanwhile(wallet -> wallet.address = address("Bonn"));

    inRequest(() -> {
      Address address =
          transaction.execute(status -> {
            wallet().address.since = Instant.ofEpochSecond(1_700_000_000, 123_456_789);
            return wallet().address;
          });
      locked.run(() -> {
        wallet();
        address.city = "Rome";
      });
    });

    assertThat(this.<String>stored(wallet -> wallet.address.city)).isEqualTo("Rome");
  }

  @Test
  void child_thatIsSavedAndThenAddedToItsParent_isNotRefused() throws Exception {
    inRequest(() -> {
      Wallet early = wallet();
      assertThat(early.coins).hasSize(2);
      Coin coin = new Coin();
      coin.id = 3;
      coin.amount = 3;
      coin.wallet = early;
      save(coin);
      early.coins.add(coin);

      locked.run(() -> assertThat(wallet().coins).hasSize(3));
    });
  }

  @Test
  void children_thatAreSavedAndDeletedWithoutTheirParent_areNotRefused() throws Exception {
    save(new Purse());
    meanwhile(() -> entities.find(Coin.class, 1).purse = entities.find(Purse.class, 0));

    inRequest(() -> {
      Purse early = entities.find(Purse.class, 0);
      Coin deleted = early.coins.get(0);
      Coin saved = new Coin();
      saved.id = 3;
      saved.purse = early;
      save(saved);
      Slip generated = new Slip();
      generated.purse = early;
      assertThat(early.slips).isEmpty();
      save(generated);
      transaction.executeWithoutResult(status -> entities.remove(deleted));

      locked.with(early, () -> assertThat(early.coins).containsExactly(deleted));
    });
  }

  @Test
  void immutableArgument_thatANativeQueryHasComputed_keepsItsValues() throws Exception {
    inRequest(() -> {
      String sql = "SELECT id, 50 AS amount, note FROM wallet";
      Balance early = (Balance) entities.createNativeQuery(sql, Balance.class).getSingleResult();

      locked.with(early, () -> assertThat(early.amount).isEqualTo(50));
    });
  }

  @Test
  void entityOfANativeQuery_keepsItsValues() throws Exception {
    inRequest(() -> {
      String sql = "SELECT id, hidden, 'alias' AS name FROM person WHERE id = 2";
      Person early = (Person) entities.createNativeQuery(sql, Person.class).getSingleResult();
      locked.run(() -> entities.createNativeQuery(sql, Person.class).getSingleResult());

      assertThat(early.name).isEqualTo("alias");
    });
  }
}
