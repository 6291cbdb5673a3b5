package io.holdfast.lock.spi;

/** Compares two versions of the record of a scheduled job, which only the starter can read. */
@FunctionalInterface
public interface JobOrder {

  /** Returns the version that was written later, or the second one if that is unknown. */
  String newer(String first, String second, long serverMillis);
}
