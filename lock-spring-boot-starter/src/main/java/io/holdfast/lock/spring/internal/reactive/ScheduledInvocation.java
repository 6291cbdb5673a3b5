package io.holdfast.lock.spring.internal.reactive;

import io.holdfast.lock.spring.internal.job.ScheduledTime;
import java.lang.reflect.Field;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.util.ReflectionUtils;

/**
 * Calls the advice inside a lock, and then a reactive method with its {@link ScheduledTime}. Such
 * advice can call the method later: a reactive transaction does so on a thread of the driver.
 *
 * <p>A second advisor could not do this. All runs of a job share the attributes of one invocation,
 * and a retry of the transaction skips the advice inside it.
 */
final class ScheduledInvocation extends ReflectiveMethodInvocation {

  /**
   * A protected field. A chain that is rebuilt from the proxy can differ, as for a bridge method.
   */
  private static final @Nullable Field CHAIN =
      ReflectionUtils.findField(
          ReflectiveMethodInvocation.class, "interceptorsAndDynamicMethodMatchers");

  private final ReflectiveMethodInvocation original;
  private final Instant time;

  private ScheduledInvocation(
      ReflectiveMethodInvocation call, Class<?> type, List<Object> advice, Instant time) {
    super(call.getProxy(), call.getThis(), call.getMethod(), call.getArguments(), type, advice);
    this.original = call;
    this.time = time;
  }

  /**
   * Returns the rest of a call that has reached the lock; the call itself if its rest is unknown.
   */
  static MethodInvocation after(MethodInterceptor lock, MethodInvocation call, Instant time) {
    if (CHAIN == null
        || !CHAIN.trySetAccessible()
        || !(call instanceof ReflectiveMethodInvocation original)) {
      return call;
    }
    List<?> all = (List<?>) Objects.requireNonNull(ReflectionUtils.getField(CHAIN, call));
    Class<?> type = Objects.requireNonNull(call.getThis()).getClass();
    int index = all.indexOf(lock);
    // A proxy that the application has built may have the lock twice, or within other advice.
    return index < 0 || index != all.lastIndexOf(lock)
        ? call
        : new ScheduledInvocation(
            original, type, List.copyOf(all.subList(index + 1, all.size())), time);
  }

  @Override
  protected @Nullable Object invokeJoinpoint() throws Throwable {
    Instant previous = ScheduledTime.replace(time);
    try {
      return super.invokeJoinpoint();
    } finally {
      ScheduledTime.replace(previous);
    }
  }

  /** Shares the attributes with the advice outside the lock, as a clone does. */
  @Override
  public @Nullable Object getUserAttribute(String key) {
    return original.getUserAttribute(key);
  }

  @Override
  public void setUserAttribute(String key, @Nullable Object value) {
    original.setUserAttribute(key, value);
  }

  @Override
  public Map<String, Object> getUserAttributes() {
    return original.getUserAttributes();
  }
}
