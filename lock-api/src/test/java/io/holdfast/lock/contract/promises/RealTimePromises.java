package io.holdfast.lock.contract.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks every promise on a real deployment. The cases spend most of their time waiting, so they
 * run concurrently, each on its own lock, and share three clients. Only the profile {@code all}
 * runs every combination, as {@link PromisesTest} always does in virtual time.
 */
public abstract class RealTimePromises {

  static final Duration LIMIT = Duration.ofSeconds(30);

  /** Prevents the first requests of the cases from delaying each other. */
  private static final Duration BETWEEN_STARTS = Duration.ofMillis(10);

  /**
   * Adapts the load to the machine. Hundreds of cases can delay a request for so long that a later
   * waiter of another client rightly comes first.
   */
  private static final int CONCURRENT_CASES = 64;

  private final ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_CASES);
  private final Queue<Scenario> scenarios = new ConcurrentLinkedQueue<>();
  private List<LockClient> clients = List.of();

  /** Opens a client. It is closed after the tests. */
  protected abstract LockClient newClient();

  /** Deletes a lock on the server, as an operator would. */
  protected abstract void delete(LockType type, String lockName);

  /** Returns whether the server has a waiter in the queue of the lock. */
  protected abstract boolean hasWaiter(LockType type, String lockName);

  @TestFactory
  final Stream<DynamicTest> everyKindOfLock_keepsEveryPromise() {
    clients = Stream.generate(this::newClient).limit(3).toList();
    record Running(String name, Future<?> end) {}
    List<Running> all = new ArrayList<>();
    for (Combination each :
        Boolean.getBoolean("holdfast.all") ? Combination.all() : Combination.sample()) {
      Duration start = BETWEEN_STARTS.multipliedBy(all.size() % CONCURRENT_CASES);
      all.add(new Running(each.toString(), threads.submit(() -> check(each, start))));
    }
    return all.stream()
        .map(each -> DynamicTest.dynamicTest(each.name(), () -> throwFailure(each.end())));
  }

  private void check(Combination each, Duration start) {
    Scenario scenario = scenario();
    scenario.clock().elapse(start);
    each.check(scenario);
  }

  /**
   * The scenarios are kept until all cases end, because a lease without references is reported as
   * leaked.
   */
  private Scenario scenario() {
    Scenario scenario =
        new Scenario(
            "promise:" + UUID.randomUUID(),
            clients,
            new RealClock(),
            this::deleteAfterSentRequests);
    scenarios.add(scenario);
    return scenario;
  }

  /**
   * A waiter may have repeated its request just before it learned of its grant. That request would
   * acquire the deleted lock again, so a round trip on the same connection waits for it.
   */
  private void deleteAfterSentRequests(LockType type, String lockName) {
    assertThat(clients.get(0).reentrantLock("unused:" + lockName).isLocked()).isFalse();
    delete(type, lockName);
  }

  /** Throws the original failure, so that the test report shows it. */
  private static void throwFailure(Future<?> end) throws Throwable {
    try {
      end.get();
    } catch (ExecutionException e) {
      throw e.getCause();
    }
  }

  @AfterEach
  final void close() {
    threads.shutdownNow();
    clients.forEach(LockClient::close);
  }

  private final class RealClock implements Scenario.Clock {

    @Override
    public <T> T await(CompletionStage<T> stage) {
      try {
        return stage.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      } catch (InterruptedException | ExecutionException | TimeoutException e) {
        throw new AssertionError("not within " + LIMIT, e);
      }
    }

    @Override
    public void elapse(Duration time) {
      CompletableFuture<Void> elapsed = new CompletableFuture<>();
      await(elapsed.completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS));
    }

    @Override
    public Duration beyond(Duration leaseTime) {
      return leaseTime.plusSeconds(1);
    }

    @Override
    public void awaitWaiter(LockType type, String lockName) {
      Awaitility.await()
          .atMost(LIMIT)
          .dontCatchUncaughtExceptions()
          .until(() -> hasWaiter(type, lockName));
    }
  }
}
