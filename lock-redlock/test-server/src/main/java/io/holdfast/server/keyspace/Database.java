package io.holdfast.server.keyspace;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.values.Dict;
import io.holdfast.server.values.Footprint;
import io.holdfast.server.values.HashValue;
import io.holdfast.server.values.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One numbered database. Expired keys are never visible: a lookup removes them first. */
public final class Database {

  /** A key with an expiry, in a separate table, so that expired keys can be found by sampling. */
  static final class Expiring extends Dict.Node<Expiring> {
    final Entry entry;

    Expiring(Entry entry) {
      super(entry.key());
      this.entry = entry;
    }
  }

  private static final int BUCKET = 8;
  private static final int MAX_TRIES = 100;
  private static final int AVERAGE_OF = 20;

  private final Keyspace keyspace;
  private final int index;
  private Dict<Entry> entries = new Dict<>();
  private Dict<Expiring> expiring = new Dict<>();
  private final BucketSampler<Expiring> nextExpiring = new BucketSampler<>();
  private FieldExpiryIndex partlyExpiring = new FieldExpiryIndex();
  private @Nullable SlotIndex bySlot;
  private long usedBytes;
  // The last lookup, because a command often looks its key up to read it and again to write it.
  private @Nullable Bytes recentKey;
  private @Nullable Entry recent;

  Database(Keyspace keyspace, int index) {
    this.keyspace = keyspace;
    this.index = index;
  }

  /** Returns its number for SELECT. */
  public int index() {
    return index;
  }

  /** Returns the number of keys, including expired ones that have not been removed yet. */
  public int size() {
    return entries.size();
  }

  /** Returns the number of keys with an expiry. */
  public int volatileSize() {
    return expiring.size();
  }

  /** Returns the number of hashes with expiring fields. */
  public int partlyVolatileSize() {
    return partlyExpiring.size();
  }

  /** Returns the table of its keys, for statistics. */
  public Dict<?> table() {
    return entries;
  }

  /** Returns the table of the keys with an expiry. */
  public Dict<?> volatileTable() {
    return expiring;
  }

  /** Returns the approximate size of all keys in bytes. */
  long usedBytes() {
    return usedBytes;
  }

  /** Returns the average remaining time to live, estimated from a sample. */
  public long averageTimeToLiveMillis() {
    long sum = 0;
    int seen = 0;
    for (Expiring node : expiring) {
      sum += Math.max(0, node.entry.expireAtMillis() - keyspace.nowMillis());
      if (++seen == AVERAGE_OF) {
        break;
      }
    }
    return seen == 0 ? 0 : sum / seen;
  }

  // ---- lookups

  /** Returns the live entry of the key, or null. */
  public @Nullable Entry find(Bytes key) {
    Entry entry = lookUp(key);
    if (entry == null || (entry.isVolatile() && expireIfDue(entry))) {
      return null;
    }
    return hasDueField(entry) && expireFields(entry) ? null : entry;
  }

  @SuppressWarnings("ReferenceEquality") // Comparing bytes would cost as much as this saves.
  private @Nullable Entry lookUp(Bytes key) {
    if (key != recentKey) {
      recent = entries.find(key);
      recentKey = key;
    }
    return recent;
  }

  /** Clears the last lookup, because an entry was added or removed. */
  private void forgetRecent() {
    recentKey = null;
    recent = null;
  }

  /** Returns the entry of the key even if it has expired, or null. Has no side effects. */
  public @Nullable Entry peek(Bytes key) {
    return entries.find(key);
  }

  /** Returns whether the entry exists and has not expired. */
  public boolean isAlive(@Nullable Entry entry) {
    return entry != null && !isDue(entry);
  }

  /**
   * Must be called before a value is changed in place, so that a running snapshot copies it first.
   */
  public void willChange(Entry entry) {
    keyspace.snapshots().willChange(entries, entry);
  }

  /** Records an access to the entry, for eviction. */
  public void touch(Entry entry) {
    keyspace.usage().used(entry, keyspace.nowMillis());
  }

  /** Returns whether the key exists and has not expired. */
  public boolean contains(Bytes key) {
    return find(key) != null;
  }

  /**
   * Visits the entries of the next part of a scan, including expired ones.
   *
   * @param cursor zero at the beginning, then the result of the last call
   * @param visitor must not change the database
   * @return the next cursor; zero at the end
   */
  public long scan(long cursor, Consumer<Entry> visitor) {
    return entries.scan(cursor, visitor);
  }

  /** Returns all entries, including expired ones. */
  public Iterable<Entry> all() {
    return entries;
  }

  /** Visits all live entries. The visitor must not change the database. */
  public void forEach(Consumer<Entry> visitor) {
    for (Entry entry : entries) {
      if (!isDue(entry)) {
        visitor.accept(entry);
      }
    }
  }

