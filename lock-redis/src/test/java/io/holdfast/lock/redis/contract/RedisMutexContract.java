package io.holdfast.lock.redis.contract;

import io.holdfast.lock.LockType;
import io.holdfast.lock.contract.MutexKindsContractTest;
import io.holdfast.lock.redis.testing.RedisContract;

/** The contract of mutexes only, for deployments on which another test covers all synchronizers. */
abstract class RedisMutexContract extends MutexKindsContractTest {

  /** Returns the URI of a server for raw commands. */
  abstract String uri();

  @Override
  protected LockType typeOfElections() {
    return LockType.ELECTION;
  }

  @Override
  public void delete(LockType type, String lockName) {
    RedisContract.deleteAt(uri(), type, lockName);
  }
}
