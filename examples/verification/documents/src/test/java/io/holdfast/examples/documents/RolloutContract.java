package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockClient;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a library's calls in the recipe for the two deployments of docs/migration/rollout.md, with
 * each pair of versions that can run side by side.
 */
abstract class RolloutContract {

  /** No test outlasts it. */
  static final Duration TIME = Duration.ofHours(1);

  private static final AtomicInteger NAMES = new AtomicInteger();

  /** The locks that a version of the application takes. */
  enum Version {
    OLD,
    BOTH,
    NEW
  }

  /** The calls of the old lock. The first two are the same before and during the rollout. */
  interface Recipe {

    void waits(String name, Runnable ported);

    void triesOnce(String name, Runnable ported);

    boolean isFirstWithOldLock(String name, Duration time) throws InterruptedException;

    boolean isFirstWithBothLocks(String name, Duration time) throws InterruptedException;
  }

  @Retention(RetentionPolicy.RUNTIME)
  @CsvSource({"OLD, BOTH", "BOTH, OLD", "BOTH, BOTH", "BOTH, NEW", "NEW, BOTH"})
  @interface SideBySide {}

  private final String name = "rollout:" + NAMES.incrementAndGet();
  private final List<String> runs = new CopyOnWriteArrayList<>();

  /** Returns the code for one call. */
  abstract Recipe recipe();

  abstract LockClient locks();

  /** Lets {@link #TIME} pass for both locks. */
  abstract void expire(String name);

  @ParameterizedTest
  @SideBySide
  void codeThatWaits_runsAfterTheHolder(Version holder, Version other) {
    List<CompletableFuture<Void>> waiter = new ArrayList<>();

    waits(
        holder,
        () -> {
          waiter.add(start(() -> waits(other, () -> runs.add("waiter"))));
          start(() -> triesOnce(other, () -> runs.add("duplicate"))).join();
          runs.add("holder");
        });
    waiter.get(0).join();

    assertThat(runs).containsExactly("holder", "waiter");
  }

  @ParameterizedTest
  @SideBySide
  void codeThatTriesOnce_refusesDuplicates_whileTheHolderRuns(Version holder, Version other) {
    triesOnce(
        holder,
        () -> {
          for (int i = 0; i < 3; i++) {
            start(() -> triesOnce(other, () -> runs.add("duplicate"))).join();
          }
          runs.add("holder");
        });
    start(() -> triesOnce(other, () -> runs.add("later"))).join();

    assertThat(runs).containsExactly("holder", "later");
  }

  @ParameterizedTest
  @SideBySide
  void codeThatLeavesItsLock_refusesRepeats_untilItExpires(Version first, Version other)
      throws Exception {
    assertThat(isFirst(first)).isTrue();
    assertThat(List.of(isFirst(other), isFirst(other), isFirst(other))).containsOnly(false);

    expire(name);

    assertThat(isFirst(other)).isTrue();
  }

  @Test
  void repeat_onTheSameThread_isRefused() throws Exception {
    Recipe recipe = recipe();

    assertThat(recipe.isFirstWithBothLocks(name, TIME)).isTrue();
    assertThat(recipe.isFirstWithBothLocks(name, TIME)).isFalse();
    assertThat(isFirst(Version.OLD)).isFalse();
  }

  @Test
  void repeat_thatOnlyTheNewLockRefuses_startsNoSecondPeriod() throws Exception {
    assertThat(isFirst(Version.NEW)).isTrue();
    assertThat(isFirst(Version.BOTH)).isFalse();

    locks().admin().forceRelease(name);

    assertThat(isFirst(Version.BOTH)).isTrue();
  }

  @Test
  void call_whoseNewLockThrows_releasesTheOldLock() throws Exception {
    Duration tooLong = Duration.ofDays(400);

    assertThatThrownBy(() -> recipe().isFirstWithBothLocks(name, tooLong))
        .isInstanceOf(IllegalArgumentException.class);

    assertThat(isFirst(Version.OLD)).isTrue();
  }

  private void waits(Version version, Runnable work) {
    Runnable ported =
        () -> {
          Lock lock = locks().reentrantLock(name);
          lock.lock();
          try {
            work.run();
          } finally {
            lock.unlock();
          }
        };
    switch (version) {
      case OLD -> recipe().waits(name, work);
      case BOTH -> recipe().waits(name, ported);
      case NEW -> ported.run();
    }
  }

  private void triesOnce(Version version, Runnable work) {
    Runnable ported =
        () -> {
          Lock lock = locks().reentrantLock(name);
          if (lock.tryLock()) {
            try {
              work.run();
            } finally {
              lock.unlock();
            }
          }
        };
    switch (version) {
      case OLD -> recipe().triesOnce(name, work);
      case BOTH -> recipe().triesOnce(name, ported);
      case NEW -> ported.run();
    }
  }

  private boolean isFirst(Version version) throws Exception {
    try (OtherThread thread = new OtherThread()) {
      return thread.call(() ->
          switch (version) {
            case OLD -> recipe().isFirstWithOldLock(name, TIME);
            case BOTH -> recipe().isFirstWithBothLocks(name, TIME);
            case NEW -> locks().lock(name).tryHoldFor(TIME);
          });
    }
  }

  /** Starts a call on a new thread. It fails if it waits for a holder that waits for it. */
  static CompletableFuture<Void> start(Runnable call) {
    return CompletableFuture.runAsync(call, task -> new Thread(task, "other-instance").start())
        .orTimeout(1, TimeUnit.MINUTES);
  }
}
