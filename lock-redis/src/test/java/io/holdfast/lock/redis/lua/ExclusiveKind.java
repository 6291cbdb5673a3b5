package io.holdfast.lock.redis.lua;

import io.holdfast.lock.spi.LockKind;

/** For each type of locks, a kind that has one holder at a time. */
enum ExclusiveKind {
  MUTEX,
  WRITE_LOCK,
  TWO_OF_THREE_PERMITS,
  LEADERSHIP;

  LockKind kind() {
    return switch (this) {
      case MUTEX -> LockKind.MUTEX;
      case WRITE_LOCK -> LockKind.WRITE;
      case TWO_OF_THREE_PERMITS -> LockKind.permits(2, 3);
      case LEADERSHIP -> LockKind.LEADERSHIP;
    };
  }
}
