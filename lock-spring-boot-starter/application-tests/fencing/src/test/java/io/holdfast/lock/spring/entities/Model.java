package io.holdfast.lock.spring.entities;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderBy;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.PostLoad;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import java.io.Serializable;
import java.math.BigDecimal;
import java.sql.Blob;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.hibernate.annotations.CollectionId;
import org.hibernate.annotations.CollectionIdJdbcTypeCode;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.SQLDelete;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.SortNatural;
import org.hibernate.annotations.Subselect;
import org.hibernate.annotations.Synchronize;
import org.hibernate.type.SqlTypes;

/** Entities with each common kind of mapping. */
@SuppressWarnings("serial") // No ID is serialized.
final class Model {

  private Model() {}

  /** The entity of most tests. */
  @Entity(name = "Wallet")
  @Inheritance(strategy = InheritanceType.JOINED)
  @FilterDef(name = "above", parameters = @ParamDef(name = "least", type = Integer.class))
  static class Wallet {
    @Id int id;
    int balance;
    String note;
    Instant changed;
    BigDecimal fee;
    @Embedded Address address;

    @Convert(converter = LimitConverter.class)
    Limit credit;

    @Formula("balance * 2")
    Integer doubled;

    @Transient int balanceAtLoad;

    @ManyToOne(fetch = FetchType.LAZY)
    Person holder;

    @OneToOne(mappedBy = "wallet")
    Card card;

    @OneToMany(mappedBy = "wallet", cascade = CascadeType.ALL, orphanRemoval = true)
    @OrderBy("amount")
    @Filter(name = "above", condition = "amount > :least")
    List<Coin> coins = new ArrayList<>();

    @ElementCollection Set<String> tags = new HashSet<>();
    @ElementCollection Map<String, Integer> rates = new HashMap<>();
    @ElementCollection @OrderColumn List<String> steps = new ArrayList<>();
    @ElementCollection List<String> labels = new ArrayList<>();
    @ElementCollection Set<Instant> times = new HashSet<>();
    @ManyToMany Set<Person> users = new HashSet<>();

    @OneToMany(mappedBy = "wallet", cascade = CascadeType.ALL, orphanRemoval = true)
    Set<Stamp> stamps = new HashSet<>();

    @PostLoad
    void derive() {
      balanceAtLoad = balance;
    }

    int balance() {
      return balance;
    }
  }

  /** The result of a query, which copies from an entity. */
  public static final class Summary {
    final int balance;

    public Summary(Wallet wallet) {
      balance = wallet.balance;
    }
  }

  /** A view of the wallets. */
  @Entity(name = "Balance")
  @Immutable
  @Subselect("SELECT id, balance AS amount, note FROM wallet")
  @Synchronize("wallet")
  static class Balance {
    @Id int id;
    int amount;
    String note;
  }

  /** A subclass with a table of its own. */
  @Entity(name = "Savings")
  static class Savings extends Wallet {
    int interest;
  }

  /** An embeddable with an association and a collection. */
  @Embeddable
  static class Address {
    String city;
    Instant since;

    @ManyToOne(fetch = FetchType.LAZY)
    Person landlord;

    @ElementCollection Set<String> bells = new HashSet<>();
  }

  /** A mutable value without {@code equals}. */
  static final class Limit {
    int amount;

    Limit(int amount) {
      this.amount = amount;
    }
  }

  /** Stores a limit as a number. */
  public static final class LimitConverter implements AttributeConverter<Limit, Integer> {
    @Override
    public Integer convertToDatabaseColumn(Limit limit) {
      return limit == null ? null : limit.amount;
    }

    @Override
    public Limit convertToEntityAttribute(Integer amount) {
      return amount == null ? null : new Limit(amount);
    }
  }

  /** The target of lazy associations. */
  @Entity(name = "Person")
  @SQLRestriction("hidden = 0")
  static class Person {
    @Id int id;
    String name;
    int hidden;

    String name() {
      return name;
    }
  }

  /** An entity whose removal changes no column that an update writes. */
  @Entity(name = "Voucher")
  @SQLDelete(sql = "UPDATE voucher SET used = 1 WHERE id = ?")
  @SQLRestriction("used is null")
  static class Voucher {
    @Id int id;
    int amount;

    @Column(insertable = false, updatable = false)
    Integer used;
  }

  /** The owning side of a one-to-one association. */
  @Entity(name = "Card")
  static class Card {
    @Id int id;
    @OneToOne Wallet wallet;
  }

