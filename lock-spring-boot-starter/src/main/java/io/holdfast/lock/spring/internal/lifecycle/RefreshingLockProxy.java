package io.holdfast.lock.spring.internal.lifecycle;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedReadWriteLock;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.ReentrantDistributedReadWriteLock;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lock that is created again for each use, by the method call that first created it, because the
 * client behind it may have been replaced. Creating a lock makes no network call and acquires
 * nothing.
 */
public final class RefreshingLockProxy implements InvocationHandler {

  /** The types that can be created again, because they hold nothing. */
  public static final Set<Class<?>> TYPES =
      Set.of(
          DistributedLock.class,
          DistributedReadWriteLock.class,
          DistributedSemaphore.class,
          DistributedLatch.class,
          LeaderElection.class,
          LockAdmin.class,
          Lock.class,
          ReentrantDistributedLock.class,
          ReentrantDistributedReadWriteLock.class);

  private final Supplier<?> origin;
  private final Method factoryMethod;
  private final @Nullable Object[] arguments;
  private final String lockName;

  private RefreshingLockProxy(
      Supplier<?> origin, Method factoryMethod, @Nullable Object[] arguments, String lockName) {
    this.origin = origin;
    this.factoryMethod = factoryMethod;
    this.arguments =
        arguments == null
            ? new Object[0]
            : Arrays.stream(arguments).map(RefreshingLockProxy::snapshot).toArray();
    this.lockName = lockName;
  }

  /**
   * Copies the names of a multi-lock, which the caller may change. Other arguments are immutable.
   */
  private static @Nullable Object snapshot(@Nullable Object argument) {
    return argument instanceof Collection<?> names ? new ArrayList<>(names) : argument;
  }

  /**
   * Calls the method, and wraps a returned lock so that it survives a restart of the client.
   *
   * @param origin supplies the current object to call the method on
   * @param lockName for messages
   */
  static @Nullable Object invokeAndWrap(
      Supplier<?> origin, Method method, @Nullable Object[] arguments, String lockName)
      throws Throwable {
    Class<?> type = method.getReturnType();
    if (!TYPES.contains(type)) {
      return RestartableLockClient.call(origin.get(), method, arguments);
    }
    try {
      // Called once now, so that an invalid name is rejected here and not at the first use.
      RestartableLockClient.call(origin.get(), method, arguments);
    } catch (BackendException notConnectedYet) {
      // Each use of the lock reports this until the client is connected.
    }
    return Proxy.newProxyInstance(
        RefreshingLockProxy.class.getClassLoader(),
        new Class<?>[] {type},
        new RefreshingLockProxy(origin, method, arguments, lockName));
  }

  /** Returns the current admin behind a proxy; any other admin is returned unchanged. */
  public static LockAdmin unwrap(LockAdmin admin) {
    return Proxy.isProxyClass(admin.getClass())
            && Proxy.getInvocationHandler(admin) instanceof RefreshingLockProxy handler
        ? (LockAdmin) handler.current()
        : admin;
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, @Nullable Object[] uses)
      throws Throwable {
    if (method.getDeclaringClass() == Object.class) {
      return switch (method.getName()) {
        case "equals" -> proxy == uses[0] || hasSameTargetAs(uses[0]);
        case "hashCode" -> lockName.hashCode();
        default -> "%s[%s]".formatted(factoryMethod.getReturnType().getSimpleName(), lockName);
      };
    }
    try {
      return invokeAndWrap(this::current, method, uses, lockName);
    } catch (BackendException e) {
      LockUnavailableException failure = new LockUnavailableException(lockName, "Redis", e);
      if (CompletionStage.class.isAssignableFrom(method.getReturnType())) {
        return CompletableFuture.failedStage(failure);
      }
      throw failure;
    }
  }

  /** Compares as the locks of a client do, so that a caller can tell whether it holds this one. */
  private boolean hasSameTargetAs(@Nullable Object other) {
    try {
      return other != null
          && Proxy.isProxyClass(other.getClass())
          && Proxy.getInvocationHandler(other) instanceof RefreshingLockProxy handler
          && lockName.equals(handler.lockName)
          && current().equals(handler.current());
    } catch (BackendException notConnected) {
      return false;
    }
  }

  private Object current() {
    try {
      Object current = RestartableLockClient.call(origin.get(), factoryMethod, arguments);
      if (current == null) {
        throw new IllegalStateException(factoryMethod + " returned null");
      }
      return current;
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }
}
