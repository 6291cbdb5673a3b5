package io.holdfast.examples.benchmarks;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.time.Duration;

/**
 * The resources that this JVM has used until a moment. The allocation includes only threads that
 * are still alive.
 *
 * @param nanos the time
 * @param cpuNanos of all threads
 * @param allocatedBytes by all threads
 */
record Usage(long nanos, long cpuNanos, long allocatedBytes) {

  private static final int COLLECTIONS = 4;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  private static final MemoryMXBean MEMORY = ManagementFactory.getMemoryMXBean();

  static Usage now() {
    long allocated = 0;
    for (long bytes : THREADS.getThreadAllocatedBytes(THREADS.getAllThreadIds())) {
      allocated += Math.max(0, bytes);
    }
    return new Usage(System.nanoTime(), SYSTEM.getProcessCpuTime(), allocated);
  }

  /** The resources used since an earlier moment. */
  Usage since(Usage earlier) {
    return new Usage(
        nanos - earlier.nanos,
        cpuNanos - earlier.cpuNanos,
        allocatedBytes - earlier.allocatedBytes);
  }

  double seconds() {
    return nanos / 1e9;
  }

  /**
   * The lowest used heap after several garbage collections within a second. One reading can include
   * requests in progress, and megabytes of a closed client that only a later collection frees.
   */
  static long heapBytes() throws InterruptedException {
    long lowest = Long.MAX_VALUE;
    for (int i = 0; i < COLLECTIONS; i++) {
      Pause.of(Duration.ofSeconds(1).dividedBy(COLLECTIONS));
      MEMORY.gc();
      lowest = Math.min(lowest, MEMORY.getHeapMemoryUsage().getUsed());
    }
    return lowest;
  }
}