  /** Returns a random live entry, or null if there is none. */
  public @Nullable Entry random(RandomGenerator entropy) {
    for (int tries = 1; !entries.isEmpty(); tries++) {
      Entry entry = entries.random(entropy);
      // If expired keys are only hidden, all keys may have expired. Then Redis returns one anyway.
      boolean tired = keyspace.dueKeys() == ExpiredKeyPolicy.HIDE && tries >= MAX_TRIES;
      if (tired || !expireIfDue(entry)) {
        return entry;
      }
    }
    return null;
  }

  // ---- changing

  /**
   * Stores a value, and replaces the previous one.
   *
   * @param keepExpiry whether to keep the previous expiry
   */
  public Entry put(Bytes key, Value value, boolean keepExpiry) {
    Entry entry = lookUp(key);
    if (entry != null && entry.isVolatile() && expireIfDue(entry)) {
      entry = lookUp(key); // An expired entry still exists if expired keys are not deleted.
    }
    if (entry == null) {
      entry = new Entry(key, value);
      add(entry);
      keyspace.listener().added(this, key);
    } else {
      boolean gone = isDue(entry);
      willChange(entry);
      keyspace.listener().discarded(entry.value());
      entry.value(value);
      touch(entry);
      if (gone || !keepExpiry) {
        persist(entry);
      }
    }
    account(entry);
    keyspace.listener().changed(this, key);
    return entry;
  }

  private void add(Entry entry) {
    keyspace.snapshots().created(entry);
    entries.add(entry);
    forgetRecent();
    keyspace.usage().created(entry, keyspace.nowMillis());
    if (bySlot != null) {
      bySlot.add(entry.key());
    }
  }

  /** Stores the same value in another encoding, which does not count as a change. */
  public void reencode(Entry entry, Value same) {
    entry.value(same);
    account(entry);
  }

  /** Removes the key as a side effect of a command; returns whether it was live. */
  public boolean remove(Bytes key) {
    Entry entry = take(key);
    if (entry == null) {
      return false;
    }
    keyspace.listener().discarded(entry.value());
    return true;
  }

  /** Removes the key; returns what was there and alive, or null. */
  public @Nullable Entry take(Bytes key) {
    Entry entry = find(key);
    if (entry != null) {
      drop(entry);
      keyspace.listener().changed(this, key);
    }
    return entry;
  }

  /** Must be called after a value was changed in place. */
  public void changed(Bytes key) {
    Entry entry = lookUp(key);
    if (entry != null) {
      account(entry);
    }
    keyspace.listener().changed(this, key);
  }

  /** Sets when the entry expires, in milliseconds since the epoch. */
  public void expireAt(Entry entry, long millis) {
    willChange(entry);
    if (!entry.isVolatile()) {
      expiring.add(new Expiring(entry));
    }
    entry.expireAtMillis(millis);
    account(entry);
    keyspace.listener().willExpire(this, entry.key(), millis);
  }

  /** Removes the expiry of an entry; returns whether it had one. */
  public boolean persist(Entry entry) {
    if (!entry.isVolatile()) {
      return false;
    }
    willChange(entry);
    entry.expireAtMillis(Entry.NEVER);
    expiring.remove(entry.key());
    account(entry);
    return true;
  }

  /** Removes all keys. */
  public void clear() {
    keyspace.listener().replacing(this, null);
    usedBytes = 0;
    forgetRecent();
    entries = new Dict<>();
    expiring = new Dict<>();
    partlyExpiring = new FieldExpiryIndex();
    if (bySlot != null) {
      bySlot.clear();
    }
    keyspace.listener().replaced(this);
  }

  void exchange(Database other) {
    Dict<Entry> theirEntries = other.entries;
    Dict<Expiring> theirExpiring = other.expiring;
    other.entries = entries;
    other.expiring = expiring;
    entries = theirEntries;
    expiring = theirExpiring;
    FieldExpiryIndex theirHashes = other.partlyExpiring;
    other.partlyExpiring = partlyExpiring;
    partlyExpiring = theirHashes;
    long theirBytes = other.usedBytes;
    other.usedBytes = usedBytes;
    usedBytes = theirBytes;
    forgetRecent();
    other.forgetRecent();
  }

  /** Updates the total size after the entry's size has changed. */
  private void account(Entry entry) {
    long bytes = entry.footprint() + BUCKET + (entry.isVolatile() ? Footprint.NODE + BUCKET : 0);
    usedBytes += bytes - entry.accountedBytes();
    entry.accountedBytes(bytes);
    long nextField = partlyExpiring.note(entry);
    if (nextField != Entry.NEVER) {
      keyspace.listener().willExpire(this, entry.key(), nextField);
    }
  }

