package io.holdfast.examples.benchmarks;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.kotlin.LocksKt;
import io.holdfast.lock.reactive.ReactiveLease;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kotlin.Unit;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.BuildersKt;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RedissonClient;
import reactor.core.publisher.Mono;

/** Mutexes, read-write locks, permits and multi-locks: one acquisition and its release. */
final class LockFeatures {

  static final String BLOCKING = "blocking";
  static final String STAGE = "`CompletionStage`";

  private static final String REDISSON = Contender.REDISSON.name();
  private static final String REGISTRY = "Spring Integration adapter";
  private static final int THREADS = 32;
  private static final int CLIENTS = 4;
  private static final int OTHER_HOLDERS = 1_000;

  /** Beyond this, Redisson's multi-lock takes seconds. */
  private static final int FEW_KEYS = 200;

  /** Times a use of a lock, which receives a key of its thread. */
  @FunctionalInterface
  private interface Load {
    Lineup.Timing of(Loops.Operation use);
  }

  private static final Load ONE_THREAD = use -> Lineup.median(() -> use.run("0"));

  private LockFeatures() {}

  static List<Feature> all(List<Site> sites) {
    List<Feature> all = new ArrayList<>();
    all.add(new Feature("mutex, free", sites, LockFeatures::freeMutex));
    all.add(new Feature("mutex, 32 threads, a lock each", sites, LockFeatures::manyMutexes));
    all.add(new Feature("mutex, 32 threads, one lock", sites, LockFeatures::contendedMutex));
    all.add(new Feature("write lock, free", sites, LockFeatures::writer));
    all.add(new Feature("readers and writers, 32 threads", sites, LockFeatures::readersAndWriters));
    for (int others : List.of(0, OTHER_HOLDERS)) {
      String input = others == 0 ? "free" : Feature.count(others, "other holders");
      all.add(new Feature("read lock, " + input, sites, (at, to) -> reader(at, to, others)));
      all.add(new Feature("permit, " + input, sites, (at, to) -> permit(at, to, others)));
    }
    for (int keys : List.of(2, 20, FEW_KEYS, 1_000, 10_000)) {
      String title = "multi-lock, " + Feature.count(keys, "keys");
      all.add(new Feature(title, sites, (site, lineup) -> multiLock(site, lineup, keys)));
    }
    all.addAll(ReservationFeatures.all(sites));
    return all;
  }

  /** Adds the interfaces that every kind of lock has. */
  private static void interfaces(
      Lineup lineup, Load load, Function<String, DistributedLock> lock, Loops.Operation annotated) {
    lineup.ours(BLOCKING, load.of(key -> lock.apply(key).withLease(lease -> {})));
    lineup.ours("reentrant", load.of(key -> use(lock.apply(key).asReentrantLock())));
    lineup.ours(STAGE, load.of(key -> useWithStage(lock.apply(key))));
    lineup.ours("Reactor", load.of(key -> ReactiveLease.mono(lock.apply(key), Mono::just).block()));
    lineup.ours("Kotlin", load.of(key -> useInCoroutine(lock.apply(key))));
    lineup.ours("annotation", load.of(annotated));
  }

  @SuppressWarnings("LockNotBeforeTry") // Nothing runs under the lock.
  private static void use(Lock lock) {
    lock.lock();
    lock.unlock();
  }

  private static void useWithStage(DistributedLock lock) {
    lock.withLeaseAsync(CompletableFuture::completedFuture).toCompletableFuture().join();
  }

  /** Does what Kotlin compiles {@code runBlocking { lock.withLock {} }} to. */
  private static void useInCoroutine(DistributedLock lock) throws InterruptedException {
    BuildersKt.<Unit>runBlocking(
        EmptyCoroutineContext.INSTANCE,
        (scope, caller) ->
            LocksKt.<Unit>withLock(lock, (inner, lease, block) -> Unit.INSTANCE, caller));
  }

  // ---- mutexes

  private static void freeMutex(Site site, Lineup lineup) throws Exception {
    mutex(site, lineup, ONE_THREAD);
    lineup.compare("Kotlin", STAGE);
  }

  private static void mutex(Site site, Lineup lineup, Load load) throws Exception {
    LockClient locks = site.locks();
    AnnotatedService.Methods methods = site.service().methods();
    interfaces(lineup, load, key -> locks.lock(mutexName(key)), methods::mutex);
    for (Contender peer : List.of(Contender.REDISSON, Contender.SPRING_SPIN, Contender.SHEDLOCK)) {
      lineup.peer(peer.name(), load.of(pair(site.subject(peer))));
    }
    lineup.adapter(
        Contender.SPRING_SPIN, REGISTRY, load.of(pair(site.subject(Contender.SPRING_ON_HOLDFAST))));
    lineup.adapter(
        Contender.SHEDLOCK,
        "ShedLock adapter",
        load.of(pair(site.subject(Contender.SHEDLOCK_ON_HOLDFAST))));
  }

  private static String mutexName(String key) {
    return AnnotatedService.MUTEX + ":" + key;
  }

  private static Loops.Operation pair(Subject subject) {
    return key -> subject.acquire(mutexName(key)).release();
  }

  private static void manyMutexes(Site site, Lineup lineup) throws Exception {
    Loops loops = lineup.closing(new Loops(THREADS, ""));
    mutex(site, lineup, use -> time -> 1e6 / loops.run(use, time).perSecond());
  }

