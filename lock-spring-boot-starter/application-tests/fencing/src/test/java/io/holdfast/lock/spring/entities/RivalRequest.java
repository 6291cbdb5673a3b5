package io.holdfast.lock.spring.entities;

import io.holdfast.lock.spring.entities.Model.Balance;
import io.holdfast.lock.spring.entities.Model.Coin;
import io.holdfast.lock.spring.entities.Model.Person;
import io.holdfast.lock.spring.entities.Model.Purse;
import io.holdfast.lock.spring.entities.Model.Receipt;
import io.holdfast.lock.spring.entities.Model.Share;
import io.holdfast.lock.spring.entities.Model.ShareId;
import io.holdfast.lock.spring.entities.Model.Wallet;
import io.holdfast.lock.spring.entities.WalletApplication.Way;
import jakarta.persistence.EntityManager;
import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.jpa.HibernateHints;
import org.springframework.dao.OptimisticLockingFailureException;

/**
 * A web request that loads entities, and then runs locked code after a rival's commit. All three
 * depend only on a seed. The locked code starts from IDs and queries, and records what it sees.
 */
final class RivalRequest {

  /**
   * How a request has ended.
   *
   * @param seen what the locked code has seen, on which it could have charged a card
   * @param refusal the kind of refusal; null if there was none
   */
  record Result(List<String> seen, List<String> rows, String refusal) {}

  /** Where the locked code runs. */
  private enum Place {
    EXCLUSIVE_LOCK,
    ANNOTATED_READ_LOCK,
    AFTER_A_COMMIT
  }

  /** What a step of the locked code reads. */
  private enum Source {
    ENTITY,
    /** An entity that another step may have loaded as read-only. */
    MAYBE_READ_ONLY,
    COLLECTION,
    COINS_OF_PARENT,
    COMPUTED_COLUMNS
  }

  private record Step(String name, Source source, Supplier<Object> action) {}

  private static final List<String> TABLES = List.of("wallet", "coin", "purse", "wallet_tags");

  private final WalletFixture application;
  private final EntityManager entities;
  private final Way way;
  private final Place place;
  private final List<Step> beforeTheLock;
  private final List<Step> ofRival;
  private final List<Step> underTheLock;

  private final Set<Step> exempt = new HashSet<>();
  private int nextId;

  RivalRequest(WalletFixture application, int seed) {
    this.application = application;
    this.entities = application.entities;
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.way = List.of(Way.values()).get(random.nextInt(Way.values().length));
    this.place = List.of(Place.values()).get(Math.max(0, random.nextInt(8) - 5));
    List<Step> early = new ArrayList<>(reads());
    early.addAll(readOnlyLoads());
    List<Step> locked = new ArrayList<>(reads());
    locked.addAll(place == Place.EXCLUSIVE_LOCK ? writes() : List.of());
    this.beforeTheLock = draw(random, early, 6);
    this.ofRival = draw(random, changes(), 4);
    this.underTheLock = draw(random, locked, 4);
  }

  private static List<Step> draw(Random random, List<Step> choices, int most) {
    return random.ints(1 + random.nextInt(most), 0, choices.size()).mapToObj(choices::get).toList();
  }

  /**
   * The exceptions of the promise. The others are permits, read locks in code and QueryDSL's
   * constructors, which this request does not use.
   */
  private boolean isExempt(Step step, boolean hasLoadedCoins, boolean isParentUnchanged) {
    return switch (step.source) {
      case ENTITY -> false;
      case MAYBE_READ_ONLY, COLLECTION -> place == Place.AFTER_A_COMMIT;
      case COINS_OF_PARENT ->
          hasLoadedCoins && (isParentUnchanged || place == Place.AFTER_A_COMMIT);
      case COMPUTED_COLUMNS -> true;
    };
  }

  /** Loads entities before the rival's commit. */
  Result playEarly() throws Exception {
    createRows();
    return play(() -> {
      beforeTheLock.forEach(step -> step.action.get());
      boolean hasLoadedCoins = hasLoadedCoins();
      Map<String, Object> parent = parentRow();
      commitAsRival();
      boolean isParentUnchanged = parent.equals(parentRow());
      underTheLock.stream()
          .filter(each -> isExempt(each, hasLoadedCoins, isParentUnchanged))
          .forEach(exempt::add);
    });
  }

