package io.holdfast.lock.redis.internal.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.testkit.VirtualRuntime;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Which addresses an attempt tries, and when. An address without a result drops packets. */
class AddressChooserTest {

  private static final InetSocketAddress LAST_GOOD = new InetSocketAddress(NetUtil.LOCALHOST4, 1);
  private static final InetSocketAddress FIRST = new InetSocketAddress(NetUtil.LOCALHOST4, 2);
  private static final InetSocketAddress SECOND = new InetSocketAddress(NetUtil.LOCALHOST4, 3);
  private static final Duration LONG = Duration.ofHours(1);

  private final VirtualRuntime time = new VirtualRuntime();
  private final AddressChooser chooser = new AddressChooser(time);
  private final Map<InetSocketAddress, CompletableFuture<Void>> results = new HashMap<>();
  private final List<InetSocketAddress> tried = new ArrayList<>();

  private CompletableFuture<Void> result(InetSocketAddress address) {
    return results.computeIfAbsent(address, any -> new CompletableFuture<>());
  }

  private void refuse(InetSocketAddress address) {
    result(address).completeExceptionally(BackendException.transientFailure("refused", null));
  }

  private CompletableFuture<Void> connect(
      InetSocketAddress lastGood, CompletionStage<List<InetSocketAddress>> answer) {
    return chooser
        .connect(
            lastGood,
            answer,
            address -> {
              tried.add(address);
              return result(address);
            })
        .toCompletableFuture();
  }

  private static CompletionStage<List<InetSocketAddress>> answer(InetSocketAddress... addresses) {
    return CompletableFuture.completedStage(List.of(addresses));
  }

  @Test
  void firstAddress_thatAccepts_isTheOnlyOneTried() {
    result(FIRST).complete(null);

    assertThat(connect(null, answer(FIRST, SECOND))).isCompleted();

    time.advance(LONG);
    assertThat(tried).containsExactly(FIRST);
  }

  @Test
  void firstAddress_thatRefuses_causesNoDelay() {
    refuse(FIRST);
    result(SECOND).complete(null);

    assertThat(connect(null, answer(FIRST, SECOND))).isCompleted();
  }

  @Test
  void firstAddress_thatDropsPackets_hasAHeadStart() {
    result(SECOND).complete(null);

    CompletableFuture<Void> attempt = connect(null, answer(FIRST, SECOND));
    assertThat(tried).containsExactly(FIRST);
    time.advance(Duration.ofMillis(250));

    assertThat(attempt).isCompleted();
  }

  @Test
  void allAddressesFail_reportsTheFailureThatNeedsACorrection() {
    refuse(FIRST);
    result(SECOND).completeExceptionally(BackendException.permanentFailure("WRONGPASS", null));

    assertThat(connect(null, answer(FIRST, SECOND)))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("WRONGPASS");
  }

  @Test
  void lastGoodAddress_needsNoLookup() {
    result(LAST_GOOD).complete(null);

    assertThat(connect(LAST_GOOD, new CompletableFuture<>())).isCompleted();
  }

  @Test
  void lastGoodAddress_thatRefuses_causesNoDelay() {
    refuse(LAST_GOOD);
    result(FIRST).complete(null);

    assertThat(connect(LAST_GOOD, answer(FIRST))).isCompleted();
  }

  @Test
  void lastGoodAddress_thatIsInTheAnswer_isTriedOnce() {
    var _ = connect(LAST_GOOD, answer(LAST_GOOD, FIRST));

    time.advance(LONG);

    assertThat(tried).containsExactly(LAST_GOOD, FIRST);
  }

  @Test
  void lastGoodAddress_thatDropsPackets_doesNotHoldUpTheRetry() {
    refuse(FIRST);

    CompletableFuture<Void> attempt = connect(LAST_GOOD, answer(FIRST));
    time.advance(Duration.ofMillis(250));

    assertThat(attempt).isCompletedExceptionally();
  }

  @Test
  void lastGoodAddress_thatDropsPackets_delaysOnlyTheFirstAttempt() {
    var _ = connect(LAST_GOOD, CompletableFuture.failedStage(new UnknownHostException()));
    result(FIRST).complete(null);

    assertThat(connect(LAST_GOOD, answer(FIRST))).isCompleted();
    assertThat(tried).containsExactly(LAST_GOOD, FIRST);
  }
}
