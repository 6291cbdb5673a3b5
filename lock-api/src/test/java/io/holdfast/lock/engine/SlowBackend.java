package io.holdfast.lock.engine;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.SynchronizerBackend;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * A healthy server in virtual time that replies to one request at a time, in order. A request that
 * waits for longer than the request timeout fails.
 */
public final class SlowBackend implements InvocationHandler {

  private final VirtualRuntime runtime;
  private final MemoryBackend memory;
  private final Map<String, Integer> requests = new HashMap<>();
  private long busyUntil;

  public Duration timePerRequest = Duration.ofMillis(1);

  /** Set before a client is created. */
  public Duration requestTimeout;

  /** The locks whose server gets requests and never replies. */
  public Predicate<String> isSilent = name -> false;

  /** The number of requests that have failed. */
  public int timeouts;

  public SlowBackend(VirtualRuntime runtime, MemoryBackend.Store store) {
    this.runtime = runtime;
    this.memory = new MemoryBackend(store);
    this.requestTimeout = memory.requestTimeout();
  }

  public LockBackend backend() {
    Class<?>[] types = {LockBackend.class, SynchronizerBackend.class};
    return (LockBackend) Proxy.newProxyInstance(getClass().getClassLoader(), types, this);
  }

  /** Returns how often a method of the backend was called. */
  public int requests(String method) {
    return requests.getOrDefault(method, 0);
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Exception {
    if (method.getName().equals("synchronizers")) {
      return Optional.of(proxy);
    }
    if (method.getName().equals("requestTimeout")) {
      return requestTimeout;
    }
    if (method.getReturnType() != CompletionStage.class) {
      return method.invoke(memory, arguments);
    }
    requests.merge(method.getName(), 1, Integer::sum);
    Object subject = arguments[0] instanceof LeaseKey key ? key.lockName() : arguments[0];
    if (subject instanceof String lockName && isSilent.test(lockName)) {
      return timeOut();
    }
    CompletionStage<?> result = (CompletionStage<?>) method.invoke(memory, arguments);
    busyUntil = Math.max(busyUntil, runtime.nanoTime()) + timePerRequest.toNanos();
    Duration latency = Duration.ofNanos(busyUntil - runtime.nanoTime());
    if (latency.compareTo(requestTimeout) > 0) {
      return timeOut();
    }
    CompletableFuture<Object> reply = new CompletableFuture<>();
    runtime.schedule(latency, () -> result.thenAccept(reply::complete));
    return reply;
  }

  private CompletionStage<Object> timeOut() {
    timeouts++;
    CompletableFuture<Object> reply = new CompletableFuture<>();
    runtime.schedule(
        requestTimeout,
        () -> reply.completeExceptionally(BackendException.transientFailure("no reply", null)));
    return reply;
  }
}
