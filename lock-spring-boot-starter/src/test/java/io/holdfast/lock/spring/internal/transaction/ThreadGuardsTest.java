package io.holdfast.lock.spring.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.engine.runtime.CallerListener;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A commit skips the leases that an earlier commit has checked, and still misses no loss. */
class ThreadGuardsTest implements CallerListener {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final EngineFixture fixture = new EngineFixture();
  private final List<Lease> leases = new ArrayList<>();

  @Override
  public void beforeAcquisition(List<String> lockNames) {}

  @Override
  public void onAcquired(Lease lease, Supplier<Guard> guard) {
    leases.add(lease);
    ThreadGuards.add(guard.get());
  }

  @Override
  public void onRelease(Lease lease, boolean freesLock) {}

  @BeforeEach
  void listen() {
    LockFactory.of(fixture.client).orElseThrow().setCallerListener(this);
  }

  @AfterEach
  void release() {
    fixture.backend.inject(Fault.NONE);
    leases.forEach(Lease::releaseAsync);
  }

  /** Acquires two locks, commits, and returns the first lease. */
  private Lease checkedLease() throws InterruptedException {
    Lease lease = fixture.client.lock("a").acquire();
    fixture
        .client
        .lock("b", LockOptions.builder().leaseTime(Duration.ofHours(1)).build())
        .acquire();
    ThreadGuards.beforeCommit();
    return lease;
  }

  private static void assertRefusedOnce() {
    assertThatThrownBy(ThreadGuards::beforeCommit).isInstanceOf(LeaseLostException.class);
    ThreadGuards.beforeCommit();
  }

  /** Unlike a time, the memory that a thread allocates does not depend on the machine's load. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_withAThousandValidLeases_readsNoneOfThemAgain(boolean isMultiLock)
      throws InterruptedException {
    List<String> names = IntStream.range(0, 1_000).mapToObj(i -> "key:" + i).toList();
    if (isMultiLock) {
      fixture.client.multiLock(names).acquire();
    } else {
      for (String name : names) {
        fixture.client.lock(name).acquire();
      }
    }
    ThreadGuards.beforeCommit();
    long before = THREADS.getCurrentThreadAllocatedBytes();

    for (int i = 0; i < 100; i++) {
      ThreadGuards.beforeCommit();
    }

    assertThat((THREADS.getCurrentThreadAllocatedBytes() - before) / 100).isLessThan(1_000);
  }

  @Test
  void commit_afterTheLossOfACheckedLease_isRefused() throws InterruptedException {
    ((LeaseHandle) checkedLease()).managedLease().grant().onLost(LossReason.GONE);

    assertRefusedOnce();
  }

  @Test
  void commit_afterTheDeadlineOfACheckedLease_isRefused_alsoIfNoTimerHasFired()
      throws InterruptedException {
    fixture.runtime.pause(checkedLease().validity());

    assertRefusedOnce();
  }

  @Test
  void commit_afterTheShortenedDeadlineOfACheckedLease_isRefused() throws InterruptedException {
    Lease lease = checkedLease();
    lease.renewAsync(Duration.ofSeconds(1));
    fixture.runtime.advance(Duration.ofMillis(1));

    fixture.runtime.pause(Duration.ofSeconds(1));

    assertRefusedOnce();
  }
}
