package io.holdfast.server.values;

import io.holdfast.server.bytes.Bytes;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A hash table that is resized incrementally, a few buckets at a time, so that no single operation
 * takes long, and that can be scanned with a cursor while it changes.
 *
 * <p>The cursor counts bucket numbers with reversed bits, like dict.c of Redis. So an entry that
 * exists from the first to the last call of a scan is visited at least once, even if the table is
 * resized in between.
 *
 * @param <N> the type of the nodes, which also store the values
 */
public final class Dict<N extends Dict.Node<N>> implements Iterable<N> {

  private static final int SMALLEST = 4;
  private static final int LARGEST = 1 << 30;
  private static final int EMPTY_BUCKETS_A_STEP = 10;
  private static final int DEFAULT_CHAIN = 8; // In a full table, one chain in a million is longer.
  private static final int LATE = 5;
  // The table shrinks if fewer than one bucket in this many is used.
  private static final int SHRINK_BELOW = 8;

  /**
   * An entry with its key. It can be in only one table.
   *
   * @param <N> the type itself
   */
  public abstract static class Node<N extends Node<N>> {
    private final Bytes key;
    private final int hash;
    private @Nullable N next;

    /** Creates a node that is not in a table. */
    protected Node(Bytes key) {
      this.key = key;
      this.hash = spread(key.hashCode());
    }

    /** Returns the key. */
    public final Bytes key() {
      return key;
    }
  }

  private static int spread(int hash) {
    int h = hash * 0x9E3779B9;
    return h ^ (h >>> 15);
  }

  // The previous table during a resize, until all its nodes have moved to {@code table}.
  private @Nullable N @Nullable [] old;
  private int moved;
  private @Nullable N[] table = newTable(SMALLEST);
  private int size;
  private boolean still;
  private int mostInABucket = 1; // On average.
  private int longestChain = DEFAULT_CHAIN; // The longest chain that was found so far.

  // An array of a type variable can only be created with the type of its bound.
  @SuppressWarnings("unchecked")
  private static <N extends Node<N>> @Nullable N[] newTable(int length) {
    return (N[]) new Node<?>[length];
  }

  /** Returns the number of nodes. */
  public int size() {
    return size;
  }

  /** Returns whether the table is empty. */
  public boolean isEmpty() {
    return size == 0;
  }

  /** Returns the node with this key, or null. */
  public @Nullable N find(Bytes key) {
    step();
    int hash = spread(key.hashCode());
    if (old != null) {
      N found = findIn(old, key, hash);
      if (found != null) {
        return found;
      }
    }
    return findIn(table, key, hash);
  }

  private @Nullable N findIn(@Nullable N[] buckets, Bytes key, int hash) {
    for (N node = buckets[hash & (buckets.length - 1)]; node != null; node = next(node)) {
      if (hash(node) == hash && node.key().equals(key)) {
        return node;
      }
    }
    return null;
  }

  // Private fields of the bound are not accessible through the type variable, but through these
  // methods.
  private static <N extends Node<N>> @Nullable N next(Node<N> node) {
    return node.next;
  }

  private static int hash(Node<?> node) {
    return node.hash;
  }

  private static <N extends Node<N>> void link(Node<N> node, @Nullable N next) {
    node.next = next;
  }

  /** Reserves capacity for a number of nodes. */
  public void reserve(int nodes) {
    if (old == null && !still && nodes > table.length) {
      resize(Integer.highestOneBit(Math.min(nodes, LARGEST) - 1) << 1);
    }
  }

  /** Makes the table grow only when it is far too full, or as soon as it is full. */
  public void avoidResize(boolean late) {
    mostInABucket = late ? LATE : 1;
  }

  /** Adds a node whose key is not there yet. */
  public void add(N node) {
    step();
    if (old == null && !still && size >= (long) mostInABucket * table.length) {
      resize(2 * Math.max(table.length, Integer.highestOneBit(size)));
    }
    put(node);
    size++;
  }

  private void put(N node) {
    int bucket = hash(node) & (table.length - 1);
    link(node, table[bucket]);
    table[bucket] = node;
  }

  /** Removes and returns the node with this key, or returns null if there is none. */
  public @Nullable N remove(Bytes key) {
    step();
    int hash = spread(key.hashCode());
    N removed = old == null ? null : removeFrom(old, key, hash);
    if (removed == null) {
      removed = removeFrom(table, key, hash);
    }
    if (removed != null) {
      size--;
      shrinkIfSparse();
    }
    return removed;
  }

  private @Nullable N removeFrom(@Nullable N[] buckets, Bytes key, int hash) {
    int bucket = hash & (buckets.length - 1);
    N before = null;
    for (N node = buckets[bucket]; node != null; node = next(node)) {
      if (hash(node) == hash && node.key().equals(key)) {
        if (before == null) {
          buckets[bucket] = next(node);
        } else {
          link(before, next(node));
        }
        return node;
      }
      before = node;
    }
    return null;
  }

  /** Removes all nodes. */
  public void clear() {
    old = null;
    table = newTable(SMALLEST);
    size = 0;
  }

  // ---- resizing

  private void shrinkIfSparse() {
    if (old == null && !still && table.length > SMALLEST && size < table.length / SHRINK_BELOW) {
      resize(Math.max(SMALLEST, table.length / 4));
    }
  }

