package io.holdfast.examples.documents.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client of {@link Version#PREVIOUS}, which has no reservations, in this process. */
@Tag("ci")
class PreviousReleaseIT {

  private static final Duration BUSY = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);

  /** Runs in a class loader with the previous release. Waits for a lock, and returns its token. */
  public static final class OldWaiter implements Function<String, Long> {
    @Override
    public Long apply(String uri) {
      try (LockClient locks =
              RedisLocks.builder().uri(uri).requestTimeout(BUSY).connectTimeout(BUSY).connect();
          Lease lease = locks.lock("seat:7b").tryAcquire(BUSY).orElseThrow()) {
        return lease.fencingToken();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @Test
  void reservation_excludesAnOldClient_untilItsLastLeaseIsClosed() throws Exception {
    try (InMemoryRedis redis = InMemoryRedis.start();
        LockClient locks =
            RedisLocks.builder()
                .uri(redis.uri())
                .requestTimeout(BUSY)
                .connectTimeout(BUSY)
                .connect();
        URLClassLoader previous = Version.PREVIOUS.newClassLoader()) {
      DistributedLock seats = locks.multiLock(List.of("seat:7a", "seat:7b"));
      assertThat(seats.tryReserve("ann", HOUR)).isTrue();
      Function<String, Long> old = oldWaiter(previous);
      CompletableFuture<Long> token =
          CompletableFuture.supplyAsync(
              () -> old.apply(redis.uri()), task -> start(task, previous));
      Awaitility.await()
          .atMost(BUSY)
          .until(() -> !locks.admin().inspect("seat:7b").waiters().isEmpty());

      assertThat(seats.tryReserve("ann", HOUR)).isTrue();
      seats.tryResume("ann").orElseThrow().reserve("ann", HOUR);
      Lease last = seats.tryResume("ann").orElseThrow();
      assertThat(token).isNotDone();
      last.close();

      assertThat(token.get()).isGreaterThan(last.fencingToken());
    }
  }

  @SuppressWarnings("unchecked") // The class is that of OldWaiter.
  private static Function<String, Long> oldWaiter(ClassLoader previous) throws Exception {
    assertThat(previous.loadClass(DistributedLock.class.getName()).getMethods())
        .noneMatch(method -> method.getName().equals("tryReserve"));
    return (Function<String, Long>)
        previous.loadClass(OldWaiter.class.getName()).getConstructor().newInstance();
  }

  private static void start(Runnable task, ClassLoader previous) {
    Thread thread = new Thread(task, "old-client");
    thread.setContextClassLoader(previous);
    thread.start();
  }
}
