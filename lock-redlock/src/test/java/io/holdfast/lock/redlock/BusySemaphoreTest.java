package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three clients with eight threads each share 16 permits on five masters, for 5 ms at a time. */
@Tag("ci")
class BusySemaphoreTest {

  private static final int CLIENTS = 3;
  private static final int THREADS = 8;
  private static final int CAPACITY = 16;
  private static final int PERMITS = 240;
  private static final Duration HOLD_TIME = Duration.ofMillis(5);

  private final Masters masters = new Masters(5);
  private final Random random = new Random(1);
  private final int[] grants = new int[CLIENTS * THREADS];

  /** The shorter delay is that of a fast network, and the longer one that of overloaded masters. */
  @ParameterizedTest
  @ValueSource(ints = {200, 5_000})
  void permit_costsEachMasterAtMost80Commands(int oneWayMicros) {
    IntSummaryStatistics granted = contend(oneWayMicros);

    assertThat(masters.servers)
        .map(master -> master.commandCount() / (double) granted.getSum())
        .allSatisfy(commands -> assertThat(commands).isBetween(1.0, 80.0));
  }

  @Test
  void permits_areSharedEvenlyAmongTheThreads() {
    IntSummaryStatistics granted = contend(200);

    assertThat(granted.getMax() - granted.getMin()).isLessThanOrEqualTo(3);
  }

  @Test
  void refusedWaiter_undoesNothingOnTheMastersThatRefuseLast() {
    masters.within(HOLD_TIME, onlyPermit(masters.client()).acquireAsync());
    Masters.Client client = masters.client();
    client.link(0).delays(Duration.ofMillis(1), Duration.ZERO);

    onlyPermit(client).acquireAsync();
    masters.time.advance(HOLD_TIME);

    assertThat(client.link(0).requests()).as("a read and a vote").isEqualTo(2);
  }

  @Test
  void refusedWaiter_whileAMasterHangs_isServedRightAfterTheRelease() {
    Lease holder = masters.within(HOLD_TIME, onlyPermit(masters.client()).acquireAsync());
    Masters.Client client = masters.client();
    client.link(0).hang();
    var waiter = onlyPermit(client).acquireAsync();
    masters.time.advance(HOLD_TIME);

    holder.releaseAsync();

    assertThat(masters.within(HOLD_TIME, waiter).isHeld()).isTrue();
  }

  @Test
  void refusedWaiter_undoesAVoteThatArrivesLate_andKeepsItsPlaceOnThatMaster() {
    Masters.Client client = waiterWhoseLastMasterGrants();

    masters.time.advance(HOLD_TIME);

    assertThat(client.link(0).server().command("EXISTS", "holdfast:{x}:permits")).contains(":0");
    assertThat(client.link(0).server().command("EXISTS", "holdfast:{x}:permits:waiters"))
        .contains(":1");
  }

  @Test
  void refusedWaiter_undoesAVoteWhoseReplyIsLost() {
    Masters.Client client = waiterWhoseLastMasterGrants();
    masters.time.advance(Duration.ofMillis(2));
    client.link(0).resetRequests();

    client.link(0).timeOut();

    assertThat(client.link(0).requests()).as("the undo").isEqualTo(1);
  }

  /** Starts a waiter for a permit that is held on all masters except the first, which is slow. */
  private Masters.Client waiterWhoseLastMasterGrants() {
    masters.within(HOLD_TIME, onlyPermit(masters.client()).acquireAsync());
    masters.time.advance(HOLD_TIME);
    masters.servers.get(0).command("DEL", "holdfast:{x}:permits");
    Masters.Client client = masters.client();
    client.link(0).delays(Duration.ZERO, Duration.ofMillis(3));
    onlyPermit(client).acquireAsync();
    return client;
  }

  private DistributedLock onlyPermit(Masters.Client client) {
    return masters.locks(client).semaphore("x", 1).permit();
  }