  private void resize(int length) {
    longestChain = DEFAULT_CHAIN;
    if (size == 0) {
      table = newTable(length);
      return;
    }
    old = table;
    moved = 0;
    table = newTable(length);
  }

  /** Moves one bucket if a resize is in progress. */
  private void step() {
    if (old == null || still) {
      return;
    }
    for (int i = 0; i < EMPTY_BUCKETS_A_STEP && moved < old.length; i++) {
      N node = old[moved];
      old[moved++] = null;
      if (node != null) {
        while (node != null) {
          N next = next(node);
          put(node);
          node = next;
        }
        break;
      }
    }
    if (moved == old.length) {
      old = null;
      shrinkIfSparse();
    }
  }

  // ---- iteration

  /**
   * Visits the nodes of the next bucket of a scan.
   *
   * @param cursor zero at the beginning, then the result of the last call
   * @param visitor must not change the table
   * @return the cursor of the next call, or zero if all buckets were visited
   */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  public long scan(long cursor, Consumer<? super N> visitor) {
    @Nullable N[] small = table;
    @Nullable N[] large = table;
    if (old != null) {
      small = old.length < table.length ? old : table;
      large = old.length < table.length ? table : old;
    }
    long smallMask = small.length - 1L;
    long largeMask = large.length - 1L;
    visit(small[(int) (cursor & smallMask)], visitor);
    if (small == large) {
      return following(cursor, smallMask);
    }
    long next = cursor;
    do {
      // Visits all buckets of the larger table that correspond to this one of the smaller table.
      visit(large[(int) (next & largeMask)], visitor);
      next = following(next, largeMask);
    } while ((next & (smallMask ^ largeMask)) != 0);
    return next;
  }

  private int visit(@Nullable N first, Consumer<? super N> visitor) {
    int visited = 0;
    for (N node = first; node != null; node = next(node)) {
      visitor.accept(node);
      visited++;
    }
    return visited;
  }

  /** Adds one to the reversed cursor. */
  private static long following(long cursor, long mask) {
    return Long.reverse(Long.reverse(cursor | ~mask) + 1);
  }

  /**
   * Pauses or resumes rehashing. While it is paused, {@link #visitBucket} visits every node exactly
   * once. For many nodes that is much faster than a scan, because garbage collectors place
   * neighbours next to each other.
   */
  public void pauseRehashing(boolean stays) {
    still = stays;
  }

  /**
   * Returns the number of nodes in each bucket of each table. During a resize the old table comes
   * first.
   */
  public List<int[]> chains() {
    return old == null ? List.of(chains(table)) : List.of(chains(old), chains(table));
  }

  private int[] chains(@Nullable N[] buckets) {
    int[] lengths = new int[buckets.length];
    for (int i = 0; i < buckets.length; i++) {
      for (N node = buckets[i]; node != null; node = next(node)) {
        lengths[i]++;
      }
    }
    return lengths;
  }

  /** Returns the number of buckets. */
  public int buckets() {
    return table.length + (old == null ? 0 : old.length);
  }

  /**
   * Visits the nodes of a bucket and returns their number. The visitor must not change the table.
   */
  public int visitBucket(int bucket, Consumer<? super N> visitor) {
    return visit(
        old == null || bucket < table.length ? table[bucket] : old[bucket - table.length], visitor);
  }

  /** Returns a random node; all have the same probability. The table must not be empty. */
  public N random(RandomGenerator entropy) {
    if (size == 0) {
      throw new NoSuchElementException("an empty table has no random node");
    }
    while (true) {
      // If few nodes are left in a large table, shrinking it makes the search faster.
      step();
      int bucket = entropy.nextInt(table.length + (old == null ? 0 : old.length - moved));
      N first =
          bucket < table.length || old == null ? table[bucket] : old[moved + bucket - table.length];
      if (first == null) {
        continue;
      }
      // A long chain is chosen more often than a short one, so that all nodes have the same
      // probability.
      int place = entropy.nextInt(longestChain);
      N chosen = nodeAt(first, place);
      if (chosen != null && place == longestChain - 1 && next(chosen) != null) {
        // From now on the nodes at the end of this chain can be chosen, too.
        longestChain = visit(first, node -> {});
      } else if (chosen != null) {
        return chosen;
      }
    }
  }

  private @Nullable N nodeAt(N first, int place) {
    N node = first;
    for (int i = 0; i < place && node != null; i++) {
      node = next(node);
    }
    return node;
  }

  /** Iterates over all nodes in any order. The table must not change in the meantime. */
  @Override
  public Iterator<N> iterator() {
    return new Iterator<>() {
      private boolean inOld = old != null;
      private int bucket = -1;
      private @Nullable N next = firstOfNextBucket();

      private @Nullable N firstOfNextBucket() {
        while (true) {
          @Nullable N[] buckets = inOld && old != null ? old : table;
          while (++bucket < buckets.length) {
            N first = buckets[bucket];
            if (first != null) {
              return first;
            }
          }
          if (!inOld) {
            return null;
          }
          inOld = false;
          bucket = -1;
        }
      }

      @Override
      public boolean hasNext() {
        return next != null;
      }

      @Override
      public N next() {
        N node = next;
        if (node == null) {
          throw new NoSuchElementException();
        }
        N following = Dict.next(node);
        next = following != null ? following : firstOfNextBucket();
        return node;
      }
    };
  }
}
