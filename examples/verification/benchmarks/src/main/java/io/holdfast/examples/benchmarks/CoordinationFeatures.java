package io.holdfast.examples.benchmarks;

import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedJob;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.redisson.api.RCountDownLatch;
import org.redisson.api.RedissonClient;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Latches, elections and jobs. */
final class CoordinationFeatures {

  private static final Duration LIMIT = Duration.ofSeconds(30);

  private CoordinationFeatures() {}

  static List<Feature> all(List<Site> sites) {
    return List.of(
        new Feature("latch, 2 parties", sites, (site, lineup) -> latch(site, lineup, 2)),
        new Feature("latch, 100 parties", sites, (site, lineup) -> latch(site, lineup, 100)),
        new Feature("election, 1 candidate", sites, CoordinationFeatures::onlyCandidate),
        new Feature("election, 50 candidates", sites, (at, to) -> nextLeader(at, to, 50)),
        new Feature("job, with a delay of 1 ms", sites, CoordinationFeatures::job));
  }

  // ---- latches

  /** Creates a latch, counts it down, and waits for it. */
  private static void latch(Site site, Lineup lineup, int parties) throws Exception {
    LockClient locks = site.locks();
    RedissonClient redisson = site.redisson().client();
    lineup.ours(
        LockFeatures.BLOCKING,
        Lineup.median(() -> requireOpen(countedDown(locks, parties).await(LIMIT))));
    lineup.ours(
        "`CompletionStage`",
        Lineup.median(() ->
            requireOpen(
                countedDown(locks, parties).awaitAsync(LIMIT).toCompletableFuture().join())));
    lineup.peer(
        Contender.REDISSON.name(),
        Lineup.median(() -> {
          RCountDownLatch latch = redisson.getCountDownLatch(newName());
          latch.trySetCount(parties);
          for (int party = 0; party < parties; party++) {
            latch.countDown();
          }
          requireOpen(latch.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
        }));
  }

  private static DistributedLatch countedDown(LockClient locks, int parties) {
    DistributedLatch latch = locks.latch(newName(), parties, LIMIT);
    for (int party = 0; party < parties; party++) {
      latch.countDown("party-" + party);
    }
    return latch;
  }

  private static String newName() {
    return "benchmark-" + UUID.randomUUID();
  }

  private static void requireOpen(boolean isOpen) {
    Feature.require(isOpen, "a latch has not opened");
  }

  // ---- elections

  /** Campaigns, waits to be elected, and resigns. */
  private static void onlyCandidate(Site site, Lineup lineup) throws Exception {
    LeaderElection election = site.locks().election(newName());
    BareRedis bare = site.bare();
    BlockingQueue<Lease> terms = new LinkedBlockingQueue<>();
    lineup.ours(
        LockFeatures.BLOCKING,
        Lineup.median(() -> {
          Candidacy candidacy = election.campaign(terms::add);
          next(terms);
          candidacy.resign();
        }));
    lineup.baseline("2 round trips", Lineup.median(() -> bare.roundTrips(2)));
  }

  /** Lets the leader resign and campaign again, and waits for the next leader. */
  private static void nextLeader(Site site, Lineup lineup, int candidates) throws Exception {
    String name = newName();
    List<LeaderElection> elections =
        List.of(site.locks().election(name), site.holder().election(name));
    BareRedis bare = site.bare();
    BlockingQueue<Integer> elected = new LinkedBlockingQueue<>();
    IntFunction<Candidacy> campaign =
        number -> elections.get(number % 2).campaign(term -> elected.add(number));
    Candidacy[] all = IntStream.range(0, candidates).mapToObj(campaign).toArray(Candidacy[]::new);
    lineup.closing(() -> Stream.of(all).forEach(Candidacy::resign));
    lineup.ours(
        LockFeatures.BLOCKING,
        Lineup.median(() -> {
          int leader = next(elected);
          all[leader].resign();
          all[leader] = campaign.apply(leader);
        }));
    lineup.baseline("1 round trip", Lineup.median(() -> bare.roundTrips(1)));
  }

  private static <T> T next(BlockingQueue<T> events) throws InterruptedException {
    return Objects.requireNonNull(
        events.poll(LIMIT.toSeconds(), TimeUnit.SECONDS), "nothing has happened in time");
  }

  // ---- jobs

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableScheduling
  @Import(Jobs.class)
  static class Application {}

  /** The runs of a job. Each waits until it is taken, so that the job rests between its turns. */
  static final class Runs implements AutoCloseable {

    private final BlockingQueue<Boolean> started = new SynchronousQueue<>();
    private volatile boolean isClosed;

    void run() throws InterruptedException {
      boolean isTaken = false;
      while (!isTaken && !isClosed) {
        isTaken = started.offer(true, 100, TimeUnit.MILLISECONDS);
      }
    }

    /** Returns the time from one run to the next. */
    double micros(Duration time) throws Exception {
      next(started);
      return Lineup.median(() -> next(started)).micros(time);
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  /** The same job with Holdfast and with ShedLock. */
  static class Jobs {

    private final Runs ours;
    private final Runs theirs;
    private final Subject shedLock;

    Jobs(@Qualifier("ours") Runs ours, @Qualifier("theirs") Runs theirs, Subject shedLock) {
      this.ours = ours;
      this.theirs = theirs;
      this.shedLock = shedLock;
    }

    @Scheduled(fixedDelay = 1)
    @DistributedJob("benchmark-job")
    public void withHoldfast() throws InterruptedException {
      ours.run();
    }

    @Scheduled(fixedDelay = 1)
    public void withShedLock() throws Exception {
      Subject.Hold hold = shedLock.acquire("benchmark-job");
      theirs.run();
      hold.release();
    }
  }

  private static void job(Site site, Lineup lineup) throws Exception {
    Runs ours = new Runs();
    Runs theirs = new Runs();
    Subject shedLock = site.subject(Contender.SHEDLOCK);
    SpringApplication application = new SpringApplication(Application.class);
    application.addInitializers(context -> {
      context.getBeanFactory().registerSingleton("ours", ours);
      context.getBeanFactory().registerSingleton("theirs", theirs);
      context.getBeanFactory().registerSingleton("shedLock", shedLock);
    });
    lineup.closing(
        application.run(
            "--spring.task.scheduling.pool.size=2",
            "--holdfast.lock.key-prefix=benchmark-jobs",
            "--holdfast.lock.redis.uri=" + site.server().uri()));
    lineup.ours("annotation", lineup.closing(ours)::micros);
    lineup.peer(Contender.SHEDLOCK.name(), lineup.closing(theirs)::micros);
  }
}
