package io.holdfast.lock.spring.core.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockType;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.FencingToken;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.test.AutoConfigureNoOpLocks;
import io.holdfast.lock.testkit.LeaderWork;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Mono;

/**
 * Tests that are not about locks: of an application without a server, and of a class without its
 * proxy.
 */
@SpringBootTest(
    classes = NoOpLocksTest.Application.class,
    properties = "spring.main.banner-mode=off")
@AutoConfigureNoOpLocks
class NoOpLocksTest {

  @Configuration(proxyBeanMethods = false)
  static class Application {

    @Bean
    Worker worker() {
      return new Worker();
    }
  }

  @AutoConfigureNoOpLocks
  static class NoOpLocks {}

  /** Asserts that its lock is held. */
  static class Worker {

    @DistributedLock(name = "worker", key = "#{#id}")
    public long work(int id, FencingToken token) {
      LockAssert.assertHeld("worker:" + id);
      return token.value();
    }

    @DistributedLock(name = "worker", kind = LockKind.READ)
    public Mono<String> read() {
      return Mono.just("read");
    }

    public String requireLock() {
      LockAssert.assertHeld();
      return "done";
    }
  }

  @Autowired private Worker worker;

  @AfterEach
  void enableAssertions() {
    LockAssert.TestHelper.makeAllAssertsPass(false);
  }

  @Test
  void annotatedMethod_runsUnderALock() {
    long first = worker.work(7, null);
    assertThat(worker.work(7, null)).isGreaterThan(first);
  }

  @Test
  void otherKindsOfLocks_areGranted() {
    assertThat(worker.read().block()).isEqualTo("read");
  }

  @Test
  void tryHoldFor_refusesNoRepetition(@Autowired LockClient locks) {
    assertThat(locks.lock("guard").tryHoldFor(Duration.ofMinutes(1))).isTrue();
    assertThat(locks.lock("guard").tryHoldFor(Duration.ofDays(7))).isTrue();
    assertThat(locks.reentrantLock("guard").isLocked()).isFalse();
  }

  @Test
  void reservations_areAlwaysGranted(@Autowired LockClient locks) {
    assertThat(locks.lock("seat").tryReserve("ann", Duration.ofMinutes(1))).isTrue();

    assertThat(locks.lock("seat").tryExtendReservation("bob", Duration.ofMinutes(1))).isTrue();
    locks.lock("seat").cancelReservation("bob");
    assertThat(locks.lock("seat").reservationStatus("bob").owned()).containsExactly("seat");
    locks.lock("seat").tryResume("bob").orElseThrow().reserve("bob", Duration.ofMinutes(1));
  }

  @Test
  void fencingTokens_ofALaterContext_areGreater() {
    long earlier = worker.work(7, null);

    new ApplicationContextRunner()
        .withUserConfiguration(Application.class, NoOpLocks.class)
        .run(later -> assertThat(later.getBean(Worker.class).work(7, null)).isGreaterThan(earlier));
  }

  @Test
  void operators_findNoLocks(@Autowired LockClient locks) {
    assertThat(locks.admin().list("", 10).locks()).isEmpty();
    assertThat(locks.admin().inspect(LockType.SEMAPHORE, "worker").owner()).isNull();
  }

  @Test
  void assertions_canBeDisabledForUnitTests() {
    Worker plain = new Worker();
    LockAssert.TestHelper.makeAllAssertsPass(true);
    assertThat(plain.requireLock()).isEqualTo("done");
  }

  @Test
  void assertions_failWithoutTheProxy() {
    assertThat(catchThrowable(new Worker()::requireLock)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void lead_runsTheWorkUntilTheShutdown() {
    LeaderWork work = LeaderWork.prompt();
    new ApplicationContextRunner()
        .withUserConfiguration(NoOpLocks.class)
        .run(context -> {
          LockClient locks = context.getBean(LockClient.class);
          locks.election("feed").lead(work);
          Lease term = work.awaitTerm(1);

          locks.shutdown(Duration.ofHours(1));

          assertThat(term.state()).isEqualTo(LeaseState.RELEASED);
        });
  }
}
