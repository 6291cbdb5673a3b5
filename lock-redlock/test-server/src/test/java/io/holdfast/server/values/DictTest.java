package io.holdfast.server.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class DictTest {

  private static final class Item extends Dict.Node<Item> {
    Item(Bytes key) {
      super(key);
    }
  }

  private final Dict<Item> dict = new Dict<>();

  private static Bytes key(int number) {
    return Bytes.of("key:" + number);
  }

  private void addUpTo(int count) {
    for (int i = dict.size(); i < count; i++) {
      dict.add(new Item(key(i)));
    }
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Seeds.scaled(4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void randomOperations_behaveLikeAMap(int seed) {
    Random random = new Random(seed);
    Map<Bytes, Item> model = new HashMap<>();
    for (int i = 0; i < 12_000; i++) {
      // The share of removals varies, so that the table grows and shrinks several times.
      boolean adds = random.nextInt(100) < (i / 3_000 % 2 == 0 ? 80 : 20);
      Bytes key = key(random.nextInt(1_500));
      if (adds && !model.containsKey(key)) {
        Item item = new Item(key);
        model.put(key, item);
        dict.add(item);
      } else if (!adds) {
        assertThat(dict.remove(key)).isSameAs(model.remove(key));
      }
      assertThat(dict.find(key)).isSameAs(model.get(key));
    }
    assertThat(dict.size()).isEqualTo(model.size());
    assertThat(dict).containsExactlyInAnyOrderElementsOf(model.values());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void scan_tableGrows_visitsAllInitialKeys(int seed) {
    addUpTo(200);

    Set<Bytes> seen = scanDuring(new Random(seed), random -> addUpTo(dict.size() + 50));

    assertThat(missingKeys(seen, 200)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 64, 100, 5_000}) // With and without a resize in progress.
  void visitBucket_rehashingPaused_visitsEachKeyOnceDespiteInsertions(int count) {
    addUpTo(count);
    List<Bytes> visited = new ArrayList<>();
    dict.pauseRehashing(true);

    for (int bucket = 0; bucket < dict.buckets(); bucket++) {
      dict.visitBucket(bucket, item -> visited.add(item.key()));
      addUpTo(dict.size() + 5);
    }
    dict.pauseRehashing(false);

    assertThat(visited).doesNotHaveDuplicates();
    assertThat(missingKeys(new HashSet<>(visited), count)).isEmpty();
    addUpTo(3 * dict.size()); // Rehashing resumes.
    assertThat(dict.buckets()).isGreaterThanOrEqualTo(dict.size());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void scan_tableShrinks_visitsAllRemainingKeys(int seed) {
    addUpTo(5_000);
    int[] removed = {5_000};

    Set<Bytes> seen =
        scanDuring(
            new Random(seed),
            random -> {
              for (int i = 0; i < 40 && removed[0] > 100; i++) {
                dict.remove(key(--removed[0]));
              }
            });

    assertThat(missingKeys(seen, 100)).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void scan_tableGrowsAndShrinks_visitsAllRemainingKeys(int seed) {
    addUpTo(1_000);
    int[] more = {1_000};

    Set<Bytes> seen =
        scanDuring(
            new Random(seed),
            random -> {
              boolean grows = random.nextBoolean();
              for (int i = 0; i < 300; i++) {
                if (grows && more[0] < 10_000) {
                  dict.add(new Item(key(more[0]++)));
                } else if (!grows && more[0] > 1_000) {
                  dict.remove(key(--more[0]));
                }
              }
            });

    assertThat(missingKeys(seen, 1_000)).isEmpty();
  }

  private Set<Bytes> scanDuring(Random random, Consumer<Random> meanwhile) {
    Set<Bytes> seen = new HashSet<>();
    long cursor = 0;
    do {
      cursor = dict.scan(cursor, item -> seen.add(item.key()));
      meanwhile.accept(random);
    } while (cursor != 0 && dict.size() < 20_000);
    while (cursor != 0) {
      cursor = dict.scan(cursor, item -> seen.add(item.key()));
    }
    return seen;
  }

  /** Returns the keys below {@code to} that are missing. */
  private static Set<Bytes> missingKeys(Set<Bytes> seen, int to) {
    Set<Bytes> keys = new HashSet<>();
    for (int i = 0; i < to; i++) {
      keys.add(key(i));
    }
    keys.removeAll(seen);
    return keys;
  }

  @Test
  void scan_unchangedTable_visitsEachKeyOnce() {
    addUpTo(3_000);
    while (dict.find(key(0)) == null) {
      // Lookups continue the rehashing until it is complete.
    }
    Map<Bytes, Integer> visits = new HashMap<>();

    long cursor = 0;
    do {
      cursor = dict.scan(cursor, item -> visits.merge(item.key(), 1, Integer::sum));
    } while (cursor != 0);

    assertThat(visits).hasSize(3_000);
    assertThat(visits.values()).allMatch(times -> times == 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 10, 300})
  void random_selectsAllNodesWithEqualProbability(int size) {
    addUpTo(size);

    assertEqualProbability();
  }

  @Test
  void random_allNodesInOneBucket_selectsThemWithEqualProbability() {
    for (int i = 0; i < 32; i++) {
      StringBuilder key = new StringBuilder();
      for (int bit = 0; bit < 5; bit++) {
        key.append((i >> bit & 1) == 0 ? "Aa" : "BB"); // Both have the same hash.
      }
      dict.add(new Item(Bytes.of(key.toString())));
    }

    assertEqualProbability();
  }

  private void assertEqualProbability() {
    Random random = new Random(7);
    Map<Bytes, Integer> draws = new HashMap<>();
    int expected = 300;

    for (int i = 0; i < expected * dict.size(); i++) {
      draws.merge(dict.random(random).key(), 1, Integer::sum);
    }

    // Six standard deviations of a binomial distribution.
    double slack = 6 * Math.sqrt(expected);
    assertThat(draws).hasSize(dict.size());
    assertThat(draws.values()).allMatch(times -> Math.abs(times - expected) < slack);
  }

  @Test
  void random_emptyTable_isRejected() {
    assertThatThrownBy(() -> dict.random(new Random(1))).isInstanceOf(NoSuchElementException.class);
  }

  @Test
  void avoidResize_fullTable_growsOnlyAfterItIsDisabled() {
    addUpTo(64);
    dict.avoidResize(true);
    addUpTo(200);
    assertThat(dict.buckets()).isEqualTo(64);

    dict.avoidResize(false);
    addUpTo(201);

    assertThat(dict.buckets()).isEqualTo(64 + 256);
  }

  @Test
  void clear_duringRehashing_removesAllKeys() {
    addUpTo(1_025);

    dict.clear();

    assertThat(dict).isEmpty();
    assertThat(dict.find(key(1))).isNull();
    assertThat(dict.size()).isZero();
  }

  @Test
  void random_nearlyEmptyTable_needsFewAttempts() {
    addUpTo(100_000);
    for (int i = 10; i < 100_000; i++) {
      dict.remove(key(i));
    }
    int[] draws = new int[1];
    Random counting =
        new Random(1) {
          @Override
          public int nextInt(int bound) {
            draws[0]++;
            return super.nextInt(bound);
          }
        };

    for (int i = 0; i < 1_000; i++) {
      dict.random(counting);
    }

    assertThat(draws[0]).isLessThan(200_000);
  }
}