  private void drop(Entry entry) {
    willChange(entry);
    entries.remove(entry.key());
    forgetRecent();
    if (bySlot != null) {
      bySlot.remove(entry.key());
    }
    usedBytes -= entry.accountedBytes();
    if (entry.isVolatile()) {
      expiring.remove(entry.key());
    }
    partlyExpiring.forget(entry.key());
  }

  // ---- hash slots

  /** Starts to index the keys by hash slot. From then on the database cannot be swapped. */
  public void indexSlots() {
    SlotIndex index = new SlotIndex();
    entries.forEach(entry -> index.add(entry.key()));
    bySlot = index;
  }

  /** Returns the keys by hash slot, after {@link #indexSlots()}. */
  public SlotIndex bySlot() {
    return Objects.requireNonNull(bySlot, "The keys are not known by their slots");
  }

  // ---- snapshots and loading

  /** Reserves capacity for keys that will be loaded. */
  public void expect(int keys, int volatileKeys) {
    entries.reserve(keys);
    expiring.reserve(volatileKeys);
  }

  /** Returns the table of entries. A snapshot keeps it even if the database is flushed. */
  Dict<Entry> entries() {
    return entries;
  }

  /**
   * Adds a key that was read from an RDB file, without events.
   *
   * @return null if the key is there already
   */
  public @Nullable Entry load(Bytes key, Value value, long expireAtMillis) {
    if (entries.find(key) != null) {
      return null;
    }
    Entry entry = new Entry(key, value);
    add(entry);
    if (expireAtMillis == Entry.NEVER) {
      account(entry);
    } else {
      expireAt(entry, expireAtMillis);
    }
    return entry;
  }

  // ---- expiry

  private boolean isDue(Entry entry) {
    return entry.isVolatile() && keyspace.isExpired(entry.expireAtMillis());
  }

  /**
   * Removes the entry if it has expired and expired keys are deleted; returns whether it has
   * expired.
   */
  private boolean expireIfDue(Entry entry) {
    if (!isDue(entry)) {
      return false;
    }
    if (keyspace.dueKeys() == ExpiredKeyPolicy.HIDE) {
      return true;
    }
    drop(entry);
    keyspace.listener().changed(this, entry.key());
    keyspace.listener().expired(this, entry);
    return true;
  }

  private boolean hasDueField(Entry entry) {
    if (partlyExpiring.size() == 0) {
      return false; // Avoids reading the value, which is probably not in the CPU cache.
    }
    long next = FieldExpiryIndex.next(entry);
    return next != Entry.NEVER && keyspace.isExpired(next);
  }

  /**
   * Removes the expired fields of a hash, if expired keys are deleted; returns whether that has
   * removed the key.
   */
  private boolean expireFields(Entry entry) {
    if (keyspace.dueKeys() == ExpiredKeyPolicy.HIDE) {
      return false;
    }
    willChange(entry);
    HashValue hash = (HashValue) entry.value();
    List<Bytes> fields = hash.removeExpired(keyspace.nowMillis());
    if (hash.isEmpty()) {
      drop(entry);
    } else {
      account(entry);
    }
    keyspace.listener().changed(this, entry.key());
    keyspace.listener().fieldsExpired(this, entry.key(), fields, hash.isEmpty());
    return hash.isEmpty();
  }

  /** Returns the entry's value for readers, without expired fields that are only hidden. */
  public @Nullable Value visible(Entry entry) {
    if (keyspace.dueKeys() != ExpiredKeyPolicy.HIDE || !hasDueField(entry)) {
      return entry.value();
    }
    HashValue rest = ((HashValue) entry.value()).copy();
    rest.removeExpired(keyspace.nowMillis());
    return rest.isEmpty() ? null : rest;
  }

  /**
   * Returns the expired keys, and those with expired fields, among the next few keys with an
   * expiry. Each call continues where the last one ended, and wraps around at the end.
   */
  public List<Bytes> sampleExpired() {
    List<Bytes> due = new ArrayList<>();
    nextExpiring.few(
        expiring,
        node -> {
          if (isDue(node.entry)) {
            due.add(node.key());
          }
        });
    partlyExpiring.few(entry -> {
      if (hasDueField(entry)) {
        due.add(entry.key());
      }
    });
    return due;
  }

  /** Returns when the next key or field expires. Reads all of them. */
  long nextExpiryMillis() {
    long next = partlyExpiring.nextMillis();
    for (Expiring node : expiring) {
      next = Math.min(next, node.entry.expireAtMillis());
    }
    return next;
  }

  // ---- eviction

  /** Returns a random entry, of all or of those with an expiry. There must be one. */
  Entry sample(boolean onlyVolatile, RandomGenerator entropy) {
    return onlyVolatile ? expiring.random(entropy).entry : entries.random(entropy);
  }

  void evict(Entry entry) {
    drop(entry);
    keyspace.listener().changed(this, entry.key());
    keyspace.listener().evicted(this, entry);
  }
}
