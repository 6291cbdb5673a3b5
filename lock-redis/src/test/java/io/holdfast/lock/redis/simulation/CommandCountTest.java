package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The number of commands for an acquisition, as counted by the server. In real time a pause would
 * add polls and verifications.
 */
class CommandCountTest extends VirtualServerFixture {

  @Test
  void uncontendedLock_takesTwoCommands_andNoMessage() {
    DistributedLock lock = connect().lock(NAME);

    for (int i = 0; i < 100; i++) {
      acquireAndRelease(lock);
    }
    network.advance(Duration.ofSeconds(2));

    assertThat(scriptsRun()).isEqualTo(200);
    assertThat(calls("publish")).isZero();
  }

  @Test
  void retainedLock_acquiredAgain_takesNoCommand() {
    LockOptions retained = LockOptions.builder().retain(Duration.ofHours(1)).build();
    DistributedLock lock = connect().lock(NAME, retained);
    acquireAndRelease(lock);
    resetCounts();

    for (int i = 0; i < 1_000; i++) {
      acquireAndRelease(lock);
    }
    network.advance(Duration.ofMillis(100));

    assertThat(scriptsRun()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"8, 800", "128, 1920"})
  void waitersOfOneClient_takeOneCommandPerAcquisition(int waiters, int turns) {
    takeTurns(List.of(connect().lock(NAME)), waiters, turns);

    // No release precedes the first acquisition.
    assertThat(scriptsRun()).isEqualTo(turns + 1);
    assertThat(calls("publish")).isZero();
  }

  @Test
  void waitersOfOneClient_withLocalHandover_takeAlmostNoCommands() {
    LockOptions options = LockOptions.builder().localHandover(100, Duration.ofSeconds(1)).build();

    takeTurns(List.of(connect().lock(NAME, options)), 8, 2_000);

    assertThat(scriptsRun()).isBetween(20L, 22L);
  }

  @Test
  @Tag("ci")
  void waitersOfFourClients_takeOneCommandPerAcquisition_andAreServedEvenly() {
    List<DistributedLock> locks = Stream.generate(() -> connect().lock(NAME)).limit(4).toList();

    IntSummaryStatistics served = takeTurns(locks, 32, 1_600);

    assertThat(scriptsRun()).isBetween(1_600L, 1_600L + locks.size());
    assertThat(served.getMax() - served.getMin()).isLessThanOrEqualTo(1);
  }

  /** Lets each waiter acquire again after its release. Returns how often each was served. */
  private IntSummaryStatistics takeTurns(List<DistributedLock> locks, int waiters, int turns) {
    Turns all = new Turns(waiters, turns);
    for (int waiter = 0; waiter < waiters; waiter++) {
      all.take(waiter, locks.get(waiter % locks.size()));
    }
    network.advance(Duration.ofSeconds(5));
    IntSummaryStatistics served = Arrays.stream(all.served).summaryStatistics();
    assertThat(served.getSum()).isEqualTo(turns);
    return served;
  }

  private static final class Turns {
    private final int[] served;
    private int left;

    Turns(int waiters, int turns) {
      this.served = new int[waiters];
      this.left = turns;
    }

    void take(int waiter, DistributedLock lock) {
      if (left-- > 0) {
        lock.acquireAsync()
            .thenCompose(Lease::releaseAsync)
            .thenRun(() -> {
              served[waiter]++;
              take(waiter, lock);
            });
      }
    }
  }

  @Test
  void releaseOfWriteLock_notifiesEachReaderOnce_withoutFurtherRequests() {
    Lease writer = acquire(connect().readWriteLock(NAME).writeLock());
    List<CompletableFuture<Lease>> readers = new ArrayList<>();
    for (LockClient client : List.of(connect(), connect())) {
      for (int i = 0; i < 4; i++) {
        readers.add(client.readWriteLock(NAME).readLock().acquireAsync().toCompletableFuture());
      }
    }
    network.advance(Duration.ofMillis(10));
    resetCounts();

    writer.releaseAsync();

    assertThat(readers).allMatch(reader -> await(reader).isHeld());
    assertThat(calls("publish")).isEqualTo(8);
    assertThat(scriptsRun()).isEqualTo(1);
  }

  /** A waiter retries after 10 ms, then with increasing delays up to about half a second. */
  @Test
  void waiters_whileWritesAreRefused_retryAtABoundedRate() {
    LockClient client = connect();
    command("CONFIG", "SET", "maxmemory", "1");
    List<CompletableFuture<Lease>> waiters = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      waiters.add(client.lock(NAME + i).acquireAsync().toCompletableFuture());
    }

    network.advance(Duration.ofSeconds(2));

    assertThat(scriptsRun()).isBetween(5L * waiters.size(), 15L * waiters.size());
    command("CONFIG", "SET", "maxmemory", "0");
    assertThat(waiters).allMatch(waiter -> await(waiter).isHeld());
  }
}
