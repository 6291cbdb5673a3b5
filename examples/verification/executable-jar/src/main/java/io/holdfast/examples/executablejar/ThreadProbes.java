package io.holdfast.examples.executablejar;

import static io.holdfast.examples.executablejar.Probe.inCommonPool;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.reactive.ReactiveLease;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.coroutines.ActionCalls;
import io.holdfast.lock.spring.coroutines.SuspendingActions;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import kotlinx.coroutines.Dispatchers;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Runs a {@link Probe} on each kind of thread on which Holdfast runs a user's code.
 *
 * <p>A new thread inherits the context class loader of the thread that starts it. So wherever the
 * application can cause that start, this class does so from the common pool, whose threads have the
 * system class loader.
 */
@Configuration(proxyBeanMethods = false)
@Profile("threads")
@Import({ProbedJobs.class, ProbedPublishers.class, SuspendingActions.class})
class ThreadProbes {

  static final String PASSWORD = "secret";

  private final BeanFactory beans;
  private final Journal journal;
  private final String uri;

  ThreadProbes(
      BeanFactory beans, Journal journal, @Value("${holdfast.lock.redis.uri}") String uri) {
    this.beans = beans;
    this.journal = journal;
    this.uri = uri;
  }

  @Bean
  static ProbedCredentials lockRedisCredentials() {
    return new ProbedCredentials();
  }

  /** Runs after the start, because only an application that is ready repeats a job's run. */
  void run() {
    inCommonPool(() -> Mono.fromRunnable(probe("common pool")).block());
    inCommonPool(() -> onSharedReactorThread(probe("boundedElastic")));

    // With lazy initialization, this creates the client.
    LockClient bean = inCommonPool(() -> beans.getBean(LockClient.class));
    probeClient("bean", bean, beans.getBean(ProbedCredentials.class));
    probeOwnClients();
    beans.getBean(ProbedPublishers.Calls.class).probe();
    probeAnnotatedCoroutine();
    beans.getBean(ProbedJobs.Calls.class).probe(bean);

    inCommonPool(() -> onSharedReactorThread(probe("boundedElastic")));
    journal.add("done", Runtime.version());
  }

  private static Thread onSharedReactorThread(Probe probe) {
    Schedulers.boundedElastic().schedule(probe);
    return probe.await();
  }

  @SuppressWarnings("deprecation") // Lettuce 6.8 has only this way to set a provider.
  private void probeOwnClients() {
    ProbedCredentials credentials = new ProbedCredentials();
    probeAndClose("uri", RedisLocks.builder().uri(uri).credentials(credentials), credentials);

    RedisURI address = RedisURI.create(uri);
    address.setCredentialsProvider(credentials);
    try (RedisClient lettuce = RedisClient.create(address)) {
      probeAndClose("Lettuce client", RedisLocks.builder().client(lettuce), credentials);
    }
  }

  private void probeAndClose(String name, RedisLocks.Builder builder, ProbedCredentials login) {
    try (LockClient locks = inCommonPool(builder::connect)) {
      probeClient(name, locks, login);
    }
  }

  private void probeClient(String client, LockClient locks, ProbedCredentials credentials) {
    LeaderElection election = locks.election(client);
    Probe lead = probe(client + ": lead");
    awaitAndClose(lead, election.lead(term -> lead.run()));
    Probe leadFromPool = probe(client + ": lead from the common pool");
    awaitAndClose(
        leadFromPool,
        inCommonPool(() -> locks.election(client + "-2").lead(term -> leadFromPool.run())));
    Probe campaign = probe(client + ": campaign");
    awaitAndClose(campaign, inCommonPool(() -> election.campaign(term -> campaign.run())));
    Probe observe = probe(client + ": observe");
    awaitAndClose(observe, inCommonPool(() -> election.observe(leader -> observe.run())));

    probeCallbacks(client, locks);
    probeReconnect(probe(client + ": credentials"), credentials);
  }

  private static void awaitAndClose(Probe probe, AutoCloseable registration) {
    try (registration) {
      probe.await();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private void probeCallbacks(String client, LockClient locks) {
    DistributedLock lock = locks.lock(client);

    Probe lost = probe(client + ": onLost");
    try (Lease lease = lock.acquireAsync().toCompletableFuture().join()) {
      lease.onLost(loss -> lost.run());
      locks.admin().forceRelease(lock.name());
      lost.await();
    }

    Probe acquired = probe(client + ": acquireAsync");
    afterWaiting(
        lock,
        () ->
            lock.acquireAsync()
                .whenComplete((lease, failure) -> acquired.run())
                .thenCompose(Lease::releaseAsync)
                .toCompletableFuture());

    Probe work = probe(client + ": withLeaseAsync");
    afterWaiting(
        lock,
        () ->
            lock.withLeaseAsync(lease -> Mono.fromRunnable(work).toFuture()).toCompletableFuture());

    Probe mono = probe(client + ": ReactiveLease");
    afterWaiting(lock, () -> ReactiveLease.mono(lock, lease -> Mono.fromRunnable(mono)).toFuture());

    Probe block = probe(client + ": withLock");
    afterWaiting(lock, () -> new ActionCalls(Dispatchers.getUnconfined()).withLock(lock, block));
    afterWaiting(lock, () -> new ActionCalls(Dispatchers.getDefault()).withLock(lock, block));
  }

  private void probeAnnotatedCoroutine() {
    SuspendingActions bean = beans.getBean(SuspendingActions.class);
    DistributedLock lock = beans.getBean(LockClient.class).lock("suspend:action");
    Probe body = probe("suspending function");
    afterWaiting(lock, () -> new ActionCalls(Dispatchers.getUnconfined()).annotated(bean, body));
  }

  /** Makes the call while the lock is held, so that it cannot complete on the caller's thread. */
  static void afterWaiting(DistributedLock lock, Supplier<CompletableFuture<?>> call) {
    Lease held = lock.acquireAsync().toCompletableFuture().join();
    CompletableFuture<?> result = inCommonPool(call);
    held.close();
    result.join();
  }

  private void probeReconnect(Probe probe, ProbedCredentials credentials) {
    credentials.reportTo(probe);
    RedisURI address =
        RedisURI.builder(RedisURI.create(uri)).withPassword(PASSWORD.toCharArray()).build();
    try (RedisClient operator = RedisClient.create(address)) {
      var commands = operator.connect().sync();
      List.of(KillArgs.Builder.typeNormal(), KillArgs.Builder.typePubsub())
          .forEach(commands::clientKill);
    }
    probe.await();
    credentials.reportTo(() -> {});
  }

  private Probe probe(String name) {
    return new Probe(journal, name);
  }
}
