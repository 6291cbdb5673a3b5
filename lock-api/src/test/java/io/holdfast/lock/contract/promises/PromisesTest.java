package io.holdfast.lock.contract.promises;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Checks every promise on the in-memory backend, in virtual time. */
class PromisesTest {

  @TestFactory
  Stream<DynamicTest> everyKindOfLock_keepsEveryPromise() {
    return Combination.all().stream()
        .map(each -> DynamicTest.dynamicTest(each.toString(), () -> each.check(scenario())));
  }

  private static Scenario scenario() {
    VirtualRuntime runtime = new VirtualRuntime();
    MemoryBackend.Store store = new MemoryBackend.Store(runtime);
    List<LockClient> clients = Stream.generate(() -> client(store, runtime)).limit(3).toList();
    return new Scenario("job", clients, new VirtualClock(runtime), store::delete);
  }

  private static LockClient client(MemoryBackend.Store store, VirtualRuntime runtime) {
    return DefaultLockClient.create(
        MemoryBackend.withTracking(store), LockOptions.defaults(), runtime);
  }

  private record VirtualClock(VirtualRuntime runtime) implements Scenario.Clock {

    private static final Duration STEP = Duration.ofMillis(5);

    @Override
    public <T> T await(CompletionStage<T> stage) {
      CompletableFuture<T> result = stage.toCompletableFuture();
      for (Duration elapsed = Duration.ZERO;
          !result.isDone() && elapsed.compareTo(RealTimePromises.LIMIT) < 0;
          elapsed = elapsed.plus(STEP)) {
        runtime.advance(STEP);
      }
      return result.getNow(null);
    }

    @Override
    public void elapse(Duration time) {
      runtime.advance(time);
    }

    @Override
    public Duration beyond(Duration leaseTime) {
      return leaseTime.multipliedBy(3);
    }

    @Override
    public void awaitWaiter(LockType type, String lockName) {
      // The backend queues a request at once.
    }
  }
}
