package io.holdfast.examples.benchmarks;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Redisson with its defaults, for each type of lock. */
record Redisson(RedissonClient client, BiFunction<RedissonClient, String, RLock> kind)
    implements AsyncSubject, KindsSubject {

  static final BiFunction<RedissonClient, String, RLock> PLAIN = RedissonClient::getLock;
  static final BiFunction<RedissonClient, String, RLock> FAIR = RedissonClient::getFairLock;
  static final BiFunction<RedissonClient, String, RLock> FENCED = RedissonClient::getFencedLock;
  static final BiFunction<RedissonClient, String, RLock> SPIN = RedissonClient::getSpinLock;

  static Redisson open(ServerProcess server, BiFunction<RedissonClient, String, RLock> kind) {
    return new Redisson(client(server, new Config()), kind);
  }

  static Redisson connect(String uri) {
    return new Redisson(client(uri, new Config()), PLAIN);
  }

  static RedissonClient client(ServerProcess server, Config config) {
    return client(server.uri(), config);
  }

  private static RedissonClient client(String uri, Config config) {
    config.useSingleServer().setAddress(uri);
    return org.redisson.Redisson.create(config);
  }

  @Override
  public Hold acquire(String lock) {
    return hold(kind.apply(client, lock));
  }

  @Override
  public boolean isRefused(String lock) {
    RLock wanted = kind.apply(client, lock);
    if (wanted.tryLock()) {
      wanted.unlock();
      return false;
    }
    return true;
  }

  @Override
  public Hold read(String lock) {
    return hold(client.getReadWriteLock(lock).readLock());
  }

  @Override
  public Hold write(String lock) {
    return hold(client.getReadWriteLock(lock).writeLock());
  }

  @Override
  public Permits semaphore(String name, int capacity) {
    RPermitExpirableSemaphore semaphore = client.getPermitExpirableSemaphore(name);
    semaphore.trySetPermits(capacity);
    return () -> {
      String permit = semaphore.acquire(30, TimeUnit.SECONDS);
      return () -> semaphore.release(permit);
    };
  }

  private static Hold hold(RLock lock) {
    lock.lock();
    return lock::unlock;
  }

  @Override
  public CompletionStage<?> pair(String lock, long owner) {
    RLock held = kind.apply(client, lock);
    return held.lockAsync(owner).thenCompose(locked -> held.unlockAsync(owner));
  }

  @Override
  public void close() {
    client.shutdown();
  }
}
