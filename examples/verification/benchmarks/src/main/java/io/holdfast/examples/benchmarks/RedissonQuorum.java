package io.holdfast.examples.benchmarks;

import java.util.List;
import org.redisson.RedissonRedLock;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Redisson's RedLock with its defaults. Redisson has deprecated it. */
record RedissonQuorum(List<RedissonClient> clients) implements QuorumSubject, Subject {

  static RedissonQuorum open(List<ServerProcess> servers) {
    return new RedissonQuorum(
        servers.stream().map(server -> Redisson.client(server, new Config())).toList());
  }

  @Override
  @SuppressWarnings("deprecation") // There is no replacement to compare with.
  public Subject.Hold acquire(String lock) {
    RedissonRedLock held =
        new RedissonRedLock(
            clients.stream().map(client -> client.getLock(lock)).toArray(RLock[]::new));
    held.lock();
    return held::unlock;
  }

  @Override
  public void close() {
    clients.forEach(RedissonClient::shutdown);
  }
}
