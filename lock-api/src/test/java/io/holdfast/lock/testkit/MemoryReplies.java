package io.holdfast.lock.testkit;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;

/** Sends, loses or delays the replies to requests. */
final class MemoryReplies {

  private final Lock store;
  private final List<Runnable> delayed = new CopyOnWriteArrayList<>();
  private volatile Fault fault = Fault.NONE;

  MemoryReplies(Lock store) {
    this.store = store;
  }

  void inject(Fault next) {
    fault = next;
  }

  void sendDelayed() {
    List<Runnable> late = List.copyOf(delayed);
    delayed.clear();
    late.forEach(Runnable::run);
  }

  /** Applies the request and sends the reply, unless a fault prevents it. */
  <T> CompletionStage<T> reply(Supplier<T> request) {
    return switch (fault) {
      case NONE -> CompletableFuture.completedFuture(apply(request));
      case FAILS ->
          CompletableFuture.failedFuture(BackendException.transientFailure("refused", null));
      case FAILS_PERMANENTLY ->
          CompletableFuture.failedFuture(
              BackendException.permanentFailure("rejected permanently", null));
      case LOSES_REPLY -> {
        apply(request);
        yield CompletableFuture.failedFuture(
            BackendException.transientFailure("answer lost", null));
      }
      case DELAYS_REPLY -> {
        CompletableFuture<T> later = new CompletableFuture<>();
        T reply = apply(request);
        delayed.add(() -> later.complete(reply));
        yield later;
      }
      case THROWS -> throw new IllegalStateException("thrown by the backend");
    };
  }

  private <T> T apply(Supplier<T> request) {
    store.lock();
    try {
      return request.get();
    } finally {
      store.unlock();
    }
  }
}
