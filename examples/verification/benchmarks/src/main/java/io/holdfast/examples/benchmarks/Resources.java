package io.holdfast.examples.benchmarks;

import java.util.ArrayDeque;
import java.util.Deque;

/** Resources that are closed together, the newest first. */
final class Resources implements AutoCloseable {

  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  <T extends AutoCloseable> T add(T resource) {
    open.push(resource);
    return resource;
  }

  /** Closes all resources, also after a failure, and then throws the first one. */
  @Override
  public void close() {
    IllegalStateException failure = null;
    while (!open.isEmpty()) {
      try {
        open.pop().close();
      } catch (Exception e) {
        failure = failure == null ? new IllegalStateException("closing has failed", e) : failure;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
