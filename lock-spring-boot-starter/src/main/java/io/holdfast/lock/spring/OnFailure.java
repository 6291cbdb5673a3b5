package io.holdfast.lock.spring;

/**
 * What happens if a call does not get the lock. In all cases, the annotated method does not run.
 */
public enum OnFailure {
  /** The call throws the {@link io.holdfast.lock.LockException}. */
  THROW,
  /**
   * The call returns an empty result: {@code null}, an empty {@code Optional}, {@code Mono} or
   * {@code Flux}. A future or Mutiny's {@code Uni} completes with {@code null}. RxJava's {@code
   * Single} cannot be empty, and fails with a {@code NoSuchElementException}.
   */
  SKIP,
  /**
   * The call returns the result of {@link DistributedLock#fallback()} or {@link
   * DistributedLock#handler()}, whichever is set.
   */
  FALLBACK
}
