package io.holdfast.examples.quickstart;

import org.jspecify.annotations.Nullable;

/**
 * A message from a worker: one line on its standard output.
 *
 * @param type the kind of message
 * @param details the details, separated by spaces
 */
record WorkerMessage(Type type, String details) {

  /** The kinds of messages, each with its details. */
  enum Type {
    /** The worker is connected to Redis. */
    READY,
    /** It made one update; the fencing token, or 0 without a lock. */
    WROTE,
    /** It holds the lock and waits in the middle of an update; the fencing token. */
    HOLDING,
    /** Its lease was lost; the reason. */
    LOST,
    /** The ledger rejected its token; the stale token, and the highest that the ledger has seen. */
    REFUSED,
    /** It released a lease after waiting while it held it; the result of the release. */
    RELEASED,
    /** It has made all its updates. */
    DONE,
    /** It cannot continue; the reason. */
    FAILED,
    /** Its process has ended. Reported by the pool, not by the worker. */
    ENDED
  }

  String asLine() {
    return (type + " " + details).strip().replaceAll("\\R", " ");
  }

  /** Parses a line. Returns null for other output, such as warnings of the JVM. */
  static @Nullable WorkerMessage parse(String line) {
    String[] parts = line.split(" ", 2);
    for (Type type : Type.values()) {
      if (type.name().equals(parts[0])) {
        return new WorkerMessage(type, parts.length == 2 ? parts[1] : "");
      }
    }
    return null;
  }

  /** The details, split at spaces. */
  String[] words() {
    return details.split(" ", -1);
  }
}
