package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.internal.call.CallLocker;
import io.holdfast.lock.spring.internal.method.LockOperation;
import io.holdfast.lock.spring.internal.method.LockedMethod;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Lets the interceptor of an application find the job of a method. Thread-safe. */
public final class ScheduledCalls {

  private final CallLocker locker;
  private final Map<LockedMethod, ScheduledCall.Source> jobs = new ConcurrentHashMap<>();

  public ScheduledCalls(CallLocker locker) {
    this.locker = locker;
  }

  /** Returns the locker with which the jobs acquire their locks. */
  public CallLocker locker() {
    return locker;
  }

  /** Lets a job decide its scheduled calls. Until then, all calls of the method are direct. */
  public void add(LockedMethod method, ScheduledCall.Source calls) {
    jobs.put(method, calls);
  }

  /** Returns null unless the operation is that of a declared job. */
  public ScheduledCall.@Nullable Source of(LockOperation operation) {
    return jobs.get(operation.method());
  }
}
