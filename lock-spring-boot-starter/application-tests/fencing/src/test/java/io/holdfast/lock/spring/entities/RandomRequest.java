package io.holdfast.lock.spring.entities;

import io.holdfast.lock.spring.entities.Model.Coin;
import io.holdfast.lock.spring.entities.Model.Person;
import io.holdfast.lock.spring.entities.Model.Purse;
import io.holdfast.lock.spring.entities.Model.Receipt;
import io.holdfast.lock.spring.entities.Model.Wallet;
import io.holdfast.lock.spring.entities.WalletApplication.Way;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A web request of one user, whose steps depend only on a seed. Records the objects that the
 * request has after each step, and the rows at its end.
 *
 * <p>A lookup under a lock may return the stored row. So the record omits formulas, and the column
 * that an update query has changed behind the back of the session.
 */
final class RandomRequest {

  /**
   * How a request has ended.
   *
   * @param refusal the reason if Holdfast has refused the request, and otherwise null
   * @param isAmbiguous whether it has loaded a collection in part or changed rows behind the
   *     session's back, which looks like the work of another holder
   */
  record Result(List<String> steps, List<String> trace, String refusal, boolean isAmbiguous) {}

  private record Step(String name, Runnable action) {}

  private static final Pattern REFUSAL = Pattern.compile("is refused: (.*?)\\. Pass IDs");
  private static final Pattern NOTE = Pattern.compile("(?i)note=[^,]*");
  private static final List<String> TABLES =
      List.of(
          "wallet",
          "coin",
          "person",
          "purse",
          "receipt",
          "wallet_tags",
          "wallet_steps",
          "wallet_users");

  private final WalletFixture application;
  private final EntityManager entities;
  private final Random random;
  private final boolean usesLocks;
  private final List<String> steps = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();

  /** The entities in the variables of the request. */
  private final List<Object> variables = new ArrayList<>();

  private int nextId = 10;
  private boolean hasOutdatedNotes;
  private boolean hasFiltered;

  RandomRequest(WalletFixture application, int seed, boolean usesLocks) {
    this.application = application;
    this.entities = application.entities;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.usesLocks = usesLocks;
  }

  Result play() throws Exception {
    createRows();
    String[] refusal = new String[1];
    application.inRequest(() -> {
      try {
        for (int blocks = 3 + random.nextInt(4); blocks > 0; blocks--) {
          block();
        }
      } catch (RuntimeException e) {
        refusal[0] = reasonOf(e).orElse(null);
        trace.add(e.getClass().getName());
      }
    });
    for (String table : TABLES) {
      trace.add(sorted(application.jdbc.queryForList("SELECT * FROM " + table)));
    }
    if (hasOutdatedNotes) {
      trace.replaceAll(line -> NOTE.matcher(line).replaceAll(""));
    }
    return new Result(steps, trace, refusal[0], hasOutdatedNotes || hasFiltered);
  }

  /** Returns the reason of Holdfast's refusal, without packages and IDs. */
  static Optional<String> reasonOf(RuntimeException failure) {
    Matcher reason = REFUSAL.matcher(String.valueOf(failure.getMessage()));
    return reason.results().findFirst().map(it -> it.group(1).replaceAll("\\S*\\$|#\\d+", ""));
  }

  private void createRows() {
    application.resetRows();
    application.transaction.executeWithoutResult(status -> {
      Wallet second = new Wallet();
      second.id = 2;
      second.address = WalletFixture.address("Bonn");
      second.tags.add("tag");
      second.steps.add("step");
      WalletFixture.addCoin(second, 3);
      entities.persist(second);
      Purse purse = new Purse();
      purse.receipts.add(new Receipt());
      entities.persist(purse);
    });
  }

  /** Draws the same random numbers with and without locks. */
  private void block() throws InterruptedException {
    Way way = List.of(Way.values()).get(random.nextInt(Way.values().length));
    Wallet argument = any(Wallet.class);
    Runnable writes = () -> inTransaction(/* isReadOnly= */ false);
    int kind = random.nextInt(8);
    steps.add(
        kind < 4
            ? "|"
            : "| lock " + (kind == 6 ? "with an argument" : kind == 7 ? "around a block" : way));
    if (kind < 4 || (!usesLocks && kind == 7)) {
      unlockedBlock();
    } else if (!usesLocks) {
      writes.run();
    } else if (kind == 7) {
      application.locked.withoutTransaction(this::unlockedBlock);
    } else if (kind == 6) {
      application.locked.with(argument, writes);
    } else {
      application.controller.lock(way, writes);
    }
    variables.forEach(variable -> trace.add(describe(variable)));
  }

