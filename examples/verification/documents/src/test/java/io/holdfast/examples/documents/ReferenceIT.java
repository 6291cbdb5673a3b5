package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import io.holdfast.examples.documents.AdviceIT.Leadership;
import io.holdfast.examples.documents.AdviceIT.Poller;
import io.holdfast.examples.documents.ShedLockCode.NewCalls;
import io.holdfast.examples.documents.TwoInstancesFixture.Event;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.OnFailure;
import io.lettuce.core.RedisClient;
import io.lettuce.core.SetArgs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Takes the samples of docs/locks.md, docs/async.md, docs/reference/spring.md and the migration
 * pages through the ways in which a lock can fail. Most of them have no transaction, so their work
 * is committed even if it throws afterwards.
 */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class ReferenceIT {

  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final Pattern SET = Pattern.compile("(?m)^    (SET \\S+ \\S+ NX PX \\d+)$");

  private static TwoInstancesFixture instances;

  static class Prices {
    @Autowired Work work;

    void reload() {
      work.run();
    }
  }

  static class Catalog {
    @Autowired Prices prices;

    @DistributedLock(
        name = "prices",
        waitTime = "1s",
        onUnavailable = OnFailure.FALLBACK,
        fallback = "refreshWithoutLock")
    public void refresh() {
      prices.reload();
    }

    public void refreshWithoutLock() {
      prices.reload();
    }
  }

  record Transfers(Work work) implements SpringKeysCode.Accounts {
    @Override
    public void move(String from, String to) {
      work.run();
    }
  }

  static class Annotated {
    @Autowired Work work;

    @DistributedLock(name = "pair", key = "#{#from}:#{#to}")
    public void transfer(String from, String to) {
      work.run();
    }

    @DistributedLock("account")
    public CompletableFuture<Void> onAnotherThread() {
      return CompletableFuture.runAsync(work, task -> new Thread(task, "worker").start());
    }
  }

  @BeforeAll
  static void start() {
    instances =
        new TwoInstancesFixture(
            Prices.class,
            Catalog.class,
            Annotated.class,
            NewCalls.class,
            Transfers.class,
            SpringKeysCode.class);
  }

  @AfterAll
  static void stop() {
    instances.close();
  }

  @BeforeEach
  void reset() {
    instances.reset();
  }

  @Test
  void mutex_afterALoss_throwsNothing() {
    instances.assertOutcomes(
        instance -> service(instance).mutex(locks(instance), "order"),
        """
        event          | exception                | runs | commits
        BUSY           | LockTimeoutException     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | none                     | 2    | 2
        LOSS_UNNOTICED | none                     | 2    | 2
        THROWS         | IllegalStateException    | 1    | 1
        REPEATED       | none                     | 2    | 2
        STOP_BY_HOOK   | none                     | 1    | 1
        CRASH          | none                     | 2    | 2
        """);
  }

  @Test
  void ensureHeld_stopsTheWorkOnlyAfterANoticedLoss() {
    instances.assertOutcomes(
        instance ->
            service(instance).checkingForALoss(locks(instance).lock("order:42"), List.of("a", "b")),
        """
        event          | exception                | runs | commits
        LOSS_NOTICED   | LeaseLostException       | 3    | 3
        LOSS_UNNOTICED | none                     | 4    | 4
        STOP_BY_HOOK   | none                     | 2    | 2
        CRASH          | none                     | 3    | 3
        """);
  }

  @Test
  void withLease_reportsALossAfterTheWorkIsDone() {
    instances.assertOutcomes(
        instance -> locks(instance).lock("order:42").withLease(lease -> work(instance).run()),
        """
        event          | exception                | runs | commits
        BUSY           | LockTimeoutException     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | LeaseLostException       | 2    | 2
        LOSS_UNNOTICED | LeaseLostException       | 2    | 2
        THROWS         | IllegalStateException    | 1    | 1
        REPEATED       | none                     | 2    | 2
        STOP_BY_HOOK   | none                     | 1    | 1
        CRASH          | none                     | 2    | 2
        """);
  }

  @Test
  void tryHoldFor_letsARepetitionThroughOnlyAfterALoss() {
    instances.assertOutcomes(
        instance -> service(instance).refusingRepetitions(locks(instance), "order"),
        """
        event          | exception                | runs | commits
        BUSY           | none                     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_UNNOTICED | none                     | 2    | 2
        REPEATED       | none                     | 1    | 1
        STOP_BY_HOOK   | none                     | 1    | 1
        CRASH          | none                     | 2    | 2
        """);
  }

  @Test
  void tryHoldFor_afterTheWorkHasFailed_refusesTheRetry() {
    failNextWork();
    assertThatIllegalStateException()
        .isThrownBy(() -> service(first()).refusingRepetitions(locks(first()), "order"));

    service(second()).refusingRepetitions(locks(second()), "order");

    assertThat(instances.commits()).isZero();
  }

  @Test
  void jobWithoutSpring_thatSucceeds_runsTwiceOnlyAfterALoss() {
    instances.assertOutcomes(
        instance -> PageCode.job(locks(instance), work(instance)::run),
        """
        event          | exception                | runs | commits
        BUSY           | none                     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | none                     | 2    | 2
        LOSS_UNNOTICED | none                     | 2    | 2
        REPEATED       | none                     | 1    | 1
        STOP_BY_HOOK   | none                     | 1    | 1
        CRASH          | none                     | 2    | 2
        """);
  }

  @Test
  void jobWithoutSpring_thatThrows_isRepeated() throws Exception {
    failNextWork();
    assertThatIllegalStateException()
        .isThrownBy(() -> PageCode.job(locks(first()), work(first())::run));

    PageCode.job(locks(second()), work(second())::run);

    assertThat(instances.commits()).isOne();
  }

  @Test
  void readLock_isShared() {
    instances.assertOutcomes(
        instance -> service(instance).readWriteLock(locks(instance), "catalog"),
        """
        event          | exception                | runs | commits
        BUSY           | none                     | 2    | 2
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_UNNOTICED | none                     | 2    | 2
        THROWS         | IllegalStateException    | 1    | 1
        REPEATED       | none                     | 2    | 2
        STOP_BY_HOOK   | none                     | 2    | 2
        CRASH          | none                     | 2    | 2
        """);
  }

  @Test
  void semaphore_withPermitsLeft_admitsASecondHolder() {
    instances.assertOutcomes(
        instance -> service(instance).semaphore(locks(instance), "model"),
        """
        event          | exception                | runs | commits
        BUSY           | none                     | 2    | 2
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_UNNOTICED | none                     | 2    | 2
        THROWS         | IllegalStateException    | 1    | 1
        REPEATED       | none                     | 2    | 2
        STOP_BY_HOOK   | none                     | 2    | 2
        CRASH          | none                     | 2    | 2
        """);
  }

  @Test
  void latch_afterRedisHasLostItsData_needsAllPartiesAgain() throws Exception {
    DistributedLatch ready = locks(first()).latch("import", 2);
    ready.countDown("orders");
    instances.redis().reset();

    locks(second()).latch("import", 2).countDown("prices");
    assertThat(ready.await(Duration.ZERO)).isFalse();

    ready.countDown("orders");
    assertThat(ready.await(PATIENCE)).isTrue();
  }

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  @ParameterizedTest
  @EnumSource(names = {"STOP", "STOP_BY_HOOK", "CRASH"})
  void latch_keepsTheCountOfAPartyThatEnds(Event event) {
    instances.play(
        event,
        instance -> {
          locks(instance).latch("import", 3).countDown(instance == second() ? "prices" : "orders");
          work(instance).run();
        });

    assertThat(locks(first()).latch("import", 3).remaining()).isOne();
  }

  @Test
  void leader_whoseWorkThrows_campaignsAgain() throws Exception {
    Poller poller = spy(new Poller());
    doThrow(new IllegalStateException()).doCallRealMethod().when(poller).awaitAndHandleNext();

    Candidacy leader = new Leadership().polling(locks(first()), poller);
    try (leader) {
      assertThat(poller.started).succeedsWithin(PATIENCE);
    }
  }

  @Test
  void leader_thatLosesItsLease_stopsItsWorkAndCampaignsAgain() throws Exception {
    Poller poller = spy(new Poller());
    Candidacy leader = new Leadership().polling(locks(first()), poller);
    try (leader) {
      assertThat(poller.started).succeedsWithin(PATIENCE);

      instances.redis().reset();

      assertThat(poller.stopped).succeedsWithin(PATIENCE);
      verify(poller, timeout(PATIENCE.toMillis()).times(2)).awaitAndHandleNext();
    }
  }

  @Test
  void commandOfAnotherLanguage_andAMutex_excludeEachOther() throws Exception {
    String[] words = Document.named("docs/locks.md").find(SET).get(0).split(" ", -1);
    SetArgs ifAbsent = SetArgs.Builder.nx().px(Long.parseLong(words[5]));
    try (RedisClient client = RedisClient.create(instances.redis().uri());
        var connection = client.connect()) {
      instances.duringNextWork(
          () -> assertThat(connection.sync().set(words[1], words[2], ifAbsent)).isNull());
      service(first()).mutex(locks(first()), "order");

      assertThat(connection.sync().set(words[1], words[2], ifAbsent)).isEqualTo("OK");
      assertThat(locks(first()).lock("order:42").tryAcquire()).isEmpty();
    }
  }

  @Test
  void withLeaseAsync_reportsALossAfterTheWork() {
    instances.assertOutcomes(
        instance ->
            join(
                PageCode.async(
                    locks(instance),
                    (order, token) -> CompletableFuture.completedStage(save(instance)),
                    "42")),
        """
        event          | exception                | runs | commits
        BUSY           | LockTimeoutException     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | LeaseLostException       | 2    | 2
        LOSS_UNNOTICED | LeaseLostException       | 2    | 2
        THROWS         | IllegalStateException    | 1    | 1
        REPEATED       | none                     | 2    | 2
        STOP_BY_HOOK   | none                     | 1    | 1
        CRASH          | none                     | 2    | 2
        """);
  }

  @Test
  void reactiveLease_afterALoss_completesNormally() {
    instances.assertOutcomes(
        instance -> reactive(instance).blockLast(),
        """
        event          | exception                | runs | commits
        BUSY           | LockTimeoutException     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | none                     | 2    | 2
        LOSS_UNNOTICED | none                     | 2    | 2
        THROWS         | IllegalStateException    | 1    | 1
        REPEATED       | none                     | 2    | 2
        """);
  }

  /** Takes only the first result, because a client that is stopping refuses the second lock. */
  @Test
  void reactiveLease_isKeptInAStopAndExpiresAfterACrash() {
    instances.assertOutcomes(
        instance -> reactive(instance).blockFirst(),
        """
        event        | exception | runs | commits
        STOP_BY_HOOK | none      | 1    | 1
        CRASH        | none      | 2    | 2
        """);
  }

  @Test
  void withLeaseAsync_whoseCallerHasTimedOut_releasesTheLateGrant() throws Exception {
    LockOptions patient = LockOptions.builder().waitTime(PATIENCE).build();
    var lateGrant = new CompletableFuture<Lease>();
    Lease other = locks(second()).lock("order:42").acquire();
    CompletionStage<Boolean> result =
        locks(first())
            .lock("order:42", patient)
            .withLeaseAsync(lease -> CompletableFuture.completedStage(lateGrant.complete(lease)));
    assertThatThrownBy(() -> result.toCompletableFuture().get(1, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);

    other.close();

    assertThat(lateGrant.join().ended()).succeedsWithin(PATIENCE);
  }

  @Test
  void returnedFuture_afterALoss_keepsTheWriteOfItsThread() {
    instances.assertOutcomes(
        instance -> join(instance.getBean(Annotated.class).onAnotherThread()),
        """
        event          | exception                | runs | commits
        BUSY           | LockTimeoutException     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | none                     | 2    | 2
        THROWS         | IllegalStateException    | 1    | 1
        STOP           | none                     | 1    | 1
        CRASH          | none                     | 2    | 2
        """);
  }

  /** The two transfers share only the lock that is acquired last. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  @Test
  void transfer_commitsBesideAnotherHolderOnlyAfterAnUnnoticedLoss() {
    instances.assertOutcomes(
        instance ->
            instance.getBean(SpringKeysCode.class).transfer(instance == first() ? "a" : "b", "c"),
        """
        event          | exception                | runs | commits
        BUSY           | LockTimeoutException     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | LeaseLostException       | 2    | 1
        LOSS_UNNOTICED | none                     | 2    | 2
        THROWS         | IllegalStateException    | 1    | 0
        REPEATED       | none                     | 2    | 2
        STOP           | none                     | 1    | 1
        CRASH          | none                     | 2    | 1
        """);
  }

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  @Test
  void transfer_withBothAccountsInOneKey_locksNeither() {
    instances.assertOutcome(
        instance ->
            instance.getBean(Annotated.class).transfer(instance == first() ? "a" : "b", "c"),
        "BUSY | none | 2 | 2");
  }

  @Test
  void fallback_runsOnlyWhileRedisIsDown() {
    instances.assertOutcomes(
        instance -> instance.getBean(Catalog.class).refresh(),
        """
        event          | exception                | runs | commits
        BUSY           | LockTimeoutException     | 1    | 1
        REDIS_DOWN     | none                     | 1    | 1
        LOSS_NOTICED   | none                     | 2    | 2
        LOSS_UNNOTICED | none                     | 2    | 2
        THROWS         | IllegalStateException    | 1    | 1
        REPEATED       | none                     | 2    | 2
        STOP           | none                     | 1    | 1
        CRASH          | none                     | 2    | 2
        """);
  }

  @Test
  void fallback_doesNotRepeatAMethodThatThrowsLockUnavailableItself() {
    instances.duringNextWork(() -> {
      throw new LockUnavailableException("nested", "Redis", new IOException());
    });

    assertThatThrownBy(first().getBean(Catalog.class)::refresh)
        .isInstanceOf(LockUnavailableException.class);

    assertThat(instances.runs()).isOne();
  }

  @Test
  void methodFromShedLock_runsTwiceOnlyAfterALoss() {
    instances.assertOutcomes(
        instance -> instance.getBean(NewCalls.class).leavesItsLock(work(instance)),
        """
        event          | exception                | runs | commits
        BUSY           | none                     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | none                     | 2    | 2
        LOSS_UNNOTICED | none                     | 2    | 2
        REPEATED       | none                     | 1    | 1
        STOP           | none                     | 1    | 1
        CRASH          | none                     | 2    | 2
        """);
  }

  @Test
  void minHold_doesNotLimitTheFailingCallsOfOneProcess() {
    NewCalls calls = first().getBean(NewCalls.class);

    for (int i = 0; i < 3; i++) {
      failNextWork();
      assertThatIllegalStateException().isThrownBy(() -> calls.leavesItsLock(work(first())));
    }
    second().getBean(NewCalls.class).leavesItsLock(work(second()));

    assertThat(instances.runs()).isEqualTo(3);
  }

  @Test
  void helperThatUnlocksByName_reportsALoss() {
    instances.assertOutcomes(
        ReferenceIT::callTheHelper,
        """
        event          | exception                | runs | commits
        BUSY           | none                     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | LeaseLostException       | 2    | 2
        LOSS_UNNOTICED | LeaseLostException       | 2    | 2
        THROWS         | IllegalStateException    | 1    | 1
        REPEATED       | none                     | 2    | 2
        STOP_BY_HOOK   | none                     | 1    | 1
        CRASH          | none                     | 2    | 2
        """);
  }

  @Test
  void guardedUnlock_afterANoticedLoss_rollsTheTransactionBack() {
    instances.assertOutcomes(
        instance ->
            new RedissonCode(null, locks(instance), (order, token) -> work(instance).run())
                .ported(instance.getBean(TransactionTemplate.class)),
        """
        event          | exception                | runs | commits
        LOSS_NOTICED   | LeaseLostException       | 2    | 1
        """);
  }

  private static Flux<Object> reactive(ApplicationContext instance) {
    return PageCode.reactive(
        locks(instance),
        (order, token) ->
            Mono.fromCallable(() -> save(instance)).subscribeOn(Schedulers.boundedElastic()),
        Flux::empty,
        "42");
  }

  private static void callTheHelper(ApplicationContext instance) {
    OwnLockCode helper = new OwnLockCode(null, locks(instance));
    if (helper.lock("order:42")) {
      try {
        work(instance).run();
      } finally {
        helper.unlock("order:42");
      }
    }
  }

  private static void failNextWork() {
    instances.duringNextWork(() -> {
      throw new IllegalStateException("The work fails");
    });
  }

  private static PageCode.Receipt save(ApplicationContext instance) {
    work(instance).run();
    return new PageCode.Receipt("42");
  }

  private static void join(CompletionStage<?> stage) throws Exception {
    try {
      stage.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw (Exception) e.getCause();
    }
  }

  private static LockCode.Service service(ApplicationContext instance) {
    return new LockCode.Service(work(instance));
  }

  private static LockClient locks(ApplicationContext instance) {
    return instance.getBean(LockClient.class);
  }

  private static Work work(ApplicationContext instance) {
    return instance.getBean(Work.class);
  }

  private static ApplicationContext first() {
    return instances.first();
  }

  private static ApplicationContext second() {
    return instances.second();
  }
}
