package io.holdfast.lock.redis.blocking;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.awaitility.pollinterval.FibonacciPollInterval.fibonacci;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.lang.ref.Cleaner;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The kinds of threads on which an application may call a lock client. */
final class CallingThreads implements AutoCloseable {

  static final String APPLICATION = "application thread";
  static final String IO = "I/O thread of the shared Redis client";
  static final String INTERRUPTED = "interrupted thread";

  /** More than there are calls that wait until they get a lock. */
  private static final int THREADS = 12;

  private final Queue<EventLoop> ioThreads = new ConcurrentLinkedQueue<>();
  private final ClientResources resources =
      ClientResources.builder()
          .nettyCustomizer(
              new NettyCustomizer() {
                @Override
                public void afterChannelInitialized(Channel connection) {
                  ioThreads.add(connection.eventLoop());
                }
              })
          .build();
  private final AtomicInteger pendingCleaners = new AtomicInteger();
  private final Deque<Runnable> onClose = new ArrayDeque<>();

  /** The application's own Redis client, whose threads the locks share because it is a subclass. */
  final RedisClient application;

  CallingThreads(String uri) {
    application = new RedisClient(resources, RedisURI.create(uri)) {};
    onClose.push(() -> resources.shutdown(0, 0, SECONDS).awaitUninterruptibly());
    onClose.push(() -> application.shutdown(Duration.ZERO, Duration.ZERO));
  }

  /**
   * Returns what creates an executor for each kind.
   *
   * @param client a connected client, on whose callback threads some calls run
   */
  Map<String, Supplier<Executor>> executors(LockClient client) {
    Map<String, Supplier<Executor>> executors = new LinkedHashMap<>();
    executors.put(APPLICATION, () -> thread(thread -> {}));
    executors.put(INTERRUPTED, () -> thread(Thread::interrupt));
    executors.put(
        "thread of another class loader",
        () -> thread(one -> one.setContextClassLoader(new URLClassLoader(new URL[0], null))));
    executors.put("virtual thread", () -> Thread::startVirtualThread);
    executors.put("common pool", ForkJoinPool::commonPool);
    executors.put("pool that cannot grow", () -> pool(fullPool()));
    executors.put("scheduler", () -> pool(Executors.newScheduledThreadPool(THREADS)));
    executors.put(IO, () -> task -> ioThreads.element().execute(task));
    executors.put("callback of an acquisition", () -> task -> runAfterAcquisition(client, task));
    executors.put("callback of a lease that ended", () -> callbackAtEnd(client));
    executors.put("cleaner", () -> this::runByCleaner);
    return executors;
  }

  private <E extends ExecutorService> E pool(E pool) {
    onClose.push(pool::shutdownNow);
    return pool;
  }

  private static Executor thread(Consumer<Thread> change) {
    return task ->
        new Thread(
                () -> {
                  change.accept(Thread.currentThread());
                  task.run();
                })
            .start();
  }

  /** Like the common pool after it has replaced as many blocked threads as it may. */
  private static ForkJoinPool fullPool() {
    return new ForkJoinPool(
        THREADS,
        ForkJoinPool.defaultForkJoinWorkerThreadFactory,
        null,
        true,
        THREADS,
        THREADS,
        THREADS, // So it has to replace each blocked thread, and cannot.
        null,
        60,
        SECONDS);
  }

  /** Tries again if the acquisition ends so early that this thread would run the callback. */
  private static void runAfterAcquisition(LockClient client, Runnable task) {
    Thread caller = Thread.currentThread();
    AtomicBoolean wasTooEarly = new AtomicBoolean();
    do {
      client
          .lock("callback:" + System.identityHashCode(task))
          .tryAcquireAsync(Duration.ZERO)
          .whenComplete((lease, failure) -> {
            if (lease != null) {
              lease.ifPresent(Lease::releaseAsync);
            }
            if (Thread.currentThread() == caller) {
              wasTooEarly.set(true);
            } else {
              task.run();
            }
          });
    } while (wasTooEarly.getAndSet(false));
  }

  /** Runs each task when a lease ends that was acquired before. */
  private static Executor callbackAtEnd(LockClient client) {
    LockOptions patient = LockOptions.builder().waitTime(Duration.ofMinutes(1)).build();
    Queue<CompletableFuture<Lease>> leases = new ConcurrentLinkedQueue<>();
    for (int i = 0; i < BlockingCall.all().size(); i++) {
      leases.add(client.lock("ending:" + i, patient).acquireAsync().toCompletableFuture());
    }
    CompletableFuture.allOf(leases.toArray(CompletableFuture[]::new)).join();
    return task -> {
      Lease lease = leases.remove().join();
      lease.ended().thenRun(task);
      lease.releaseAsync();
    };
  }

  private void runByCleaner(Runnable task) {
    pendingCleaners.incrementAndGet();
    Cleaner.create()
        .register(
            new Object(),
            () -> {
              pendingCleaners.decrementAndGet();
              task.run();
            });
  }

  /**
   * Starts the tasks that cleaners run: they wait for a garbage collection. One collection after
   * another would stop a busy JVM for so long that its connections seem dead.
   */
  void collectGarbage() {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInterval(fibonacci(10, MILLISECONDS))
        .until(() -> {
          boolean hasStarted = pendingCleaners.get() == 0;
          if (!hasStarted) {
            System.gc();
          }
          return hasStarted;
        });
  }

  @Override
  public void close() {
    onClose.forEach(Runnable::run);
  }
}