  private void unlockedBlock() {
    int kind = random.nextInt(4);
    if (kind < 2) {
      steps(/* canWrite= */ false);
    } else {
      inTransaction(/* isReadOnly= */ kind == 2);
    }
  }

  private void inTransaction(boolean isReadOnly) {
    steps.add(isReadOnly ? "read-only" : "transaction");
    TransactionTemplate transaction =
        new TransactionTemplate(application.transaction.getTransactionManager());
    transaction.setReadOnly(isReadOnly);
    transaction.executeWithoutResult(status -> steps(!isReadOnly));
  }

  private void steps(boolean canWrite) {
    for (int count = 1 + random.nextInt(3); count > 0; count--) {
      int kind = variables.isEmpty() ? 0 : random.nextInt(canWrite ? 5 : 3);
      List<Step> choices = kind < 2 ? reads() : kind < 4 ? changes() : writes();
      Step step = choices.get(random.nextInt(choices.size()));
      steps.add(step.name);
      step.action.run();
      variables.forEach(variable -> trace.add(describe(variable)));
    }
  }

  private List<Step> reads() {
    int id = 1 + random.nextInt(2);
    return List.of(
        new Step("find wallet " + id, () -> keep(entities.find(Wallet.class, id))),
        new Step("find coin " + id, () -> keep(entities.find(Coin.class, id))),
        new Step("find person " + id, () -> keep(entities.find(Person.class, id))),
        new Step("find purse", () -> keep(entities.find(Purse.class, 0))),
        query("FROM Wallet ORDER BY id"),
        query("FROM Coin WHERE amount > 1 ORDER BY id"),
        query("FROM Wallet w LEFT JOIN FETCH w.coins WHERE w.id = " + id),
        new Step("fetch only coin " + id, () -> fetchOnly(id)),
        on(Wallet.class, "load coins", wallet -> wallet.coins.forEach(this::keep)),
        on(Wallet.class, "load holder", wallet -> keep(wallet.holder)),
        on(Wallet.class, "load tags", wallet -> Hibernate.initialize(wallet.tags)),
        on(Wallet.class, "load coins with a filter", this::loadWithFilter),
        on(Coin.class, "follow to wallet", coin -> keep(coin.wallet)));
  }

  private void fetchOnly(int coin) {
    hasFiltered = true;
    query("FROM Wallet w JOIN FETCH w.coins c WHERE c.id = " + coin).action.run();
  }

  private void loadWithFilter(Wallet wallet) {
    hasFiltered = true;
    Session session = entities.unwrap(Session.class);
    session.enableFilter("above").setParameter("least", 1);
    Hibernate.initialize(wallet.coins);
    session.disableFilter("above");
  }

  private List<Step> changes() {
    Instant now = Instant.ofEpochSecond(1_700_000_000 + nextId, 123_456_789);
    return List.of(
        on(Wallet.class, "deposit", wallet -> wallet.balance++),
        on(Wallet.class, "set time", wallet -> wallet.changed = now),
        on(Wallet.class, "set holder", wallet -> wallet.holder = entities.find(Person.class, 2)),
        on(Wallet.class, "move", this::move),
        on(Wallet.class, "add tag", wallet -> wallet.tags.add("tag " + wallet.tags.size())),
        on(Wallet.class, "replace steps", wallet -> wallet.steps = new ArrayList<>(List.of("new"))),
        on(Wallet.class, "add step", wallet -> wallet.steps.add(0, "step " + nextId++)),
        on(Wallet.class, "add user", wallet -> wallet.users.add(entities.find(Person.class, 1))),
        on(Wallet.class, "add coin", wallet -> keep(WalletFixture.addCoin(wallet, nextId++))),
        on(Wallet.class, "clear coins", wallet -> wallet.coins.clear()),
        on(Coin.class, "change coin", coin -> coin.amount += 100),
        on(Person.class, "rename", person -> person.name += "!"),
        on(Purse.class, "fill purse", purse -> purse.balance++),
        on(Purse.class, "exchange receipts", this::exchangeReceipts));
  }

