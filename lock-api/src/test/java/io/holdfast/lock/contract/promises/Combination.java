package io.holdfast.lock.contract.promises;

import io.holdfast.lock.LockOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A test case: one promise, for one kind of lock, one way of being granted and one set of options.
 */
record Combination(Promise promise, TestedLock lockType, GrantPath grantPath, Variant variant) {

  /** Returns all valid combinations. */
  static List<Combination> all() {
    List<Combination> all = new ArrayList<>();
    for (Promise promise : Promise.values()) {
      for (TestedLock lockType : TestedLock.values()) {
        for (GrantPath grantPath : GrantPath.values()) {
          for (Variant variant : promise.variants()) {
            Combination one = new Combination(promise, lockType, grantPath, variant);
            if (one.isPossible()) {
              all.add(one);
            }
          }
        }
      }
    }
    return all;
  }

  /**
   * Returns combinations in which every valid pair of values occurs at least once, and every way to
   * get each kind of lock with each set of options.
   */
  static List<Combination> sample() {
    Set<List<Object>> seen = new HashSet<>();
    List<Combination> sample = new ArrayList<>();
    for (Combination one : all()) {
      if (seen.addAll(one.aspects())) {
        sample.add(one);
      }
    }
    return sample;
  }

  private List<List<Object>> aspects() {
    return List.of(
        List.of(promise, lockType),
        List.of(promise, grantPath),
        List.of(promise, variant),
        List.of(lockType, grantPath, variant));
  }

  private boolean isPossible() {
    return promise.appliesTo(lockType)
        && promise.isPossibleFor(grantPath)
        && grantPath.isPossibleFor(lockType);
  }

  LockOptions options(Duration leaseTime) {
    return variant.with(leaseTime);
  }

  LockRequest request(Scenario scenario, LockOptions options) {
    return grantPath.request(scenario, lockType, options);
  }

  void check(Scenario scenario) {
    promise.check(scenario, this);
  }

  @Override
  public String toString() {
    return "%s: %s, %s, %s"
        .formatted(describe(lockType), describe(promise), describe(grantPath), describe(variant));
  }

  private static String describe(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
