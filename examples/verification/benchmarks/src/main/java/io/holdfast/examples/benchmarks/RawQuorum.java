package io.holdfast.examples.benchmarks;

import io.lettuce.core.RedisClient;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The lower limit of the cost: a SET NX PX to each server at once, until a majority has answered
 * OK, without a lock library.
 */
final class RawQuorum implements QuorumSubject {

  private static final SetArgs ARGS = SetArgs.Builder.nx().px(Duration.ofSeconds(30));

  private final List<RedisClient> clients = new ArrayList<>();
  private final List<StatefulRedisConnection<String, String>> connections = new ArrayList<>();
  private final AtomicLong tokens = new AtomicLong();

  private RawQuorum(List<ServerProcess> servers) {
    for (ServerProcess server : servers) {
      RedisClient client = RedisClient.create(server.uri());
      clients.add(client);
      connections.add(client.connect());
    }
  }

  static RawQuorum open(List<ServerProcess> servers) {
    return new RawQuorum(servers);
  }

  @Override
  public Subject.Hold acquire(String lock) throws InterruptedException {
    String token = Long.toString(tokens.incrementAndGet());
    CountDownLatch majority = new CountDownLatch(connections.size() / 2 + 1);
    for (StatefulRedisConnection<String, String> connection : connections) {
      connection
          .async()
          .set(lock, token, ARGS)
          .thenAccept(ok -> {
            if ("OK".equals(ok)) {
              majority.countDown();
            }
          });
    }
    if (!majority.await(10, TimeUnit.SECONDS)) {
      throw new IllegalStateException("no majority");
    }
    return () -> release(lock);
  }

  private void release(String lock) {
    CountDownLatch majority = new CountDownLatch(connections.size() / 2 + 1);
    connections.forEach(connection -> connection.async().del(lock).thenRun(majority::countDown));
    try {
      if (!majority.await(10, TimeUnit.SECONDS)) {
        throw new IllegalStateException("no majority confirmed the release");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    clients.forEach(Shutdown::of);
  }
}