  /** Begins after the rival's commit. Call this after {@link #playEarly}. */
  Result playLate() throws Exception {
    createRows();
    commitAsRival();
    return play(() -> {});
  }

  private Result play(Runnable start) throws Exception {
    List<String> seen = new ArrayList<>();
    String[] refusal = new String[1];
    Runnable work =
        () ->
            underTheLock.stream()
                .filter(step -> !exempt.contains(step))
                .forEach(step -> seen.add(step.name + ": " + step.action.get()));
    application.inRequest(() -> {
      start.run();
      try {
        switch (place) {
          case EXCLUSIVE_LOCK -> application.controller.lock(way, work);
          case ANNOTATED_READ_LOCK -> application.locked.read(work);
          case AFTER_A_COMMIT -> application.afterACommit(() -> application.locked.readOnly(work));
        }
      } catch (OptimisticLockingFailureException | OptimisticLockException e) {
        refusal[0] = RandomRequest.reasonOf(e).orElse("the conflict of a version");
      }
    });
    List<String> rows =
        TABLES.stream()
            .flatMap(table -> application.jdbc.queryForList("SELECT * FROM " + table).stream())
            .map(String::valueOf)
            .sorted()
            .toList();
    return new Result(seen, rows, refusal[0]);
  }

  private void createRows() {
    application.resetRows();
    application.meanwhile(() -> {
      Wallet second = new Wallet();
      second.id = 2;
      entities.persist(second);
      Purse purse = new Purse();
      purse.receipts.add(new Receipt());
      entities.persist(purse);
      coin(1).purse = purse;
      Share share = new Share();
      share.id = new ShareId();
      share.id.person = person(2);
      entities.persist(share);
    });
  }

  private boolean hasLoadedCoins() {
    return entities.unwrap(Session.class).getManagedEntities(Wallet.class).stream()
        .anyMatch(wallet -> Hibernate.isInitialized(wallet.coins));
  }

  private Map<String, Object> parentRow() {
    return application.jdbc.queryForMap("SELECT * FROM wallet WHERE id = 1");
  }

  private void commitAsRival() {
    nextId = 10;
    application.meanwhile(() -> ofRival.forEach(step -> step.action.get()));
  }

  private List<Step> reads() {
    return List.of(
        step("wallet", () -> wallet(1).balance),
        new Step("holder", Source.MAYBE_READ_ONLY, () -> wallet(1).holder.name()),
        new Step(
            "all wallets",
            Source.MAYBE_READ_ONLY,
            () -> sum(application.all(Wallet.class), Wallet::balance)),
        step("all coins", () -> sum(application.all(Coin.class), coin -> coin.amount)),
        step("whether a coin exists", () -> coin(2) != null),
        step("parent", () -> coin(1).wallet.balance()),
        step("versioned", () -> purse().balance),
        step("version", () -> purse().version),
        step("versioned parent", () -> ((Purse) Hibernate.unproxy(coin(1).purse)).balance),
        step("view", () -> entities.find(Balance.class, 1).amount),
        step("all of the view", () -> sum(application.all(Balance.class), each -> each.amount)),
        new Step(
            "parent in an ID",
            Source.MAYBE_READ_ONLY,
            () -> application.all(Share.class).getFirst().id.person.name()),
        new Step(
            "native",
            Source.MAYBE_READ_ONLY,
            () -> person("SELECT p.* FROM person p WHERE id = 2").name()),
        new Step(
            "with a read-only hint",
            Source.MAYBE_READ_ONLY,
            () -> readOnly("FROM Wallet WHERE id = 2").balance()),
        new Step("fetched siblings", Source.COINS_OF_PARENT, () -> total(withSiblings().wallet)),
        new Step("coins", Source.COLLECTION, () -> total(wallet(1))),
        new Step("tags", Source.COLLECTION, () -> wallet(1).tags.size()),
        new Step("receipts", Source.COLLECTION, () -> sum(purse().receipts, it -> it.amount + 1)),
        new Step("coins of the parent", Source.COINS_OF_PARENT, () -> total(coin(1).wallet)),
        new Step(
            "native with a computed column",
            Source.COMPUTED_COLUMNS,
            () -> person("SELECT id, name, 0 AS hidden FROM person WHERE id = 2").name()));
  }

