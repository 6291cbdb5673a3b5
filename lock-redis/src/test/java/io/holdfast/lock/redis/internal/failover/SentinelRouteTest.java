package io.holdfast.lock.redis.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.internal.failover.SentinelRoute.MasterAddress;
import io.holdfast.lock.testkit.VirtualRuntime;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which master a client believes when two Sentinels are late, disagree or fail. */
class SentinelRouteTest {

  private static final MasterAddress OUTDATED = new MasterAddress("outdated", 6379, 4, "a");
  private static final MasterAddress KNOWN = new MasterAddress("known", 6379, 5, "b");
  private static final MasterAddress PROMOTED = new MasterAddress("promoted", 6379, 6, "c");

  /** From a Sentinel that has not read the run ID, so it may be a spelling of the known master. */
  private static final MasterAddress UNCLEAR = new MasterAddress("unclear", 6379, 5, "");

  private final VirtualRuntime time = new VirtualRuntime();
  private final TwoSentinels sentinels = new TwoSentinels();
  private final SentinelRoute route =
      new SentinelRoute(
          RedisURI.create("redis://any"),
          "the Sentinels",
          uri ->
              new Route.Destination(uri.getHost(), CompletableFuture::new, CompletableFuture::new),
          sentinels,
          time);
  private int moves;

  private static final class TwoSentinels implements SentinelRoute.Sentinels {
    final List<CompletableFuture<MasterAddress>> unanswered = new ArrayList<>();
    Runnable onEvent;

    @Override
    public void start(Runnable listener) {
      onEvent = listener;
    }

    @Override
    public List<CompletionStage<MasterAddress>> query() {
      List<CompletableFuture<MasterAddress>> replies =
          List.of(new CompletableFuture<>(), new CompletableFuture<>());
      unanswered.addAll(replies);
      return List.copyOf(replies);
    }

    @Override
    public void close() {}
  }

  @BeforeEach
  void findTheMaster() {
    route.onMoved(() -> moves++);
    find();
    reply(KNOWN, KNOWN);
  }

  private CompletionStage<String> find() {
    return route.find().thenApply(Route.Destination::address);
  }

  /** Answers the oldest questions. */
  private void reply(MasterAddress... masters) {
    for (MasterAddress master : masters) {
      assertThat(sentinels.unanswered).as("questions to the Sentinels").isNotEmpty();
      sentinels.unanswered.remove(0).complete(master);
    }
  }

  @Test
  void failover_isReportedAtTheFirstReply() {
    sentinels.onEvent.run();

    reply(PROMOTED);

    assertThat(moves).isOne();
    assertThat(route.leadsTo("known")).isFalse();
  }

  /** The connection that waits for replicas shares the route. */
  @Test
  void failover_isReportedToEachListener() {
    route.onMoved(() -> moves++);
    sentinels.onEvent.run();

    reply(PROMOTED);

    assertThat(moves).isEqualTo(2);
  }

  @Test
  void outdatedSentinel_thatRepliesFirst_isNotFollowed() {
    CompletionStage<String> found = find();

    reply(OUTDATED, KNOWN);

    assertThat(found).isCompletedWithValue("known");
  }

  @Test
  void unclearReply_thatComesFirst_isNotFollowed() {
    CompletionStage<String> found = find();

    reply(UNCLEAR, KNOWN);

    assertThat(found).isCompletedWithValue("known");
  }

  @Test
  void unclearReplies_ofAllSentinels_areAMove() {
    sentinels.onEvent.run();

    reply(UNCLEAR, UNCLEAR);

    assertThat(moves).isOne();
    assertThat(route.leadsTo("known")).isFalse();
  }

  @Test
  void sentinelsThatWereSetUpAgain_leadToTheMasterWithTheirHighestEpoch() {
    CompletionStage<String> found = find();

    reply(new MasterAddress("new", 6379, 1, "d"), new MasterAddress("old", 6379, 0, "e"));

    assertThat(found).isCompletedWithValue("new");
    assertThat(route.leadsTo("new")).isTrue();
  }

  @Test
  void find_aSecondAfterAFailover_asksAgain() {
    sentinels.onEvent.run();
    reply(PROMOTED, PROMOTED);
    time.advance(Duration.ofSeconds(1));

    CompletionStage<String> found = find();
    reply(new MasterAddress("next", 6379, 7, "d"));

    assertThat(found).isCompletedWithValue("next");
  }

  /** The replies may be older than the event. */
  @Test
  void event_duringAQuery_causesAnotherQuery() {
    sentinels.onEvent.run();
    sentinels.onEvent.run();

    reply(KNOWN, KNOWN, PROMOTED);

    assertThat(moves).isOne();
  }

  @Test
  void sentinel_thatFailsAfterAnEvent_isAskedAgain() {
    sentinels.onEvent.run();
    reply(KNOWN);
    sentinels
        .unanswered
        .remove(0)
        .completeExceptionally(BackendException.transientFailure("cut", null));

    time.advance(Duration.ofSeconds(1));
    reply(KNOWN, PROMOTED);

    assertThat(moves).isOne();
  }

  @Test
  void sentinel_thatIsUnclearAfterAnEvent_isAskedUntilItIsClear() {
    sentinels.onEvent.run();
    reply(KNOWN, UNCLEAR);
    time.advance(Duration.ofSeconds(1));
    reply(KNOWN, UNCLEAR);

    time.advance(Duration.ofSeconds(1));
    reply(KNOWN, PROMOTED);

    assertThat(moves).isOne();
  }
}
