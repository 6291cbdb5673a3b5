package io.holdfast.lock.spring;

import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.MissingLock;

/**
 * The fencing token of the lock that is held while a method runs. A method can declare a parameter
 * of this type: callers pass {@code null}, and the lock interceptor supplies the token. Where
 * Spring is the caller, as for {@code @Scheduled}, {@code @EventListener} and controller methods,
 * use {@link #current()} instead.
 *
 * @param value see {@link io.holdfast.lock.Lease#fencingToken()}; the protected resource rejects
 *     tokens smaller than the largest token seen so far
 */
public record FencingToken(long value) {

  /**
   * Returns the token of the innermost {@link DistributedLock} method that runs on this thread. If
   * the method holds several locks, the greatest token is returned. {@link HeldLock#current()}
   * returns the token of each lock.
   *
   * @throws IllegalStateException if no such method runs on this thread
   */
  public static FencingToken current() {
    CallLease call = CallLease.current();
    if (call == null) {
      throw new IllegalStateException(
          "No @DistributedLock method runs on this thread, so there is no fencing token. "
              + MissingLock.advice());
    }
    return new FencingToken(call.fencingToken());
  }
}
