package io.holdfast.lock.redis.internal.address;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.spi.TimeSource;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tries the addresses of a host name in their order until one succeeds. The next address starts
 * when the previous one has failed or has had its head start, as in RFC 8305 (Happy Eyeballs), so
 * an address that drops packets does not block the others.
 *
 * @param <T> the result of a try
 */
public final class AddressRace<T> {

  /** The delay that RFC 8305 recommends. */
  static final Duration HEAD_START = Duration.ofMillis(250);

  private final List<InetSocketAddress> addresses;
  private final Function<InetSocketAddress, CompletionStage<T>> action;
  private final TimeSource time;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private final AtomicInteger started = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();
  private final AtomicReference<@Nullable Throwable> reported = new AtomicReference<>();

  private AddressRace(
      List<InetSocketAddress> addresses,
      Function<InetSocketAddress, CompletionStage<T>> action,
      TimeSource time) {
    this.addresses = addresses;
    this.action = action;
    this.time = time;
  }

  /**
   * Completes with the first success, or fails when all addresses have failed.
   *
   * @param addresses at least one
   * @param action tries one address; has to close what it opens if another address has won
   */
  public static <T> CompletionStage<T> run(
      List<InetSocketAddress> addresses,
      Function<InetSocketAddress, CompletionStage<T>> action,
      TimeSource time) {
    AddressRace<T> race = new AddressRace<>(addresses, action, time);
    race.start(0);
    return race.result;
  }

  private void start(int index) {
    if (index == addresses.size() || result.isDone() || !started.compareAndSet(index, index + 1)) {
      return;
    }
    if (index + 1 < addresses.size()) {
      time.schedule(HEAD_START, () -> start(index + 1));
    }
    // In a stage, so that the race goes on whatever the action throws.
    CompletableFuture.completedStage(addresses.get(index))
        .thenCompose(action)
        .whenComplete((value, failure) -> {
          if (failure == null) {
            result.complete(value);
          } else {
            onFailure(failure);
            start(index + 1);
          }
        });
  }

  /** Reports the first failure, unless a later one needs a correction, such as a wrong password. */
  private void onFailure(Throwable failure) {
    reported.updateAndGet(first -> first == null || isPermanent(failure) ? failure : first);
    if (failed.incrementAndGet() == addresses.size()) {
      result.completeExceptionally(reported.get());
    }
  }

  private static boolean isPermanent(Throwable failure) {
    return Failures.root(failure) instanceof BackendException known && !known.isRetryable();
  }
}
