package io.holdfast.lock.contract;

import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Gives each test clients of two sorts in turn, such as a moving client and then an old one. Each
 * test runs on a thread of its own, so each test begins with the first sort.
 */
public final class MixedClients implements AutoCloseable {

  private record Sort(Supplier<LockClient> connect, Queue<LockClient> idle) {}

  private final List<Sort> sorts;
  private final Map<LockClient, Sort> reused = new ConcurrentHashMap<>();

  @SuppressWarnings("ThreadLocalUsage") // The threads of the tests end with them.
  private final ThreadLocal<Integer> turn = ThreadLocal.withInitial(() -> 0);

  public MixedClients(Supplier<LockClient> first, Supplier<LockClient> second) {
    this.sorts =
        List.of(
            new Sort(first, new ConcurrentLinkedQueue<>()),
            new Sort(second, new ConcurrentLinkedQueue<>()));
  }

  private Sort next() {
    int index = turn.get();
    turn.set(1 - index);
    return sorts.get(index);
  }

  /** See {@link Deployment#newClient()}. */
  public LockClient newClient() {
    return next().connect().get();
  }

  /** See {@link Deployment#client()}. */
  public LockClient client() {
    Sort sort = next();
    LockClient idle = sort.idle().poll();
    LockClient client = idle == null ? sort.connect().get() : idle;
    reused.put(client, sort);
    return client;
  }

  /** Keeps a client of {@link #client()} for other tests, unless it has a lease or a waiter. */
  public void takeBack(LockClient client) {
    Sort sort = reused.get(client);
    LockAdmin admin = client.admin();
    if (sort != null && admin.localLeases().isEmpty() && admin.localWaiters().isEmpty()) {
      sort.idle().add(client);
    } else {
      client.close();
    }
  }

  @Override
  public void close() {
    reused.keySet().forEach(LockClient::close);
  }
}
