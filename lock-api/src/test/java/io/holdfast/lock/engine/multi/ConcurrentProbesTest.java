package io.holdfast.lock.engine.multi;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The mutexes of a multi-lock are on several servers, whose replies arrive on several threads. */
class ConcurrentProbesTest {

  private static final int ROUNDS = 2_000;

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);

  private LockClient clientWithRepliesOn(Executor threads) {
    MemoryBackend memory = new MemoryBackend(store).patient();
    InvocationHandler severalServers =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "acquisitionBatchSize" -> 0;
              case "acquire" ->
                  ((CompletionStage<?>) method.invoke(memory, arguments))
                      .thenApplyAsync(reply -> reply, threads);
              default -> method.invoke(memory, arguments);
            };
    Class<?>[] type = {LockBackend.class};
    return DefaultLockClient.create(
        (LockBackend) Proxy.newProxyInstance(getClass().getClassLoader(), type, severalServers),
        LockOptions.defaults(),
        runtime);
  }

  @Test
  void lease_holdsEveryMutex() throws InterruptedException {
    List<String> names = IntStream.range(0, 24).mapToObj(i -> "seat:" + i).toList();
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      LockClient client = clientWithRepliesOn(threads);

      for (int round = 0; round < ROUNDS; round++) {
        try (Lease _ = client.multiLock(names).acquire()) {
          assertThat(names).as("mutexes in round %d", round).allMatch(store::isHeld);
        }
      }
    }
  }
}
