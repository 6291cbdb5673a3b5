package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spi.LeaseKey;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The driver keeps each request to a master that hangs, so their number must be bounded. */
class HungMasterTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Masters masters = new Masters(3);
  private final Masters.Client client = masters.client();
  private final LockClient locks = masters.locks(client);
  private final SimulatedNode hung = client.link(2);

  private void repeatForAMinute(Runnable work) {
    for (int i = 0; i < 30; i++) {
      work.run();
      masters.time.advance(SECOND.multipliedBy(2));
    }
  }

  private void assertRequestsEnd(Runnable work) {
    hung.hang();
    repeatForAMinute(work);
    repeatForAMinute(work);
    int before = hung.requests();

    repeatForAMinute(work);

    assertThat(hung.requests()).isEqualTo(before);
  }

  private Lease acquire(String name) {
    return masters.within(SECOND, locks.lock(name).acquireAsync());
  }

  private NodeStatus.State state() {
    return client.backend().status().nodes().get(2).state();
  }

  @ParameterizedTest
  @CsvSource({"2000, 0", "2001, 1"})
  void probe_isSentAfterTwoSecondsOfSilence(int silentMillis, int probes) {
    new CircuitBreaker(hung, client.context().timeouts())
        .beforeRequest(Duration.ofMillis(silentMillis));

    assertThat(hung.requests()).isEqualTo(probes);
  }

  @ParameterizedTest
  @CsvSource({"10000, false", "10001, true"})
  void breaker_opensTenSecondsAfterItsProbe(int millis, boolean isOpen) {
    CircuitBreaker breaker = new CircuitBreaker(hung, client.context().timeouts());
    hung.hang();
    breaker.beforeRequest(MINUTE);

    masters.time.advance(Duration.ofMillis(millis));

    assertThat(breaker.isOpen()).isEqualTo(isOpen);
  }

  @Test
  void renewals_end() {
    Lease lease = acquire("held");

    assertRequestsEnd(() -> assertThat(lease.state()).isEqualTo(LeaseState.HELD));
    assertThat(state()).isEqualTo(NodeStatus.State.UNREACHABLE);
  }

  @Test
  void contendedCalls_end() {
    assertRequestsEnd(() -> {
      masters.occupy(0, "job", "other", Duration.ofMillis(100));
      acquire("job").releaseAsync();
    });
  }

  @Test
  void attemptsOfOneLongWait_end() {
    masters.occupy(0, "job", "other", Duration.ofHours(1));
    var call = locks.lock("job").tryAcquireAsync(Duration.ofHours(1));

    assertRequestsEnd(() -> assertThat(call).isNotDone());
  }

  @Test
  void failingCalls_withAHungMajority_end() {
    client.link(1).hang();

    assertRequestsEnd(() -> locks.lock("job").tryAcquireAsync(Duration.ZERO));
  }

  /** The masters may run each vote and only lose its reply, so that it blocks other clients. */
  @Test
  void votes_withAHungMajority_endAfterAFewSeconds() {
    hung.hang();
    client.link(1).hang();
    var waiter = locks.lock("job").tryAcquireAsync(Duration.ofHours(1));
    masters.time.advance(SECOND.multipliedBy(8));

    assertThat(locks.lock("another").tryAcquireAsync(Duration.ZERO)).isCompletedExceptionally();
    assertThat(waiter).isNotDone();
  }

  @Test
  void repeatedReleases_end() {
    LeaseKey key = new LeaseKey("job", "ended", SECOND, Duration.ZERO);

    assertRequestsEnd(() -> client.backend().release(key));
  }

  @Test
  void release_stillFollowsAVoteThatTheMasterHasNotRead() {
    hung.hang();
    Lease lease = acquire("held");
    masters.time.advance(MINUTE);
    masters.within(SECOND, lease.releaseAsync());

    hung.resume();

    assertThat(masters.holder(2, "held")).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void master_thatContinues_isUsedAtOnce(boolean onANewConnection) {
    Lease lease = acquire("held");
    assertRequestsEnd(() -> {});

    if (onANewConnection) {
      hung.heal();
    }
    hung.resume();
    masters.time.advance(Duration.ofMillis(1));
    client.link(0).cut();

    assertThat(state()).isEqualTo(NodeStatus.State.VOTING);
    assertThat(acquire("free").isHeld()).isTrue();
    masters.time.advance(MINUTE);
    assertThat(lease.state()).isEqualTo(LeaseState.HELD);
  }
}