  /** The locked code writes none of these, because Hibernate would ignore that. */
  private List<Step> readOnlyLoads() {
    return List.of(
        step(
            "read-only persons",
            () ->
                entities
                    .createQuery("FROM Person")
                    .setHint(HibernateHints.HINT_READ_ONLY, true)
                    .getResultList()));
  }

  private List<Step> writes() {
    return List.of(
        step("deposit", () -> ++wallet(1).balance),
        step("change a coin", () -> ++coin(1).amount),
        step("tag", () -> wallet(1).tags.add("mine " + wallet(1).tags.size())),
        step("charge unless paid", () -> purse().balance == 0 && ++purse().balance > 0),
        new Step(
            "store the total",
            Source.COINS_OF_PARENT,
            () -> unproxied(coin(1).wallet).balance = total(coin(1).wallet)));
  }

  private List<Step> changes() {
    return List.of(
        step("deposit", () -> wallet(1).balance += 100),
        step("deposit to the second", () -> wallet(2).balance += 100),
        step("change a coin", () -> coin(1).amount += 100),
        step("change a coin and the total", () -> wallet(1).balance = coin(1).amount += 100),
        step("add a coin", () -> WalletFixture.addCoin(wallet(1), nextId++)),
        step("remove a coin", () -> wallet(1).coins.removeIf(coin -> coin.id == 2)),
        step("tag", () -> wallet(1).tags.add("other")),
        step("set the holder", () -> wallet(1).holder = person(2)),
        step("rename the first", () -> person(1).name += "!"),
        step("rename the second", () -> person(2).name += "!"),
        step("pay", () -> ++purse().balance),
        step("change a receipt", () -> ++entities.find(Receipt.class, 0).amount),
        step("add a receipt", this::addReceipt));
  }

  private static Step step(String name, Supplier<Object> action) {
    return new Step(name, Source.ENTITY, action);
  }

  private boolean addReceipt() {
    Receipt receipt = new Receipt();
    receipt.id = nextId++;
    return purse().receipts.add(receipt);
  }

  private static int total(Wallet wallet) {
    return sum(unproxied(wallet).coins, coin -> coin.amount);
  }

  private static <T> int sum(Collection<T> all, ToIntFunction<T> value) {
    return all.stream().map(RivalRequest::unproxied).mapToInt(value).sum();
  }

  @SuppressWarnings("unchecked") // A proxy has the type of its target.
  private static <T> T unproxied(T entity) {
    return (T) Hibernate.unproxy(entity);
  }

  private Wallet wallet(int id) {
    return unproxied(entities.find(Wallet.class, id));
  }

  private Wallet readOnly(String query) {
    return entities
        .createQuery(query, Wallet.class)
        .setHint(HibernateHints.HINT_READ_ONLY, true)
        .getSingleResult();
  }

  private Coin withSiblings() {
    String query = "FROM Coin c JOIN FETCH c.wallet w JOIN FETCH w.coins WHERE c.id = 1";
    return entities.createQuery(query, Coin.class).getSingleResult();
  }

  private Coin coin(int id) {
    return entities.find(Coin.class, id);
  }

  private Purse purse() {
    return unproxied(entities.find(Purse.class, 0));
  }

  private Person person(int id) {
    return unproxied(entities.find(Person.class, id));
  }

  private Person person(String sql) {
    return (Person) entities.createNativeQuery(sql, Person.class).getSingleResult();
  }

  @Override
  public String toString() {
    return "%s, then the rival %s, then %s %s %s"
        .formatted(names(beforeTheLock), names(ofRival), place, way, names(underTheLock));
  }

  private static List<String> names(List<Step> steps) {
    return steps.stream().map(Step::name).toList();
  }
}
