package io.holdfast.lock.contract.promises;

import io.holdfast.lock.DistributedReadWriteLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The ways in which a request can be granted. */
enum GrantPath {
  FIRST_REQUEST {
    @Override
    LockRequest request(Scenario scenario, TestedLock lockType, LockOptions options) {
      return lockType.request(scenario.own(), scenario.name(), options);
    }
  },

  /**
   * The holder's key is deleted without a notification, so the waiter must request the lock again.
   */
  LATER_REQUEST {
    @Override
    LockRequest request(Scenario scenario, TestedLock lockType, LockOptions options) {
      scenario.await(
          lockType
              .conflictingRequest(scenario.other(), scenario.name(), Scenario.HELD_FOR_LONG)
              .granted());
      LockRequest waiting =
          scenario.waiting(lockType.request(scenario.own(), scenario.name(), options));
      scenario.deleteLock(lockType);
      return waiting;
    }
  },

  MESSAGE_FROM_ANOTHER_CLIENT {
    @Override
    LockRequest request(Scenario scenario, TestedLock lockType, LockOptions options) {
      LockRequest holder =
          lockType.conflictingRequest(scenario.other(), scenario.name(), Scenario.HELD_FOR_LONG);
      scenario.await(holder.granted());
      LockRequest waiting =
          scenario.waiting(lockType.request(scenario.own(), scenario.name(), options));
      holder.end();
      return waiting;
    }
  },

  /** For a mutex, the release request includes the waiter's request. */
  RELEASE_BY_THE_SAME_CLIENT {
    @Override
    LockRequest request(Scenario scenario, TestedLock lockType, LockOptions options) {
      LockRequest holder =
          lockType.conflictingRequest(scenario.own(), scenario.name(), Scenario.HELD_FOR_LONG);
      scenario.await(holder.granted());
      LockRequest waiting =
          scenario.waiting(lockType.request(scenario.own(), scenario.name(), options));
      holder.end();
      return waiting;
    }
  },

  /** With {@code localHandover}, a mutex is handed over to the next lease without a request. */
  SECOND_RELEASE_BY_THE_SAME_CLIENT {
    @Override
    LockRequest request(Scenario scenario, TestedLock lockType, LockOptions options) {
      LockRequest first = lockType.request(scenario.own(), scenario.name(), options);
      scenario.await(first.granted());
      LockRequest second =
          scenario.waiting(lockType.request(scenario.own(), scenario.name(), options));
      first.end();
      scenario.await(second.granted());
      LockRequest waiting =
          scenario.waiting(lockType.request(scenario.own(), scenario.name(), options));
      second.end();
      return waiting;
    }

    @Override
    boolean isPossibleFor(TestedLock lockType) {
      return lockType.excludesItself();
    }
  },

  /** With {@code retain}, a mutex that was released is acquired again without a request. */
  AFTER_A_RELEASE_BY_THE_SAME_CLIENT {
    @Override
    LockRequest request(Scenario scenario, TestedLock lockType, LockOptions options) {
      LockOptions retained = options.toBuilder().retain(Duration.ofHours(1)).build();
      LockRequest first = lockType.request(scenario.own(), scenario.name(), retained);
      scenario.await(first.granted());
      first.end();
      return lockType.request(scenario.own(), scenario.name(), retained);
    }

    @Override
    boolean isPossibleFor(TestedLock lockType) {
      return lockType.type() == LockType.MUTEX;
    }
  },

  DOWNGRADE {
    @Override
    LockRequest request(Scenario scenario, TestedLock lockType, LockOptions options) {
      Lease writer =
          scenario.granted(
              TestedLock.WRITER.request(scenario.own(), scenario.name(), Scenario.HELD_FOR_LONG));
      DistributedReadWriteLock lock = scenario.own().readWriteLock(scenario.name(), options);
      CompletableFuture<Lease> reader = lock.downgradeAsync(writer).toCompletableFuture();
      return new LockRequest() {
        @Override
        public CompletableFuture<Lease> granted() {
          return reader;
        }

        @Override
        public void end() {
          reader.join().releaseAsync();
        }
      };
    }

    @Override
    boolean isPossibleFor(TestedLock lockType) {
      return lockType == TestedLock.READER;
    }
  };

  /** Requests the lock so that it is granted in this way. */
  abstract LockRequest request(Scenario scenario, TestedLock lockType, LockOptions options);

  boolean isPossibleFor(TestedLock lockType) {
    return true;
  }

  /** The time after which a pending request is assumed to be queued. */
  static final Duration QUEUED = Duration.ofMillis(200);
}
