package io.holdfast.examples.benchmarks;

/** A lock library that also has read-write locks and semaphores. */
public interface KindsSubject extends Subject {

  /** Tries once to acquire a mutex, and returns whether the attempt was refused. */
  boolean isRefused(String lock) throws Exception;

  /** Acquires the read lock of a read-write lock. */
  Hold read(String lock) throws Exception;

  /** Acquires the write lock of a read-write lock. */
  Hold write(String lock) throws Exception;

  /** Creates a semaphore whose permits expire if their holder crashes. */
  Permits semaphore(String name, int capacity);

  /** The permits of a semaphore. */
  @FunctionalInterface
  interface Permits {

    /** Acquires one permit. */
    Hold acquire() throws Exception;
  }
}
