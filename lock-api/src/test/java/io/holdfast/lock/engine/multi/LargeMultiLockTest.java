package io.holdfast.lock.engine.multi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.management.ThreadMXBean;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.engine.EngineFixture;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cost of a multi-lock grows no faster than its names. */
class LargeMultiLockTest {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** The ways to use a multi-lock. */
  enum Use {
    LEASE {
      @Override
      void run(EngineFixture fixture, List<String> names) throws Exception {
        try (Lease lease = fixture.client.multiLock(names).acquire()) {
          names.forEach(name -> assertThat(lease.fencingToken(name)).isPositive());
          fixture.runtime.advance(Duration.ofMinutes(1));
        }
      }
    },
    ACTION {
      @Override
      void run(EngineFixture fixture, List<String> names) throws Exception {
        fixture.client.multiLock(names).withLease(lease -> {});
      }
    },
    VIEW {
      @Override
      void run(EngineFixture fixture, List<String> names) {
        Lock all = fixture.client.multiLock(names).asLock();
        assertThat(all.tryLock()).isTrue();
        for (String name : names) {
          Lock one = fixture.client.lock(name).asLock();
          assertThat(one.tryLock()).isTrue();
          one.unlock();
        }
        all.unlock();
      }
    };

    abstract void run(EngineFixture fixture, List<String> names) throws Exception;
  }

  private static List<String> names(int count) {
    return IntStream.range(0, count).mapToObj(i -> "order:" + i).toList();
  }

  /** Unlike a time, the memory that a thread allocates does not depend on the machine's load. */
  private static long bytesPerName(Use use, int count) throws Exception {
    EngineFixture fixture = new EngineFixture();
    List<String> names = names(count);
    long before = THREADS.getCurrentThreadAllocatedBytes();
    use.run(fixture, names);
    return (THREADS.getCurrentThreadAllocatedBytes() - before) / count;
  }

  @ParameterizedTest
  @EnumSource
  void tenTimesTheNames_allocateNoMoreForEachName(Use use) throws Exception {
    bytesPerName(use, 10); // Loads the classes.
    long few = bytesPerName(use, 100);

    assertThat(bytesPerName(use, 1000)).isLessThan(few * 3 / 2);
  }

  @Test
  void checksOfALease_readNoPart_whileNothingChanges() {
    EngineFixture fixture = new EngineFixture();
    Lease lease =
        fixture.runtime.granted(
            fixture.client.multiLock(names(1_000)).acquireAsync().toCompletableFuture());
    lease.ensureHeld();
    long before = THREADS.getCurrentThreadAllocatedBytes();

    boolean isHeld = true;
    for (int i = 0; i < 100; i++) {
      lease.ensureHeld();
      isHeld &= lease.isHeld() && !lease.validity().isZero() && lease.fencingToken() > 0;
    }

    assertThat((THREADS.getCurrentThreadAllocatedBytes() - before) / 100).isLessThan(1_000);
    assertThat(isHeld).isTrue();
  }

  @Test
  void checksOfAReentrantLock_readNoPart_whileNothingChanges() {
    ReentrantDistributedLock lock =
        new EngineFixture().client.multiLock(names(1_000)).asReentrantLock();
    assertThat(lock.tryLock()).isTrue();
    boolean isHeld = lock.isHeldByCurrentThread() && lock.lease().isHeld();
    long before = THREADS.getCurrentThreadAllocatedBytes();

    for (int i = 0; i < 100; i++) {
      isHeld &= lock.isHeldByCurrentThread() && lock.lease().isHeld();
    }

    assertThat((THREADS.getCurrentThreadAllocatedBytes() - before) / 100).isLessThan(1_000);
    assertThat(isHeld).isTrue();
  }

  @Test
  void tooManyNames_areNotCopied() {
    List<String> endless =
        new AbstractList<>() {
          @Override
          public String get(int index) {
            assertThat(index).isLessThanOrEqualTo(10_000);
            return "order:" + index;
          }

          @Override
          public int size() {
            return 10_000_000;
          }
        };

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new EngineFixture().client.multiLock(endless))
        .withMessage("names must be 1..10000 different ones, were 10000000");
  }

  @Test
  void grantsWithoutAWait_needNoStackForEachName() {
    DistributedLock lock = new EngineFixture().client.multiLock(names(10_000));
    CompletableFuture<Lease> lease = new CompletableFuture<>();
    Runnable acquire = () -> lease.complete(lock.acquireAsync().toCompletableFuture().join());
    Thread smallStack = new Thread(null, acquire, "small-stack", 256 * 1024);
    smallStack.setUncaughtExceptionHandler((thread, e) -> lease.completeExceptionally(e));

    smallStack.start();

    assertThat(lease.join().parts()).hasSize(10_000);
  }
}
