package io.holdfast.examples.persistencelab;

import io.holdfast.examples.launch.WorkerThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A client that reads and writes keys, one request after the other, and measures the latency. */
final class LoadClient {

  private static final int CLIENTS = 2;
  private static final int MAX_MICROS = 1_000_000;
  private static final double PART = 0.99;

  private final Connection connection;
  private final int keys;
  private final SplittableRandom random;
  private final int[] repliesByMicros = new int[MAX_MICROS + 1];
  private volatile boolean stopped;

  /** The task that runs during the load. */
  @FunctionalInterface
  interface Task {
    void run() throws IOException, InterruptedException;
  }

  private LoadClient(int number, int port, int keys) throws IOException {
    this.connection = new Connection(port);
    this.keys = keys;
    this.random = new SplittableRandom(number);
  }

  /** The 99th percentile of the latency while the task runs. */
  static Duration percentile(int port, int keys, Task task)
      throws IOException, InterruptedException {
    List<LoadClient> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(new LoadClient(i, port, keys));
    }
    WorkerThreads threads = new WorkerThreads();
    clients.forEach(client -> threads.start("load-client-" + clients.indexOf(client), client::run));
    task.run();
    clients.forEach(client -> client.stopped = true);
    threads.join(Connection.TIMEOUT.multipliedBy(2));
    int[] sum = new int[MAX_MICROS + 1];
    long replies = 0;
    for (LoadClient client : clients) {
      for (int i = 0; i <= MAX_MICROS; i++) {
        sum[i] += client.repliesByMicros[i];
        replies += client.repliesByMicros[i];
      }
    }
    int micros = 0;
    for (long left = (long) (PART * replies); left > 0 && micros < MAX_MICROS; micros++) {
      left -= sum[micros];
    }
    return Duration.ofNanos(micros * 1_000L);
  }

  private void run() {
    try (connection) {
      while (!stopped) {
        String key = "key:" + random.nextInt(keys);
        long began = System.nanoTime();
        if (random.nextInt(4) == 0) {
          connection.command("SET", key, "another value, which a snapshot must not have");
        } else {
          connection.command("GET", key);
        }
        long micros = (System.nanoTime() - began) / 1_000;
        repliesByMicros[(int) Math.min(MAX_MICROS, micros)]++;
      }
    } catch (IOException e) {
      throw new LabException("a request has failed", e);
    }
  }
}
