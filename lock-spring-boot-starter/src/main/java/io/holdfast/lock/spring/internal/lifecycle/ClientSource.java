package io.holdfast.lock.spring.internal.lifecycle;

import io.holdfast.lock.LockClient;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * How the lock clients of an application are connected and closed.
 *
 * @param connect makes one attempt, on another thread; must not look up beans, because their
 *     creation may wait for the client
 * @param close closes such a client
 * @param cleanUp releases what failed attempts have kept for the next one, when the application
 *     stops without a client
 */
public record ClientSource<C extends LockClient>(
    Supplier<C> connect, Consumer<LockClient> close, Runnable cleanUp) {

  /** Returns a source of clients that own all their resources. */
  public static <C extends LockClient> ClientSource<C> of(Supplier<C> connect) {
    return new ClientSource<>(connect, LockClient::close, () -> {});
  }

  /** Returns a source that shows each new client to an action, before any caller gets it. */
  ClientSource<C> peek(Consumer<LockClient> action) {
    return new ClientSource<>(
        () -> {
          C client = connect.get();
          action.accept(client);
          return client;
        },
        close,
        cleanUp);
  }
}
