package io.holdfast.server.clients;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * A Redisson client and a second thread, which is another owner for Redisson's locks. The caller
 * closes it.
 */
final class RedissonClients implements AutoCloseable {

  private final RedissonClient client;
  private final ExecutorService secondThread = Executors.newSingleThreadExecutor();

  RedissonClients(int port) {
    Config config = new Config();
    config
        .useSingleServer()
        .setAddress("redis://127.0.0.1:" + port)
        .setTimeout(60_000) // The default would hardly outlast a pause.
        .setConnectTimeout(60_000)
        .setConnectionMinimumIdleSize(2)
        .setConnectionPoolSize(8);
    client = Redisson.create(config);
  }

  RedissonClient client() {
    return client;
  }

  /** Runs the task on the second thread and returns its result. */
  <T> T onSecondThread(Callable<T> task) throws Exception {
    return startOnSecondThread(task).get();
  }

  /** Starts the task on the second thread. */
  <T> Future<T> startOnSecondThread(Callable<T> task) {
    return secondThread.submit(task);
  }

  @Override
  public void close() {
    secondThread.shutdownNow();
    client.shutdown();
  }
}
