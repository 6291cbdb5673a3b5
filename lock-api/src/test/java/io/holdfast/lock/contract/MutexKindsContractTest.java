package io.holdfast.lock.contract;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The contracts of mutexes and of the multi-locks and elections built on them, for any backend.
 * Every exclusive lock passes the contract of a mutex; the other contracts test what is specific to
 * a kind.
 */
@Execution(ExecutionMode.CONCURRENT) // Every test uses its own locks and mostly waits.
@TestInstance(Lifecycle.PER_CLASS) // All tests share the servers and clients of one instance.
public abstract class MutexKindsContractTest implements Deployment {

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  /** Kept for later tests, because opening a client takes longer than most tests. */
  private final Queue<LockClient> idleClients = new ConcurrentLinkedQueue<>();

  /** Registers a resource that is closed after all tests and clients, in reverse order. */
  protected final <T extends AutoCloseable> T closedAfterAll(T resource) {
    resources.push(resource);
    return resource;
  }

  @AfterAll
  final void closeAll() throws Exception {
    idleClients.forEach(LockClient::close);
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }

  @Override
  public LockClient client() {
    LockClient idle = idleClients.poll();
    return idle == null ? newClient() : idle;
  }

  /** Keeps the client for other tests, unless this one has left a lease or a waiter behind. */
  @Override
  public void takeBack(LockClient client) {
    LockAdmin admin = client.admin();
    if (admin.localLeases().isEmpty()
        && admin.retainedLocks().isEmpty()
        && admin.localWaiters().isEmpty()) {
      idleClients.add(client);
    } else {
      client.close();
    }
  }

  /** Returns the type of the locks that represent leadership in an election. */
  protected LockType typeOfElections() {
    return LockType.MUTEX;
  }

  /** The contract of a mutex for another exclusive lock, on the deployment of the outer class. */
  abstract static class ExclusiveLockContract extends LockContractTest {

    abstract Deployment outer();

    @Override
    public LockClient newClient() {
      return outer().newClient();
    }

    @Override
    public LockClient client() {
      return outer().client();
    }

    @Override
    public LockClient clientForShortLeases() {
      return outer().clientForShortLeases();
    }

    @Override
    public void takeBack(LockClient client) {
      outer().takeBack(client);
    }

    @Override
    public void delete(LockType type, String lockName) {
      outer().delete(type, lockName);
    }
  }

  @Nested
  class AsMutex extends ExclusiveLockContract {
    @Override
    Deployment outer() {
      return MutexKindsContractTest.this;
    }
  }

  /** A multi-lock of two mutexes, which are deleted together. */
  @Nested
  class AsMultiLock extends ExclusiveLockContract {
    @Override
    Deployment outer() {
      return MutexKindsContractTest.this;
    }

    @Override
    public DistributedLock lock(LockClient client, String lockName, LockOptions options) {
      return client.multiLock(List.of(second(lockName), lockName), options);
    }

    private static String second(String lockName) {
      return "~second:" + lockName.hashCode();
    }

    @Override
    public void delete(LockType type, String lockName) {
      super.delete(type, second(lockName));
      super.delete(type, lockName);
    }
  }

  @Nested
  class Multi extends MultiLockContract {
    @Override
    protected Deployment deployment() {
      return MutexKindsContractTest.this;
    }
  }

  @Nested
  class Campaigns extends CampaignContract {
    @Override
    protected Deployment deployment() {
      return elections();
    }
  }

  @Nested
  class Leading extends LeadContract {
    @Override
    protected Deployment deployment() {
      return elections();
    }
  }

  @Nested
  class ShuttingDown extends ShutdownContract {
    @Override
    protected Deployment deployment() {
      return MutexKindsContractTest.this;
    }
  }

  private Deployment elections() {
    return new ExclusiveLockContract() {
      @Override
      Deployment outer() {
        return MutexKindsContractTest.this;
      }

      @Override
      public LockType type() {
        return typeOfElections();
      }
    };
  }
}