  /** An element that cascades to its wallet, as many applications have it by mistake. */
  @Entity(name = "Coin")
  static class Coin {
    @Id int id;
    int amount;

    @ManyToOne(cascade = {CascadeType.DETACH, CascadeType.REFRESH})
    Wallet wallet;

    @ManyToOne(fetch = FetchType.LAZY)
    Purse purse;
  }

  /** An element whose hash code depends on its attributes. */
  @Entity(name = "Stamp")
  static class Stamp {
    @Id int id;
    Instant made;
    @ManyToOne Wallet wallet;

    @Override
    public boolean equals(Object other) {
      return other instanceof Stamp stamp && stamp.id == id && Objects.equals(stamp.made, made);
    }

    @Override
    public int hashCode() {
      return Objects.hash(id, made);
    }
  }

  /** A parent that loads all its children. */
  @Entity(name = "Book")
  static class Book {
    @Id int id;
    Integer words;

    @Formula("(SELECT sum(p.words) FROM page p WHERE p.book_id = id)")
    Integer sumOfWords;

    @OneToMany(mappedBy = "book", fetch = FetchType.EAGER)
    List<Page> pages = new ArrayList<>();
  }

  /** A child that loads its parent. */
  @Entity(name = "Page")
  static class Page {
    @Id int id;
    @NaturalId int code;
    int words;
    @ManyToOne Book book;
  }

  /** An entity with a version. */
  @Entity(name = "Purse")
  static class Purse {
    @Id int id;
    @Version int version;
    int balance;

    @OneToMany(mappedBy = "purse")
    List<Slip> slips = new ArrayList<>();

    @OneToMany(mappedBy = "purse")
    List<Coin> coins = new ArrayList<>();

    @OneToMany(cascade = CascadeType.ALL, orphanRemoval = true)
    @JoinColumn(name = "purse_id", nullable = false)
    List<Receipt> receipts = new ArrayList<>();
  }

  /** An element whose ID the database generates. */
  @Entity(name = "Slip")
  static class Slip {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Integer id;

    @ManyToOne Purse purse;
  }

  /** An element that does not know its owner. */
  @Entity(name = "Receipt")
  static class Receipt {
    @Id int id;
    int amount;
  }

  /** An entity whose embedded ID contains an association. */
  @Entity(name = "Share")
  static class Share {
    @EmbeddedId ShareId id;
    int amount;
  }

  /** The ID of a share. */
  @Embeddable
  static class ShareId implements Serializable {
    @ManyToOne Person person;
    int serial;

    @Override
    public boolean equals(Object other) {
      return other instanceof ShareId id && id.person.id == person.id && id.serial == serial;
    }

    @Override
    public int hashCode() {
      return serial;
    }
  }

  /** An entity with an ID class. */
  @Entity(name = "Seat")
  @IdClass(SeatId.class)
  static class Seat {
    @Id int hall;
    @Id int place;
    int price;
  }

  /** The ID of a seat. */
  static class SeatId implements Serializable {
    int hall;
    int place;

    @Override
    public boolean equals(Object other) {
      return other instanceof SeatId id && id.hall == hall && id.place == place;
    }

    @Override
    public int hashCode() {
      return Objects.hash(hall, place);
    }
  }

  /** An entity whose ID class contains an association. */
  @Entity(name = "Vote")
  @IdClass(VoteId.class)
  static class Vote {
    @Id @ManyToOne Person person;
    @Id int ballot;
  }

  /** The ID of a vote. */
  record VoteId(int person, int ballot) implements Serializable {}

  /** A value without {@code equals} that is stored as JSON. */
  public static class Layout implements Serializable {
    public int columns;
  }

  /** An entity with large objects, JSON, rare collections, and associations with composite keys. */
  @Entity(name = "Document")
  static class Document {
    @Id int id;
    String title;

    @Lob
    @Column(length = 100_000)
    String text;

    @Lob Blob scan;

    @JdbcTypeCode(SqlTypes.JSON)
    Layout layout;

    @ElementCollection @OrderColumn int[] pages;
    @ElementCollection @SortNatural SortedSet<String> authors = new TreeSet<>();

    @ElementCollection
    @CollectionId(column = @Column(name = "id"), generator = "increment")
    @CollectionIdJdbcTypeCode(SqlTypes.INTEGER)
    List<String> remarks = new ArrayList<>();

    @ManyToOne Share share;

    @ManyToOne(fetch = FetchType.LAZY)
    Seat seat;
  }
}
