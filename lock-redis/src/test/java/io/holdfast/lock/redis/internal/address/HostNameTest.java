package io.holdfast.lock.redis.internal.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.testkit.VirtualRuntime;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The order of a name's addresses, and when it is looked up. */
class HostNameTest {

  private static final InetSocketAddress NAME = InetSocketAddress.createUnresolved("locks.test", 1);
  private static final InetSocketAddress FIRST = new InetSocketAddress(NetUtil.LOCALHOST4, 1);
  private static final InetSocketAddress SECOND = new InetSocketAddress(NetUtil.LOCALHOST4, 2);
  private static final InetSocketAddress THIRD = new InetSocketAddress(NetUtil.LOCALHOST4, 3);
  private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

  private final VirtualRuntime time = new VirtualRuntime();
  private final HostNames names = new HostNames();
  private final KnownAddresses known = names.get(NAME);
  private final HostName name = in(names);
  private CompletionStage<List<InetSocketAddress>> answer =
      CompletableFuture.completedStage(List.of(FIRST, SECOND));
  private int lookups;

  private HostName in(HostNames table) {
    return new HostName(
        NAME,
        table,
        () -> {
          lookups++;
          return answer;
        },
        time);
  }

  @BeforeEach
  void beginAPeriod() {
    time.advance(Duration.ofNanos(Math.floorMod(-time.nanoTime(), 30 * SECOND_NANOS)));
  }

  private List<InetSocketAddress> addresses() {
    return name.lookUp().toCompletableFuture().join();
  }

  private void answerLater(CompletionStage<List<InetSocketAddress>> next) {
    answer = next;
    time.advance(Duration.ofSeconds(3));
  }

  /** Returns the number of lookups while the action runs every 100 ms. */
  private int lookupsIn(int seconds, Runnable action) {
    int before = lookups;
    for (int i = 0; i < seconds * 10; i++) {
      action.run();
      time.advance(Duration.ofMillis(100));
    }
    return lookups - before;
  }

  private void failAndLookUp() {
    name.failed(FIRST);
    var _ = name.lookUp();
  }

  @Test
  void addressThatHasFailed_comesLast() {
    addresses();

    name.failed(FIRST);

    assertThat(addresses()).containsExactly(SECOND, FIRST);
  }

  @Test
  void addressThatHasWorked_staysFirstInAnotherAnswer() {
    addresses();
    name.reporting(CompletableFuture::completedStage).apply(SECOND);
    time.advance(Duration.ofSeconds(7));

    answerLater(CompletableFuture.completedStage(List.of(THIRD, SECOND)));

    assertThat(addresses()).containsExactly(SECOND, THIRD);
  }

  @Test
  void nameThatWorks_isLookedUpEveryTenSeconds() {
    assertThat(lookupsIn(60, () -> name.connect(CompletableFuture::completedStage))).isEqualTo(6);
  }

  @Test
  void nameOfAClusterNode_isLookedUpEachSecond_exceptInALongOutage() {
    name.connect(CompletableFuture::completedStage);
    time.advance(Duration.ofSeconds(3));
    assertThat(lookupsIn(6, name::addresses)).isEqualTo(6);

    lookupsIn(6, this::failAndLookUp);
    Runnable reconnect =
        () -> {
          name.failed(FIRST);
          var _ = name.addresses();
        };
    assertThat(lookupsIn(60, reconnect)).isEqualTo(20);
  }

  @Test
  void nameThatWorks_whileDnsFails_isLookedUpEveryThreeSeconds() {
    name.connect(CompletableFuture::completedStage);
    time.advance(Duration.ofSeconds(27));
    answerLater(CompletableFuture.failedStage(new UnknownHostException()));

    assertThat(lookupsIn(60, name::lookUp)).isEqualTo(20);
  }

  @Test
  void nameWithoutAConnectionYet_isLookedUpEveryThreeSeconds() {
    assertThat(lookupsIn(60, name::lookUp)).isEqualTo(20);
  }

  @Test
  void outage_hasALookupEachSecond_andThenTheIdleRate() {
    assertThat(lookupsIn(6, this::failAndLookUp)).isEqualTo(6);
    assertThat(lookupsIn(60, this::failAndLookUp)).isEqualTo(20);
  }

  @Test
  void nextOutage_hasALookupEachSecondAgain() {
    lookupsIn(60, this::failAndLookUp);

    time.advance(Duration.ofSeconds(3));

    assertThat(lookupsIn(6, this::failAndLookUp)).isEqualTo(6);
  }

