package io.holdfast.examples.orderservice;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.springframework.stereotype.Component;

/** A slow step between reading and writing the stock. */
@Component
class PriceCheck {

  private static final long MIN_NANOS = 4_000_000;
  private static final long MAX_NANOS = 12_000_000;

  /** Blocks for a few milliseconds. */
  void run() {
    long takes = ThreadLocalRandom.current().nextLong(MIN_NANOS, MAX_NANOS);
    long until = System.nanoTime() + takes;
    for (long left = 1; left > 0; left = until - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
