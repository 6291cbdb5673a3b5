package io.holdfast.lock.redis.contract;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.history.LeaseRecorder;
import io.holdfast.lock.redis.RedisLocks;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * A process of {@link ChaosIT}: threads that acquire and release repeatedly, and print a line for
 * each event immediately, because the process may be killed at any time. It ends when its standard
 * input is closed.
 *
 * <p>Times are {@link System#nanoTime()}, which on Linux is the same clock for all processes.
 */
final class ChaosWorker {

  static final Duration LEASE = Duration.ofSeconds(2);
  static final Duration WAIT = Duration.ofSeconds(10);

  private static final int THREADS = 4;
  private static final int MAX_CHECKS = 5;
  private static final long CHECK_INTERVAL_NANOS = 1_000_000;
  private static final long RECONNECT_DELAY_NANOS = 100_000_000;

  private final LockClient client;
  private final String name;
  private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private volatile boolean ending;

  private ChaosWorker(LockClient client, String name) {
    this.client = client;
    this.name = name;
  }

  /**
   * Runs the worker.
   *
   * @param args the server's URI, a seed, the name of the process
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    LockOptions options = LockOptions.builder().leaseTime(LEASE).waitTime(WAIT).build();
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1); // The test would not notice the end of a single thread.
    });
    try (LockClient client = connect(args[0], options)) {
      ChaosWorker worker = new ChaosWorker(client, args[2]);
      SplittableRandom random = new SplittableRandom(Long.parseLong(args[1]));
      List<Thread> threads = new ArrayList<>();
      for (int i = 0; i < THREADS; i++) {
        String name = "thread-" + i;
        SplittableRandom own = random.split();
        threads.add(new Thread(() -> worker.work(name, own), name));
      }
      threads.forEach(Thread::start);
      System.in.transferTo(OutputStream.nullOutputStream()); // Until it is closed.
      worker.ending = true;
      for (Thread thread : threads) {
        thread.join();
      }
    }
  }

  /** Retries, because the process may start while the server is down. */
  private static LockClient connect(String uri, LockOptions options) {
    while (true) {
      try {
        return RedisLocks.builder().uri(uri).defaultOptions(options).connect();
      } catch (BackendException e) {
        // A failure of connect() is always permanent, so only its cause says whether to retry.
        if (!(e.getCause() instanceof BackendException cause && cause.isRetryable())) {
          throw e;
        }
        LockSupport.parkNanos(RECONNECT_DELAY_NANOS);
      }
    }
  }

  private void work(String thread, SplittableRandom random) {
    LeaseRecorder recorder = new LeaseRecorder(name + ' ' + thread, out::print);
    while (!ending) {
      String lockName = "job-" + random.nextInt(2);
      report("asks", thread, System.nanoTime());
      report(
          "ended",
          thread,
          turn(thread, recorder.record(client.lock(lockName)), random),
          System.nanoTime());
    }
  }

  /** Acquires the lock once and returns the result. */
  private String turn(String thread, DistributedLock lock, SplittableRandom random) {
    try (Lease lease = lock.acquire()) {
      long from = System.nanoTime();
      if (!lease.isHeld()) {
        return "lost";
      }
      report("has", thread, from);
      for (int checks = random.nextInt(MAX_CHECKS); checks > 0; checks--) {
        LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
        if (!lease.isHeld()) {
          return "lost";
        }
      }
      return "served";
    } catch (LockTimeoutException e) {
      return "timed-out";
    } catch (LockUnavailableException e) {
      return "unavailable";
    } catch (InterruptedException e) {
      throw new IllegalStateException("unexpected interrupt", e);
    }
  }

  private void report(Object... words) {
    StringBuilder line = new StringBuilder();
    for (Object word : words) {
      line.append(word).append(' ');
    }
    // The dot marks a complete line: a process that is killed while writing leaves a partial one.
    out.println(line.append('.'));
  }
}
