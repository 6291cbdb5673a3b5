package io.holdfast.lock.redis.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.internal.failover.Session.Identity;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.lock.testkit.VirtualRuntime;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostWatchTest {

  private static final InetSocketAddress OLD = address(1);
  private static final InetSocketAddress NEW = address(2);
  private static final InetSocketAddress DEAD = address(3);
  private static final String TWO_MASTERS =
      "two independent masters, at 127.0.0.1:1 and 127.0.0.1:2";

  private final VirtualRuntime time = new VirtualRuntime();
  private final List<InetSocketAddress> moves = new ArrayList<>();
  private final List<InetSocketAddress> probes = new ArrayList<>();
  private Supplier<CompletionStage<List<InetSocketAddress>>> lookup;
  private CompletionStage<HostWatch.Probe> probe = reaching(Identity.OTHER);
  private boolean isHealthy = true;
  private Watched session = new Watched();
  private HostWatch watch = new HostWatch(session, OLD, time, null);

  private final class Watched implements HostWatch.Connection {
    private boolean isInUse = true;

    @Override
    public boolean isInUse() {
      return isInUse;
    }

    @Override
    public CompletionStage<List<InetSocketAddress>> lookUp() {
      return lookup.get();
    }

    @Override
    public CompletionStage<HostWatch.Probe> probe(InetSocketAddress address) {
      probes.add(address);
      return address.equals(DEAD) ? new CompletableFuture<>() : probe;
    }

    @Override
    public CompletionStage<Boolean> isHealthy() {
      return CompletableFuture.completedStage(isHealthy);
    }

    @Override
    public void moveTo(InetSocketAddress master) {
      moves.add(master);
      isInUse = false;
    }
  }

  @BeforeEach
  void start() {
    pointAt(NEW);
    watch.start();
  }

  private static InetSocketAddress address(int port) {
    return new InetSocketAddress(NetUtil.LOCALHOST4, port);
  }

  private static CompletionStage<HostWatch.Probe> reaching(Identity identity) {
    return CompletableFuture.completedStage(new HostWatch.Probe(NEW, identity));
  }

  private void pointAt(InetSocketAddress... addresses) {
    lookup = () -> CompletableFuture.completedStage(List.of(addresses));
  }

  @Test
  void anotherMaster_isFollowedWithinNineSeconds() {
    time.advance(Duration.ofSeconds(9));

    assertThat(moves).containsExactly(NEW);
  }

  @Test
  void anotherMaster_behindAnAddressThatDropsPackets_isFollowed() {
    pointAt(DEAD, NEW);

    time.advance(Duration.ofSeconds(10));

    assertThat(moves).containsExactly(NEW);
  }

  @Test
  void unhealthyMaster_isLeftAtTheFirstAnswer() {
    isHealthy = false;

    time.advance(HostWatch.INTERVAL);

    assertThat(moves).containsExactly(NEW);
  }

  @Test
  void masterThatFailsDuringTheConfirmation_isLeftBeforeItsEnd() {
    time.advance(HostWatch.INTERVAL);

    isHealthy = false;
    time.advance(Duration.ofMillis(500));

    assertThat(moves).containsExactly(NEW);
  }

  @Test
  void wrongAnswer_thatIsCachedForFiveSeconds_isNotFollowed() {
    time.advance(HostWatch.INTERVAL.plusSeconds(5));

    pointAt(OLD);
    time.advance(Duration.ofHours(1));

    assertThat(moves).isEmpty();
  }

  @Test
  void answersThatAlternateEachSecond_areNotFollowed() {
    for (int second = 0; second < 600; second++) {
      pointAt(second % 2 == 0 ? NEW : OLD);
      time.advance(Duration.ofSeconds(1));
    }

    assertThat(moves).isEmpty();
  }

  /** A cache keeps the answer from its arrival on. */
  @Test
  void wrongAnswer_thatIsSlowAndThenCached_isNotFollowed() {
    CompletableFuture<List<InetSocketAddress>> slow = new CompletableFuture<>();
    lookup = () -> slow;
    time.advance(HostWatch.INTERVAL.plusSeconds(4));

    slow.complete(List.of(NEW));
    time.advance(HostWatch.CONFIRMATION_TIME);

    assertThat(moves).isEmpty();
  }

  @Test
  void lookupThatBeganDuringTheConfirmation_doesNotEndIt() {
    time.advance(HostWatch.INTERVAL);
    CompletableFuture<List<InetSocketAddress>> slow = new CompletableFuture<>();
    lookup = () -> slow;
    time.advance(Duration.ofSeconds(10));

    slow.complete(List.of(NEW));

    assertThat(moves).isEmpty();
  }

  @Test
  void failedLookups_confirmNoAnswer() {
    time.advance(HostWatch.INTERVAL);

    lookup = () -> CompletableFuture.failedStage(new UnknownHostException());
    time.advance(Duration.ofHours(1));

    assertThat(moves).isEmpty();
  }

  @Test
  void reconnectsToTheOldMaster_doNotRestartTheConfirmation() {
    for (int second = 0; second < 7 && moves.isEmpty(); second++) {
      session.isInUse = false;
      session = new Watched();
      watch = new HostWatch(session, OLD, time, watch);
      watch.startNow();
      time.advance(Duration.ofSeconds(1));
    }

    assertThat(moves).containsExactly(NEW);
  }

  @Test
  void sessionAtAnotherAddress_doesNotContinueTheConfirmation() {
    time.advance(HostWatch.INTERVAL.plusSeconds(4));
    session.isInUse = false;

    new HostWatch(new Watched(), DEAD, time, watch).startNow();
    time.advance(Duration.ofSeconds(4));

    assertThat(moves).isEmpty();
  }

  @Test
  void probeThatFailsAtTheEndOfTheConfirmation_startsItAgain() {
    time.advance(HostWatch.INTERVAL);
    probe = CompletableFuture.failedStage(new IOException());
    time.advance(Duration.ofMinutes(1));

    probe = reaching(Identity.OTHER);
    time.advance(HostWatch.CONFIRMATION_TIME);

    assertThat(moves).isEmpty();
  }

  @Test
  void follow_anotherMaster_needsNoConfirmation() {
    watch.follow(NEW);

    assertThat(moves).containsExactly(NEW);
  }

  @Test
  void follow_anotherAddressOfTheSameServer_stays() {
    probe = reaching(Identity.SAME);

    watch.follow(NEW);

    assertThat(moves).isEmpty();
  }

  @Test
  void unchangedName_opensNoConnection() {
    pointAt(OLD);

    time.advance(Duration.ofHours(1));

    assertThat(probes).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newAddressOfTheSameServer_isProbedOnce(boolean isAdditional) {
    probe = reaching(Identity.SAME);
    pointAt(isAdditional ? new InetSocketAddress[] {NEW, OLD} : new InetSocketAddress[] {NEW});

    time.advance(Duration.ofHours(1));

    assertThat(probes).containsExactly(NEW);
    assertThat(moves).isEmpty();
  }

  @Test
  void answerWithTwoMasters_isLoggedOnce_andNotFollowed() {
    pointAt(NEW, OLD);

    assertThat(errorsWithin(Duration.ofHours(1))).hasSize(1);
    assertThat(moves).isEmpty();
  }

  @Test
  void additionalMaster_thatCannotBeIdentified_isNotLogged() {
    probe = reaching(Identity.UNKNOWN);
    pointAt(NEW, OLD);

    assertThat(errorsWithin(Duration.ofHours(1))).isEmpty();
  }

  @Test
  void additionalReplica_isProbedTwiceAMinute() {
    probe = CompletableFuture.failedStage(new IOException());
    pointAt(NEW, OLD);

    time.advance(Duration.ofMinutes(10));

    assertThat(probes).hasSize(20);
  }

  @Test
  void additionalReplica_thatIsPromoted_isLogged() {
    probe = CompletableFuture.failedStage(new IOException());
    pointAt(NEW, OLD);
    time.advance(HostWatch.INTERVAL);

    probe = reaching(Identity.OTHER);

    assertThat(errorsWithin(HostWatch.PROBE_INTERVAL)).hasSize(1);
  }

  private List<String> errorsWithin(Duration duration) {
    try (ExpectedErrors errors = ExpectedErrors.with(TWO_MASTERS)) {
      time.advance(duration);
      return errors.messages();
    }
  }

  @Test
  void failedLookup_isRepeated() {
    lookup = () -> CompletableFuture.failedStage(new UnknownHostException());

    assertMovesOnlyAfterRecovery();
  }

  @Test
  void lookupThatThrows_isRepeated() {
    lookup =
        () -> {
          throw new IllegalStateException();
        };

    assertMovesOnlyAfterRecovery();
  }

  @Test
  void lookupThatHangs_isRepeated() {
    lookup = CompletableFuture::new;

    assertMovesOnlyAfterRecovery();
  }

  @Test
  void failedProbe_isRepeated() {
    probe = CompletableFuture.failedStage(new IOException());

    assertMovesOnlyAfterRecovery();
  }

  private void assertMovesOnlyAfterRecovery() {
    time.advance(Duration.ofHours(1));
    assertThat(moves).isEmpty();

    pointAt(NEW);
    probe = reaching(Identity.OTHER);
    time.advance(HostWatch.TIMEOUT.plusSeconds(9));
    assertThat(moves).containsExactly(NEW);
  }

  @Test
  void sessionThatEndsDuringALookup_opensNoConnection_andLeavesNoTimer() {
    CompletableFuture<List<InetSocketAddress>> late = new CompletableFuture<>();
    lookup = () -> late;
    time.advance(HostWatch.INTERVAL);

    session.isInUse = false;
    late.complete(List.of(NEW));

    assertThat(probes).isEmpty();
    assertThat(time.pending()).isZero();
  }
}
