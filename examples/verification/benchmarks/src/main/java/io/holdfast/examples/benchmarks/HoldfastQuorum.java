package io.holdfast.examples.benchmarks;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redlock.DelayedRestart;
import io.holdfast.lock.redlock.RedLockClient;
import io.holdfast.lock.redlock.RedLocks;
import java.time.Duration;
import java.util.List;

/**
 * Holdfast's quorum lock with its defaults except for a lease time of one second: new servers do
 * not vote before they have been up for longer than the longest lease.
 */
record HoldfastQuorum(RedLockClient locks) implements QuorumSubject {

  private static final Duration LEASE_TIME = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofMillis(20);

  static HoldfastQuorum open(List<ServerProcess> servers) {
    return open("holdfast", servers);
  }

  static HoldfastQuorum open(String keyPrefix, List<ServerProcess> servers) {
    return connect(keyPrefix, servers.stream().map(ServerProcess::uri).toArray(String[]::new));
  }

  /** Opens the lock and waits until all masters vote. */
  static HoldfastQuorum connect(String keyPrefix, String[] uris) {
    RedLockClient locks =
        RedLocks.builder()
            .keyPrefix(keyPrefix)
            .uris(List.of(uris))
            .defaultOptions(LockOptions.builder().leaseTime(LEASE_TIME).build())
            .connect();
    try {
      while (locks.status().voting() < uris.length) {
        Pause.of(TIMEOUT);
      }
      return new HoldfastQuorum(locks);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      locks.close();
      throw new BenchmarkException("interrupted while the masters could not vote yet");
    }
  }

  /** Opens all kinds of locks with the default lease time, on masters that vote at once. */
  static Holdfast allKinds(String[] uris) {
    return new Holdfast(
        RedLocks.builder().uris(List.of(uris)).delayedRestart(DelayedRestart.NO_NODE).connect());
  }

  @Override
  @SuppressWarnings("MustBeClosedChecker") // The caller releases it.
  public Subject.Hold acquire(String lock) throws InterruptedException {
    Lease lease = locks.lock(lock).acquire();
    return lease::release;
  }

  @Override
  public void close() {
    locks.close();
  }
}