  @Test
  void unknownName_hasALookupEachSecond_andThenTheIdleRate() {
    answer = CompletableFuture.failedStage(new UnknownHostException());

    assertThat(lookupsIn(6, name::lookUp)).isEqualTo(6);
    assertThat(lookupsIn(60, name::lookUp)).isEqualTo(20);
  }

  @Test
  void lookupsThatHang_doNotPreventLaterOnes() {
    answer = new CompletableFuture<>();
    var _ = name.lookUp();

    answerLater(CompletableFuture.completedStage(List.of(THIRD)));

    assertThat(addresses()).containsExactly(THIRD);
  }

  @Test
  void lookUpAgain_waitsForTheNextSecond_andGetsTheNewAnswer() {
    addresses();
    answer = CompletableFuture.completedStage(List.of(THIRD));

    CompletionStage<List<InetSocketAddress>> again = name.lookUpAgain();
    time.advance(Duration.ofMillis(999));
    assertThat(again).isNotDone();
    time.advance(Duration.ofMillis(1));

    assertThat(again).isCompletedWithValue(List.of(THIRD));
  }

  @Test
  void lookUpAgain_inAnOutage_acceptsOnlyALookupSinceItsBeginning() {
    addresses();
    time.advance(Duration.ofMillis(1));
    name.failed(FIRST);
    assertThat(name.lookUpAgain()).isNotDone();

    time.advance(Duration.ofSeconds(1));

    assertThat(name.lookUpAgain()).isCompleted();
    assertThat(lookups).isEqualTo(2);
  }

  @Test
  void addresses_whileDnsHangs_areThePreviousOnesAfterASecond() {
    addresses();
    answerLater(new CompletableFuture<>());

    CompletionStage<List<InetSocketAddress>> previous = name.addresses();
    time.advance(Duration.ofSeconds(1));

    assertThat(previous).isCompletedWithValue(List.of(FIRST, SECOND));
  }

  @Test
  void connect_whenDnsAndThePreviousAddressesFail_reportsDns() {
    addresses();
    answerLater(CompletableFuture.failedStage(new UnknownHostException()));
    List<InetSocketAddress> tried = new ArrayList<>();

    CompletionStage<InetSocketAddress> connected =
        name.connect(
            CompletableFuture::completedStage,
            previous -> {
              tried.add(previous);
              return CompletableFuture.failedStage(new IllegalStateException());
            });

    assertThat(tried).containsExactly(FIRST, SECOND);
    assertThat(connected)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(UnknownHostException.class);
  }

  @Test
  void attemptsToStart_thatFail_shareTheirLookups() {
    Object network = new Object();
    Runnable attempt =
        () ->
            assertThatThrownBy(() ->
                    HostNames.inAttempt(
                        network,
                        table -> {
                          var _ = in(table).lookUp();
                          throw new IllegalStateException("refused");
                        }))
                .hasMessage("refused");

    assertThat(lookupsIn(60, attempt)).isEqualTo(20);
  }

  @Test
  void clientsThatHaveStarted_shareNothing() {
    Object network = new Object();

    HostNames first = HostNames.inAttempt(network, table -> table);

    assertThat(HostNames.<HostNames>inAttempt(network, table -> table)).isNotSameAs(first);
  }

  private void timeOutAtTheFirstAddress() {
    InetSocketAddress first = known.addresses().get(0);
    for (int connection = 0; connection < 3; connection++) {
      name.failed(first);
    }
  }

  @Test
  void parallelConnections_countAsOneAttempt() {
    addresses();

    timeOutAtTheFirstAddress();

    assertThat(names.extraNanos()).isEqualTo(2 * SECOND_NANOS);
  }

  @Test
  void nameWithOneAddress_getsNoExtraTime() {
    answer = CompletableFuture.completedStage(List.of(FIRST));
    addresses();

    timeOutAtTheFirstAddress();

    assertThat(names.extraNanos()).isZero();
  }

  @Test
  void patience_followsTheLastHandshake() {
    known.replied(FIRST, 3 * SECOND_NANOS);
    assertThat(known.patienceNanos(FIRST)).isEqualTo(6 * SECOND_NANOS);

    known.replied(FIRST, 1);

    assertThat(known.patienceNanos(FIRST)).isEqualTo(SECOND_NANOS);
  }
}