  private static void contendedMutex(Site site, Lineup lineup) throws Exception {
    ContendingThreads.Acquisition mutex =
        (client, thread) -> client.acquire(ContendingThreads.LOCK);
    lineup.ours(BLOCKING, contending(Contender.HOLDFAST, mutex, site, lineup));
    lineup.adapter(
        Contender.SPRING_SPIN,
        REGISTRY,
        contending(Contender.SPRING_ON_HOLDFAST, mutex, site, lineup));
    for (Contender peer :
        List.of(Contender.REDISSON, Contender.SPRING_SPIN, Contender.SPRING_PUB_SUB)) {
      lineup.peer(peer.name(), contending(peer, mutex, site, lineup));
    }
  }

  /** A turn is longer than others, because the threads need a while to form a queue. */
  private static Lineup.Timing contending(
      Contender contender, ContendingThreads.Acquisition acquisition, Site site, Lineup lineup)
      throws Exception {
    ServerProcess server = site.server();
    List<Subject> clients = Stream.generate(() -> contender.open(server)).limit(CLIENTS).toList();
    ContendingThreads threads =
        lineup.closing(new ContendingThreads(clients, THREADS / CLIENTS, acquisition));
    return time -> 1e6 / Math.max(1, threads.run(time.multipliedBy(3)).perSecond());
  }

  // ---- readers, writers and permits

  private static void writer(Site site, Lineup lineup) throws Exception {
    String name = AnnotatedService.READ_WRITE;
    LockClient locks = site.locks();
    AnnotatedService.Methods methods = site.service().methods();
    Redisson redisson = site.redisson();
    interfaces(
        lineup, ONE_THREAD, key -> locks.readWriteLock(name).writeLock(), key -> methods.write());
    lineup.peer(REDISSON, Lineup.median(() -> redisson.write(name).release()));
  }

  /** Each client has one writer and seven readers. */
  private static void readersAndWriters(Site site, Lineup lineup) throws Exception {
    String name = "benchmark-contended-rw";
    ContendingThreads.Acquisition mixed =
        (client, thread) ->
            thread == 0 ? ((KindsSubject) client).write(name) : ((KindsSubject) client).read(name);
    lineup.ours(BLOCKING, contending(Contender.HOLDFAST, mixed, site, lineup));
    lineup.peer(REDISSON, contending(Contender.REDISSON, mixed, site, lineup));
  }

  private static void reader(Site site, Lineup lineup, int others) throws Exception {
    String name = AnnotatedService.READ_WRITE;
    LockClient locks = site.locks();
    AnnotatedService.Methods methods = site.service().methods();
    Redisson redisson = site.redisson();
    hold(site.holder().readWriteLock(name).readLock(), others, lineup);
    RLock theirs = redisson.client().getReadWriteLock(name).readLock();
    lineup.closing(theirs::forceUnlock);
    for (long thread = 1; thread <= others; thread++) {
      theirs.lockAsync(10, TimeUnit.MINUTES, -thread).toCompletableFuture().join();
    }
    interfaces(
        lineup, ONE_THREAD, key -> locks.readWriteLock(name).readLock(), key -> methods.read());
    lineup.peer(REDISSON, Lineup.median(() -> redisson.read(name).release()));
  }

  private static void permit(Site site, Lineup lineup, int others) throws Exception {
    String name = AnnotatedService.SEMAPHORE;
    int capacity = AnnotatedService.PERMITS;
    LockClient locks = site.locks();
    AnnotatedService.Methods methods = site.service().methods();
    hold(site.holder().semaphore(name, capacity).permit(), others, lineup);
    KindsSubject.Permits theirs = site.redisson().semaphore(name, capacity);
    RPermitExpirableSemaphore held = site.redisson().client().getPermitExpirableSemaphore(name);
    lineup.closing(held::delete);
    if (others > 0) {
      held.acquire(others, 10, TimeUnit.MINUTES);
    }
    interfaces(
        lineup,
        ONE_THREAD,
        key -> locks.semaphore(name, capacity).permit(),
        key -> methods.permit());
    lineup.peer(REDISSON, Lineup.median(() -> theirs.acquire().release()));
  }

  private static void hold(DistributedLock lock, int times, Lineup lineup) {
    List<Lease> leases =
        Stream.generate(() -> lock.acquireAsync().toCompletableFuture())
            .limit(times)
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .toList();
    lineup.closing(() ->
        leases.stream()
            .map(lease -> lease.releaseAsync().toCompletableFuture())
            .toList()
            .forEach(CompletableFuture::join));
  }

  // ---- multi-locks

  private static void multiLock(Site site, Lineup lineup, int keys) throws Exception {
    List<Integer> items = IntStream.range(0, keys).boxed().toList();
    List<String> names = items.stream().map(item -> AnnotatedService.ITEM + ":" + item).toList();
    LockClient locks = site.locks();
    AnnotatedService.Methods methods = site.service().methods();
    RedissonClient redisson = site.redisson().client();
    BareRedis bare = site.bare();
    interfaces(lineup, ONE_THREAD, key -> locks.multiLock(names), key -> methods.all(items));
    if (keys <= FEW_KEYS) {
      lineup.peer(
          REDISSON,
          Lineup.median(() ->
              use(
                  redisson.getMultiLock(
                      names.stream().map(redisson::getLock).toArray(RLock[]::new)))));
    } else {
      List<Object> values = List.copyOf(names);
      lineup.peer(
          "Redisson's group",
          Lineup.median(() -> use(redisson.getMultiLock("benchmark-group", values))));
    }
    String[] bareKeys = names.toArray(String[]::new);
    lineup.baseline(
        "one script",
        Lineup.median(() -> {
          bare.acquireAll(bareKeys);
          bare.releaseAll(bareKeys);
        }));
  }
}
