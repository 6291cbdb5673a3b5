package io.holdfast.examples.benchmarks;

/** A quorum lock on several servers. */
public interface QuorumSubject extends AutoCloseable {

  /**
   * Acquires the lock, which is free.
   *
   * @return releases the lock
   */
  Subject.Hold acquire(String lock) throws Exception;

  @Override
  void close();
}
