package io.holdfast.lock.spring.internal.call;

/** Explains why code that expects the lock of an annotated method has found none on its thread. */
public final class MissingLock {

  private MissingLock() {}

  /** Returns the likely cause and its fix. */
  public static String advice() {
    return isInCoroutine()
        ? "This code runs in a Kotlin coroutine, whose lock is not bound to a thread. For the"
            + " token, declare a parameter of the type FencingToken? in the locked function, and"
            + " pass null. To check the lease, lock with withLock { lease -> lease.ensureHeld() }"
            + " instead of the annotation."
        : "Was the method called from within its own object? Call it through the bean. Or does this"
            + " code run on another thread than the locked method, such as a fork or the task of an"
            + " executor? Ask for the lock on the method's own thread.";
  }

  private static boolean isInCoroutine() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.anyMatch(frame -> frame.getClassName().startsWith("kotlinx.coroutines.")));
  }
}
