package io.holdfast.lock.testkit;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.ReservationBackend;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Injects faults into single requests for reservations, on any backend. Sends a request for each
 * mutex, as in a cluster, so that a fault can come between two mutexes.
 */
public final class InterceptedReservations {

  /** What happens instead of a request. Gets the function that sends the request. */
  public interface Fault extends Function<Supplier<CompletionStage<?>>, CompletionStage<?>> {}

  /** The request runs, but fails. */
  public static final Fault LOST_REPLY = send -> send.get().thenCompose(reply -> noReply());

  /** The request does not run, but the client cannot know that. */
  public static final Fault LOST_REQUEST = send -> noReply();

  private static final int MAX_ATTEMPTS = 100;

  private record Rule(String method, AtomicInteger skipped, Fault fault) {}

  private final LockBackend target;
  private final List<Rule> rules = new CopyOnWriteArrayList<>();

  public InterceptedReservations(LockBackend target) {
    this.target = target;
  }

  private static <T> CompletionStage<T> noReply() {
    return CompletableFuture.failedStage(BackendException.transientFailure("no reply", null));
  }

  /** Applies the fault once, to the request that follows the given number of such requests. */
  public void inject(String method, int skipped, Fault fault) {
    rules.add(new Rule(method, new AtomicInteger(skipped), fault));
  }

  /** Returns a backend for a further client, which neither watches nor closes the target. */
  public LockBackend backend() {
    ReservationBackend reservations =
        proxy(ReservationBackend.class, (proxy, method, arguments) -> intercept(method, arguments));
    return proxy(
        LockBackend.class,
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "reservations" -> Optional.of(reservations);
              case "acquisitionBatchSize" -> 0;
              case "releaseAll" -> releaseAll((List<?>) arguments[0]);
              case "watch", "close" -> null;
              default -> method.invoke(target, arguments);
            });
  }

  private CompletionStage<?> intercept(Method method, Object[] arguments) {
    Supplier<CompletionStage<?>> send =
        () -> {
          try {
            return (CompletionStage<?>)
                method.invoke(target.reservations().orElseThrow(), arguments);
          } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.toString(), e);
          }
        };
    return intercept(method.getName(), send);
  }

  /** A cancellation sends these requests. Their name for {@link #inject} is "releaseAll". */
  private List<CompletionStage<?>> releaseAll(List<?> keys) {
    return keys.stream()
        .<CompletionStage<?>>map(
            key -> intercept("releaseAll", () -> target.release((LeaseKey) key)))
        .toList();
  }

  private CompletionStage<?> intercept(String method, Supplier<CompletionStage<?>> send) {
    Fault fault = Supplier::get;
    for (Rule rule : rules) {
      if (rule.method().equals(method) && rule.skipped().getAndDecrement() == 0) {
        fault = rule.fault();
      }
    }
    return fault.apply(() -> untilAnswered(send, MAX_ATTEMPTS));
  }

  /** Hides the faults that were not injected, as in a cluster whose slots keep moving. */
  private static CompletionStage<Object> untilAnswered(
      Supplier<CompletionStage<?>> send, int attempts) {
    CompletionStage<Object> reply = send.get().thenApply(value -> value);
    return attempts == 1
        ? reply
        : reply.exceptionallyComposeAsync(
            failure -> untilAnswered(send, attempts - 1),
            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
