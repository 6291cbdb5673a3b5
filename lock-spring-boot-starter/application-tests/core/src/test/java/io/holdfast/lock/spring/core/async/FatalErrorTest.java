package io.holdfast.lock.spring.core.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.internal.job.DistributedJobs;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.reactivestreams.Publisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Errors that Reactor throws instead of signalling them reach the caller, and free the lock. */
@Tag("ci")
class FatalErrorTest extends LockFixture {

  private static final String MISSING = "com/example/Missing";

  /** Where the error of the work comes from. */
  enum Place {
    METHOD,
    CALLABLE,
    OPERATOR,
    LATER_SIGNAL;

    Mono<String> work() {
      return switch (this) {
        case METHOD -> Mono.just(fail());
        case CALLABLE -> Mono.fromCallable(FatalErrorTest::fail);
        case OPERATOR -> Mono.just("a").hide().map(any -> fail());
        case LATER_SIGNAL ->
            Mono.<String>create(sink -> sink.error(new NoClassDefFoundError(MISSING)))
                .delaySubscription(Duration.ofMillis(10));
      };
    }
  }

  private static String fail() {
    throw new NoClassDefFoundError(MISSING);
  }

  @EnableTransactionManagement
  static class Transactions {
    @Bean
    MemoryTransactions transactions() {
      return new MemoryTransactions(Mono.empty(), Mono.empty());
    }
  }

  static class Work {
    @DistributedLock(name = "mono", key = "#{#id}")
    public Mono<String> mono(Object id, Supplier<Mono<String>> work) {
      return work.get();
    }

    @DistributedLock(name = "flux", key = "#{#place}")
    public Flux<String> flux(Place place) {
      return Flux.just("first").concatWith(place.work());
    }

    @Transactional
    @DistributedLock(name = "transaction", key = "#{#place}")
    public Mono<String> inTransaction(Place place) {
      return place.work();
    }

    @Transactional
    @DistributedLock(name = "rows", key = "#{#place}")
    public Flux<String> manyInTransaction(Place place) {
      return Flux.just("first").concatWith(place.work());
    }

    @DistributedLock(
        name = "busy",
        waitTime = "0s",
        onFailure = OnFailure.FALLBACK,
        fallback = "instead")
    public Mono<String> busy(Place place) {
      return Mono.empty();
    }

    public Mono<String> instead(Place place) {
      return place.work();
    }
  }

  private static ConfigurableApplicationContext context;
  private static Work work;

  @BeforeAll
  static void start() {
    context = SharedContext.start(Transactions.class, Work.class);
    work = context.getBean(Work.class);
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  private static void assertFails(Publisher<?> call) {
    assertThat(Flux.from(call).then().toFuture())
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(NoClassDefFoundError.class)
        .withMessage(MISSING);
  }

  @ParameterizedTest
  @EnumSource
  void mono_failsAndFreesTheLock(Place place) {
    assertFails(work.mono(place, place::work));

    await().until(() -> isFree("mono:" + place));
  }

  @ParameterizedTest
  @EnumSource
  void flux_failsAndFreesTheLock(Place place) {
    assertFails(work.flux(place));

    await().until(() -> isFree("flux:" + place));
  }

  @ParameterizedTest
  @EnumSource
  void transactionalMono_failsAndFreesTheLock(Place place) {
    assertFails(work.inTransaction(place));

    await().until(() -> isFree("transaction:" + place));
  }

  @ParameterizedTest
  @EnumSource
  void transactionalFlux_failsAndFreesTheLock(Place place) {
    assertFails(work.manyInTransaction(place));

    await().until(() -> isFree("rows:" + place));
  }

  @Test
  void nestedCall_failsAndFreesBothLocks() {
    assertFails(work.mono("outer", () -> work.mono("inner", Place.OPERATOR::work)));

    await().until(() -> isFree("mono:outer") && isFree("mono:inner"));
  }

  @ParameterizedTest
  @EnumSource
  void fallback_failsTheCall(Place place) {
    Lease other = holdElsewhere("busy");
    try {
      assertFails(work.busy(place));
    } finally {
      other.close();
    }
  }

  @Test
  void key_failsTheCall() {
    Object id =
        new Object() {
          @Override
          public String toString() {
            return fail();
          }
        };

    assertFails(work.mono(id, Mono::empty));
  }

  @EnableScheduling
  static class Scheduling {}

  /** Throws the error in another place in each of its first runs. */
  static class Report {
    private final Queue<Place> places = new ConcurrentLinkedQueue<>(List.of(Place.values()));

    @Scheduled(fixedRate = 50)
    @DistributedJob("report")
    public Mono<String> run() {
      Place next = places.poll();
      return next == null ? Mono.empty() : next.work();
    }
  }

  @Test
  void job_runsAgain() {
    application()
        .withUserConfiguration(Scheduling.class)
        .withBean(Report.class)
        .run(instance -> {
          DistributedJobs jobs = instance.getBean(DistributedJobs.class);
          await().until(() -> jobs.reports().get(0), report -> report.lastSuccess() != null);
        });
  }
}
