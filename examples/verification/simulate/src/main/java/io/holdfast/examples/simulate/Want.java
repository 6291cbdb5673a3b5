package io.holdfast.examples.simulate;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spi.LockKind;
import java.util.List;
import java.util.SplittableRandom;

/** The kinds of locks that workers acquire, all with the same name. */
enum Want {
  MUTEX,
  MULTI_LOCK,
  READER,
  WRITER,
  ONE_PERMIT,
  ALL_PERMITS,
  LEADER;

  private static final int PERMITS = 2;

  /** Returns a random kind. */
  static Want any(SplittableRandom random) {
    List<Want> all = List.of(values());
    return all.get(random.nextInt(all.size()));
  }

  /** Returns a random kind among those that a schedule uses. */
  static Want of(Schedule.Kind schedule, SplittableRandom random) {
    return switch (schedule) {
      case READERS -> random.nextBoolean() ? READER : WRITER;
      case PERMITS -> random.nextInt(6) == 0 ? ALL_PERMITS : ONE_PERMIT;
      case RESERVATIONS -> random.nextBoolean() ? MUTEX : MULTI_LOCK;
      case MOVING -> any(random);
      default -> schedule.isOneServer() ? any(random) : MUTEX;
    };
  }

  /** Returns the kind of the lock with its permits. */
  LockKind kind() {
    return switch (this) {
      case MUTEX, MULTI_LOCK -> LockKind.MUTEX;
      case READER -> LockKind.READ;
      case WRITER -> LockKind.WRITE;
      case ONE_PERMIT -> LockKind.permits(1, PERMITS);
      case ALL_PERMITS -> LockKind.permits(PERMITS, PERMITS);
      case LEADER -> LockKind.LEADERSHIP;
    };
  }

  /** Returns the lock. Not for leaders, which are elected. */
  DistributedLock lock(LockClient client, String name, LockOptions options) {
    return switch (this) {
      case MUTEX -> client.lock(name, options);
      case MULTI_LOCK -> client.multiLock(List.of(name, name + "-other"), options);
      case READER -> client.readWriteLock(name, options).readLock();
      case WRITER -> client.readWriteLock(name, options).writeLock();
      case ONE_PERMIT -> client.semaphore(name, PERMITS, options).permit();
      case ALL_PERMITS -> client.semaphore(name, PERMITS, options).permits(PERMITS);
      case LEADER -> throw new IllegalStateException("a leader is elected");
    };
  }
}
