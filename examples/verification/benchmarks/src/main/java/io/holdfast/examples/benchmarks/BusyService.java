package io.holdfast.examples.benchmarks;

import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.redis.RedisLocks;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.redisson.client.RedisException;
import org.springframework.dao.DataAccessException;

/**
 * A service with the threads of a web server, whose orders need a lock and whose pages need none.
 * Measures how many pages wait for a thread, and how many orders get done.
 *
 * @param what the trouble of the service
 * @param items the number of locks that the orders share
 * @param ordersPerSecond each holds its lock for {@link #WORK}
 * @param isFrozen whether Redis is frozen while the orders arrive
 */
record BusyService(String what, int items, int ordersPerSecond, Duration waitTime, boolean isFrozen)
    implements Case {

  private static final int THREADS = 200;
  private static final int MAX_WAITERS = THREADS / 4;
  private static final int PAGES_PER_SECOND = 20;
  private static final int MOST_ROUNDS = 3;
  private static final Duration WORK = Duration.ofMillis(20);
  private static final Duration SLOW = Duration.ofSeconds(1);

  static final BusyService ONE_ITEM = new BusyService("one hot lock", 1, 400, SLOW, false);
  static final BusyService FIVE_ITEMS = new BusyService("five hot locks", 5, 1_000, SLOW, false);
  static final BusyService OUTAGE =
      new BusyService("a frozen Redis", Integer.MAX_VALUE, 40, Duration.ofSeconds(30), true);

  private static final Library LIMITED =
      new Library(
          "Holdfast with maxWaiters " + MAX_WAITERS,
          server ->
              new Holdfast(
                  RedisLocks.builder().uri(server.uri()).maxWaiters(MAX_WAITERS).connect()),
          BusyService::holdfastLock);
  private static final Library UNLIMITED =
      new Library("Holdfast without a limit", Holdfast::open, BusyService::holdfastLock);
  private static final List<Library> LIBRARIES =
      List.of(
          LIMITED,
          UNLIMITED,
          new Library(
              "Redisson",
              server -> Redisson.open(server, Redisson.PLAIN),
              (subject, name) -> ((Redisson) subject).client().getLock(name)),
          new Library(
              "Spring Integration",
              SpringIntegration::subscribed,
              (subject, name) -> ((SpringIntegration) subject).registry().obtain(name)));

  private record Library(
      String name, Function<ServerProcess, Subject> open, BiFunction<Subject, String, Lock> lock) {}

  private static Lock holdfastLock(Subject subject, String name) {
    return ((Holdfast) subject).locks().lock(name).asLock();
  }

  @Override
  public String title() {
    return "a busy service with " + what;
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    Effort effort = lab.effort();
    Duration time = effort == Effort.SMOKE ? effort.slice : effort.watched;
    Series slowPages = new Series(title() + ": pages that waited for over a second", "%");
    Series orders = new Series(title() + ": orders done", "orders");
    Rounds.interleave(
        effort == Effort.FULL ? MOST_ROUNDS : 1,
        LIBRARIES,
        library -> {
          try (Subject subject = library.open().apply(lab.real())) {
            Traffic traffic = new Traffic(name -> library.lock().apply(subject, name));
            traffic.run(lab.real(), time);
            slowPages.add(library.name(), traffic.slowPagesPercent());
            orders.add(library.name(), traffic.ordersDone);
          }
        });
    report.add(slowPages);
    report.add(orders);
    report.add(row(slowPages));
    report.add(row(orders));
  }

  private static Row row(Series series) {
    Function<Library, String> figure =
        library ->
            String.format(Locale.ROOT, "%.0f %s", series.median(library.name()), series.unit());
    String others =
        LIBRARIES.stream()
            .filter(library -> !library.equals(LIMITED))
            .map(library -> library.name() + " " + figure.apply(library))
            .collect(Collectors.joining(", "));
    return Row.measured(series.title(), figure.apply(LIMITED) + " with maxWaiters", others);
  }

  /**
   * One measurement of one library. Requests arrive at fixed rates, however slow the service is.
   */
  private final class Traffic {

    private final Function<String, Lock> locks;
    private final String prefix = "benchmark-item-" + UUID.randomUUID() + "-";
    private final ExecutorService threads =
        Executors.newFixedThreadPool(THREADS, task -> new Thread(task, "benchmark-service"));
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger quickPages = new AtomicInteger();
    private int pages;
    private int ordersDone;
    private volatile boolean isOver;

    Traffic(Function<String, Lock> locks) {
      this.locks = locks;
    }

    void run(ServerProcess server, Duration time) throws InterruptedException {
      order(prefix + "warm-up");
      done.set(0);
      if (isFrozen) {
        server.stop();
      }
      try {
        arrive(time);
        ordersDone = done.get();
        Pause.of(time.compareTo(SLOW) < 0 ? time : SLOW); // Then the last page is slow too.
      } finally {
        isOver = !isFrozen; // The orders of an outage may still be done after it.
        if (isFrozen) {
          server.resume();
        }
        threads.shutdown();
      }
      if (!threads.awaitTermination(1, TimeUnit.MINUTES)) {
        throw new IllegalStateException("some orders did not end");
      }
      ordersDone = isFrozen ? done.get() : ordersDone;
    }

    private void arrive(Duration time) throws InterruptedException {
      long startedAt = System.nanoTime();
      long count = ordersPerSecond * time.toMillis() / 1_000;
      for (int i = 0; i < count; i++) {
        long dueAt = startedAt + i * 1_000_000_000L / ordersPerSecond;
        Pause.of(Duration.ofNanos(dueAt - System.nanoTime()));
        String item = prefix + i % items;
        threads.execute(() -> order(item));
        if (i % (ordersPerSecond / PAGES_PER_SECOND) == 0) {
          pages++;
          long sentAt = System.nanoTime();
          threads.execute(
              () -> quickPages.addAndGet(System.nanoTime() - sentAt <= SLOW.toNanos() ? 1 : 0));
        }
      }
    }

    private void order(String item) {
      Lock lock = locks.apply(item);
      try {
        if (!isOver && lock.tryLock(waitTime.toNanos(), TimeUnit.NANOSECONDS)) {
          try {
            Pause.of(WORK);
            done.incrementAndGet();
          } finally {
            lock.unlock();
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (LockUnavailableException | RedisException | DataAccessException unavailable) {
        // A failed order, which does not count.
      }
    }

    double slowPagesPercent() {
      return 100.0 * (pages - quickPages.get()) / pages;
    }
  }
}
