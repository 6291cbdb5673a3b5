package io.holdfast.examples.failoverlab;

import io.holdfast.examples.launch.RedisProcess;
import io.holdfast.examples.launch.WorkerThreads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Clients that acquire one lock in turn and record when they held it: one that is connected before
 * the failover, and one that connects after it.
 */
final class Contest implements AutoCloseable {

  private static final long HELD_MILLIS = 20;
  private static final long PAUSE_MILLIS = 10;

  /** A period in which a client held the lock, by the monotonic clock. */
  private record Held(Thread client, long from, long until) {

    boolean overlaps(Held other) {
      return client != other.client && from - other.until < 0 && other.from - until < 0;
    }
  }

  private final List<Held> history = new CopyOnWriteArrayList<>();
  private final List<Peer> peers = new CopyOnWriteArrayList<>();
  private final WorkerThreads threads = new WorkerThreads();
  private volatile boolean over;
  private volatile @Nullable RedisProcess newMaster;
  private volatile long findableAt;
  private volatile @Nullable Duration recovery;

  /**
   * Creates the contest with the client that is connected before the failover. Returns after it has
   * held the lock.
   */
  Contest(Peer first) {
    enter(() -> first, true);
    RedisProcess.await("the first lock", () -> !history.isEmpty());
  }

  /** Adds a client that connects after the event, as soon as it can. */
  void enter(Supplier<Peer> fresh) {
    enter(fresh, false);
  }

  private void enter(Supplier<Peer> peer, boolean recovers) {
    threads.start(recovers ? "first" : "fresh", () -> play(connect(peer), recovers));
  }

  private Peer connect(Supplier<Peer> peer) {
    while (true) {
      try {
        Peer connected = peer.get();
        peers.add(connected);
        return connected;
      } catch (RuntimeException notYet) {
        pause(PAUSE_MILLIS);
      }
    }
  }

  /** Called when clients can find the new master. */
  void findable(RedisProcess master) {
    findableAt = System.nanoTime();
    newMaster = master;
  }

  private void play(Peer peer, boolean recovers) {
    while (!over) {
      try {
        Optional<Peer.Hold> lock = peer.tryLock();
        if (lock.isPresent()) {
          hold(peer, lock.get(), recovers);
        }
      } catch (Exception unavailable) {
        // The measured case.
      }
      pause(PAUSE_MILLIS);
    }
  }

  private void hold(Peer peer, Peer.Hold lock, boolean recovers) throws Exception {
    long from = System.nanoTime();
    RedisProcess master = newMaster;
    String shown = recovers && master != null ? master.reply(peer.holderCommand()) : "";
    long until = from;
    while (lock.isHeld() && until - from < TimeUnit.MILLISECONDS.toNanos(HELD_MILLIS)) {
      pause(1);
      until = System.nanoTime();
    }
    history.add(new Held(Thread.currentThread(), from, until));
    lock.release();
    // A replica of the old master may still show that master's grant, unchanged.
    if (shown.contains(peer.id())
        && recovery == null
        && master != null
        && !master.reply(peer.holderCommand()).equals(shown)) {
      recovery = Duration.ofNanos(from - findableAt);
    }
  }

  /** Continues until the first client has recovered, and for at least the given time. */
  Outcome await(Duration least, Duration most) {
    long began = System.nanoTime();
    while (System.nanoTime() - began < least.toNanos()
        || (recovery == null && System.nanoTime() - began < most.toNanos())) {
      pause(PAUSE_MILLIS);
    }
    over = true;
    threads.requireNoFailure();
    return outcome();
  }

  private Outcome outcome() {
    long first = 0;
    long last = 0;
    int lost = 0;
    for (Held one : history) {
      for (Held other : history) {
        if (one.from - other.from < 0 && one.overlaps(other)) {
          if (one.from - findableAt < 0) {
            lost++;
          } else {
            first = first == 0 ? other.from : Math.min(first, other.from);
            last = Math.max(last, Math.min(one.until, other.until));
          }
        }
      }
    }
    return new Outcome(recovery, Duration.ofNanos(Math.max(0, last - first)), lost);
  }

  static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  @Override
  public void close() {
    over = true;
    peers.forEach(Peer::close);
  }
}
