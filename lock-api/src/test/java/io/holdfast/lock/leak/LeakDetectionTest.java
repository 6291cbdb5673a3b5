package io.holdfast.lock.leak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Placed outside the packages that the leak detector skips when it records a call site. */
class LeakDetectionTest {

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  private final DefaultLockClient client =
      DefaultLockClient.create(new MemoryBackend(store), LockOptions.defaults(), runtime);
  private final ExpectedErrors leaks = ExpectedErrors.with("LEAK");

  @AfterEach
  void logErrorsAgain() {
    leaks.close();
  }

  @Test
  void droppedLease_isLoggedWithItsCallSite_andExpires() throws Exception {
    acquireAndDrop();

    assertLoggedAndExpired("LeakDetectionTest.acquireAndDrop");
  }

  private void acquireAndDrop() throws InterruptedException {
    assertThat(client.lock("forgotten").acquire().isHeld()).isTrue();
  }

  @Test
  void droppedLeaseOfAnAsyncCall_isLoggedWithItsCallSite() {
    acquireAsyncAndDrop();

    assertLoggedAndExpired("LeakDetectionTest.acquireAsyncAndDrop");
  }

  private void acquireAsyncAndDrop() {
    assertThat(client.lock("forgotten").acquireAsync().toCompletableFuture()).isCompleted();
  }

  @Test
  void droppedLease_amongManyAcquisitions_isLoggedWithoutItsCallSite_andExpires() throws Exception {
    for (int i = 0; i < 1_000; i++) {
      client.lock("busy").acquire().release();
    }
    acquireAndDrop();

    assertLoggedAndExpired("an unknown place (not recorded");
  }

  @Test
  void callSite_afterAPeakOfAcquisitions_isRecordedAgain() throws Exception {
    for (int i = 0; i < 1_000; i++) {
      client.lock("busy").acquire().release();
    }
    runtime.advance(Duration.ofSeconds(1));
    acquireAndDrop();

    assertLoggedAndExpired("LeakDetectionTest.acquireAndDrop");
  }

  private void assertLoggedAndExpired(String callSite) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          System.gc();
          runtime.advance(Duration.ofSeconds(10));
          return !leaks.messages().isEmpty();
        });
    runtime.advance(Duration.ofSeconds(30));

    assertThat(leaks.messages().get(0)).contains("'forgotten'").contains(callSite);
    assertThat(store.isHeld("forgotten")).isFalse();
  }

  @Test
  void releasedLease_isNotLogged() throws Exception {
    client.lock("released").acquire().release();

    System.gc();
    runtime.advance(Duration.ofMinutes(10));

    assertThat(leaks.messages()).isEmpty();
  }
}
