package io.holdfast.examples.redlock;

import io.holdfast.examples.launch.WorkerThreads;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redlock.QuorumStatus;
import io.holdfast.lock.redlock.RedLockClient;
import io.holdfast.lock.redlock.RedLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Workers that contend for one lock. Each has its own client, like a separate process. */
final class Workers implements AutoCloseable {

  /** Short, so that the quarantine of a restarted master is short too. */
  static final Duration LEASE_TIME = Duration.ofSeconds(2);

  private static final String LOCK = "show";
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final long WORK_NANOS = 2_000_000;

  private final List<RedLockClient> clients = new ArrayList<>();
  private final WorkerThreads threads = new WorkerThreads();
  private final Failures failures = new Failures();
  private final OverlapDetector detector;
  private volatile boolean ending;

  Workers(int workers, List<String> uris, OverlapDetector detector) {
    this.detector = detector;
    LockOptions options = LockOptions.builder().leaseTime(LEASE_TIME).waitTime(WAIT).build();
    try {
      for (int i = 0; i < workers; i++) {
        clients.add(
            RedLocks.builder().uris(uris).owner("worker " + i).defaultOptions(options).connect());
      }
    } catch (RuntimeException e) {
      clients.forEach(RedLockClient::close);
      throw e;
    }
  }

  void begin() {
    for (int i = 0; i < clients.size(); i++) {
      RedLockClient client = clients.get(i);
      threads.start("worker-" + i, () -> work(client));
    }
  }

  private void work(RedLockClient client) {
    while (!ending) {
      try (Lease lease = client.lock(LOCK).acquire()) {
        detector.acquired(lease);
        LockSupport.parkNanos(WORK_NANOS);
        detector.releasing(lease);
      } catch (LockException e) {
        failures.add(e);
      } catch (InterruptedException e) {
        return; // The demo has ended.
      }
    }
  }

  Failures failures() {
    return failures;
  }

  /** Returns the state of the masters as seen by the first worker. */
  QuorumStatus status() {
    return clients.get(0).status();
  }

  /** Stops the workers after their current work. Fails if a worker has died. */
  void end() throws InterruptedException {
    ending = true;
    threads.join(WAIT);
  }

  @Override
  public void close() {
    ending = true;
    threads.interrupt();
    clients.forEach(RedLockClient::close);
  }
}
