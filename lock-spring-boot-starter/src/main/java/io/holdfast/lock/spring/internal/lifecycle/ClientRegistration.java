package io.holdfast.lock.spring.internal.lifecycle;

import io.holdfast.lock.LockClient;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A registration with the lock client that is repeated with each client that replaces it.
 * Thread-safe.
 *
 * @param <T> the registration with one client
 */
final class ClientRegistration<T> {

  /**
   * The registration now.
   *
   * @param client null if there is no client
   * @param registered null until the client has accepted the registration
   * @param ended whether later clients are ignored
   */
  private record State<T>(@Nullable LockClient client, @Nullable T registered, boolean ended) {}

  private final Function<LockClient, T> register;
  private final Consumer<T> unregister;
  private final AtomicReference<State<T>> state =
      new AtomicReference<>(new State<>(null, null, false));

  /**
   * Creates a registration that has no client yet.
   *
   * @param register registers with a client
   * @param unregister ends a registration before its client is closed
   */
  ClientRegistration(Function<LockClient, T> register, Consumer<T> unregister) {
    this.register = register;
    this.unregister = unregister;
  }

  /** Registers with the client, unless that has been done already. */
  void attach(LockClient client) {
    State<T> before =
        state.getAndUpdate(
            now -> now.ended || now.client == client ? now : new State<>(client, null, false));
    if (before.ended || before.client == client) {
      return;
    }
    unregister(before);
    T registered = register.apply(client);
    State<T> after =
        state.updateAndGet(
            now -> now.client == client ? new State<>(client, registered, false) : now);
    if (after.registered != registered) {
      unregister.accept(registered); // The client was replaced in the meantime.
    }
  }

  /** Returns the registration with the current client, if there is one. */
  Optional<T> current() {
    return Optional.ofNullable(state.get()).map(State::registered);
  }

  /** Ends the registration with the current client. */
  void detach() {
    unregister(state.getAndUpdate(now -> new State<>(null, null, now.ended)));
  }

  /** Ends the registration permanently. */
  void end() {
    unregister(state.getAndSet(new State<>(null, null, true)));
  }

  private void unregister(State<T> last) {
    if (last.registered != null) {
      unregister.accept(last.registered);
    }
  }
}