  private void move(Wallet wallet) {
    if (wallet.address != null) {
      wallet.address.city += "!";
    }
  }

  private void exchangeReceipts(Purse purse) {
    purse.receipts.clear();
    purse.receipts.add(new Receipt());
    purse.receipts.get(0).id = nextId++;
  }

  private List<Step> writes() {
    return List.of(
        on(Wallet.class, "save coin and add it", wallet -> wallet.coins.add(saveCoin(wallet))),
        on(Wallet.class, "save coin alone", this::saveCoin),
        on(Coin.class, "remove coin alone", entities::remove),
        on(Coin.class, "remove coin from both sides", this::removeFromBothSides),
        on(Wallet.class, "remove wallet", entities::remove),
        on(Wallet.class, "merge wallet", wallet -> keep(entities.merge(wallet))),
        new Step("save wallet", this::saveWallet),
        new Step("flush", entities::flush),
        new Step("update and clear", this::updateAndClear),
        new Step("update notes", this::updateNotes));
  }

  private Coin saveCoin(Wallet wallet) {
    Coin coin = new Coin();
    coin.id = nextId++;
    coin.amount = coin.id;
    coin.wallet = wallet;
    entities.persist(coin);
    keep(coin);
    return coin;
  }

  private void removeFromBothSides(Coin coin) {
    ((Wallet) Hibernate.unproxy(coin.wallet)).coins.remove(coin);
    entities.remove(coin);
  }

  private void saveWallet() {
    Wallet wallet = new Wallet();
    wallet.id = nextId++;
    entities.persist(wallet);
    keep(wallet);
  }

  private void updateAndClear() {
    entities.flush();
    entities.createQuery("UPDATE Coin SET amount = amount + 1000").executeUpdate();
    entities.clear();
    variables.clear();
  }

  private void updateNotes() {
    entities.createNativeQuery("UPDATE wallet SET note = 'note " + nextId++ + "'").executeUpdate();
    hasOutdatedNotes = true;
  }

  private Step query(String query) {
    return new Step(
        query, () -> entities.createQuery(query, Object.class).getResultList().forEach(this::keep));
  }

  /** Returns a step that uses one of the request's entities, if it has one of that type. */
  private <T> Step on(Class<T> type, String name, Consumer<T> action) {
    return new Step(
        name,
        () -> {
          T entity = any(type);
          if (entity != null) {
            action.accept(entity);
          }
        });
  }

  private <T> T any(Class<T> type) {
    List<T> all = variables.stream().filter(type::isInstance).map(type::cast).toList();
    int choice = random.nextInt(1000);
    return all.isEmpty() ? null : all.get(choice % all.size());
  }

  private void keep(Object result) {
    Object entity = Hibernate.unproxy(result);
    trace.add("got " + describe(entity));
    if (entity != null && !variables.contains(entity)) {
      variables.add(entity);
    }
  }

  /** Loads nothing. */
  private static String describe(Object value) {
    if (!Hibernate.isInitialized(value)) {
      return "lazy";
    }
    Object loaded = Hibernate.unproxy(value);
    return switch (loaded) {
      case Wallet it ->
          "wallet %s: note=%s, %s, %s, %s, %s, %s, %s, %s, %s"
              .formatted(
                  it.id,
                  it.note,
                  it.balance,
                  it.changed,
                  it.address == null ? null : it.address.city,
                  describe(it.holder),
                  describe(it.coins),
                  describe(it.tags),
                  describe(it.steps),
                  describe(it.users));
      case Coin it -> "coin %s: %s".formatted(it.id, it.amount);
      case Purse it -> "purse %s: %s, %s".formatted(it.version, it.balance, describe(it.receipts));
      case Receipt it -> "receipt " + it.id;
      case Person it -> it.name;
      case Collection<?> all -> {
        List<String> elements = all.stream().map(RandomRequest::describe).toList();
        yield all instanceof List ? elements.toString() : sorted(elements);
      }
      case null, default -> String.valueOf(loaded);
    };
  }

  private static String sorted(List<?> values) {
    return values.stream().map(String::valueOf).sorted().toList().toString();
  }
}