  @Test
  void simultaneousWaiters_ofOneClient_shareOneReadOfTheSlots() {
    Masters.Client client = masters.client();
    DistributedLock permit = masters.locks(client).semaphore("x", CAPACITY).permit();

    var leases = Stream.generate(permit::acquireAsync).limit(THREADS).toList();
    masters.time.advance(HOLD_TIME);

    assertThat(leases).allSatisfy(lease -> assertThat(lease).isCompleted());
    assertThat(client.link(0).requests()).isEqualTo(1 + THREADS);
  }

  @Test
  void simultaneousWaiters_ofOneClient_areServedInTheOrderOfTheirCalls() {
    DistributedLock permit = masters.locks(masters.client()).semaphore("x", 1).permit();
    List<Integer> served = new ArrayList<>();

    for (int call : List.of(1, 2, 3, 4)) {
      permit
          .acquireAsync()
          .thenAccept(lease -> {
            served.add(call);
            masters.time.schedule(HOLD_TIME, lease::releaseAsync);
          });
    }
    masters.time.advance(HOLD_TIME.multipliedBy(10));

    assertThat(served).containsExactly(1, 2, 3, 4);
  }

  @Test
  void waiters_whoseSharedReadFails_areServedLater() {
    Masters.Client client = masters.client();
    DistributedLock permit = masters.locks(client).semaphore("x", CAPACITY).permit();
    var leases = Stream.generate(permit::acquireAsync).limit(2).toList();

    client.each(SimulatedNode::cut);
    client.each(SimulatedNode::heal);
    masters.time.advance(Duration.ofSeconds(1));

    assertThat(leases).allSatisfy(lease -> assertThat(lease).isCompleted());
  }

  @Test
  void waiter_thatJoinsAReadJustBeforeItTimesOut_keepsItsOwnTimeout() {
    Masters.Client client = masters.client();
    DistributedLock permit = masters.locks(client).semaphore("x", CAPACITY).permit();
    Duration waitTime = Duration.ofMillis(300);
    client.each(link -> link.delays(Duration.ofMillis(1_300), Duration.ZERO));
    permit.tryAcquireAsync(waitTime);
    client.each(link -> link.delays(Duration.ZERO, Duration.ZERO));
    masters.time.advance(Duration.ofMillis(800));

    var second = permit.tryAcquireAsync(waitTime);

    assertThat(masters.within(Duration.ofSeconds(1), second)).isPresent();
  }

  /** Runs the threads, and returns how many permits each of them got. */
  private IntSummaryStatistics contend(int oneWayMicros) {
    for (int client = 0; client < CLIENTS; client++) {
      Masters.Client links = masters.client();
      varyDelays(links, oneWayMicros);
      DistributedLock permit = masters.locks(links).semaphore("x", CAPACITY).permit();
      for (int thread = 0; thread < THREADS; thread++) {
        acquireRepeatedly(permit, client * THREADS + thread);
      }
    }
    while (Arrays.stream(grants).sum() < PERMITS) {
      masters.time.advance(HOLD_TIME);
    }
    return Arrays.stream(grants).summaryStatistics();
  }

  /** Keeps changing the delays, so that the masters receive the requests in different orders. */
  private void varyDelays(Masters.Client client, int meanMicros) {
    client.each(link -> link.delays(around(meanMicros), around(meanMicros)));
    masters.time.schedule(around(meanMicros), () -> varyDelays(client, meanMicros));
  }

  private Duration around(int micros) {
    return Duration.ofNanos(random.nextLong(micros * 500L, micros * 1_500L));
  }

  private void acquireRepeatedly(DistributedLock permit, int thread) {
    permit
        .acquireAsync()
        .thenAccept(lease -> {
          grants[thread]++;
          masters.time.schedule(
              HOLD_TIME,
              () -> lease.releaseAsync().thenRun(() -> acquireRepeatedly(permit, thread)));
        });
  }
}
