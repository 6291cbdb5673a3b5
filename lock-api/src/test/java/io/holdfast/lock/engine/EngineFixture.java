package io.holdfast.lock.engine;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A client in virtual time, and a second client of the same store. */
public final class EngineFixture {

  public static final String NAME = "job";
  public static final Duration LEASE_TIME = Duration.ofSeconds(30);

  public final VirtualRuntime runtime = new VirtualRuntime();
  public final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  public final MemoryBackend backend = new MemoryBackend(store);
  public final DefaultLockClient client =
      DefaultLockClient.create(backend, LockOptions.defaults(), runtime);

  /** Represents another process, whose connection always works. */
  public final DefaultLockClient other =
      DefaultLockClient.create(new MemoryBackend(store), LockOptions.defaults(), runtime);

  public Lease acquire() {
    return acquire(LockOptions.defaults());
  }

  public Lease acquire(LockOptions options) {
    return runtime.granted(acquireAsync(options));
  }

  public CompletableFuture<Lease> acquireAsync(LockOptions options) {
    return client.lock(NAME, options).acquireAsync().toCompletableFuture();
  }

  /** Makes an asynchronous lease count as acquired by that thread. */
  public static Lease acquiredBy(Thread thread, Lease lease) {
    ((LeaseHandle) lease).managedLease().setHolderThread(thread);
    return lease;
  }

  public Lease acquireByOther() {
    return runtime.granted(other.lock(NAME).acquireAsync().toCompletableFuture());
  }
}
