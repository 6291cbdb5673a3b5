package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.LEASE;
import static io.holdfast.lock.redis.lua.Request.NAME;
import static io.holdfast.lock.spi.Renewal.Shortening.ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Leader;
import io.holdfast.lock.redis.testing.ManualClockServer.Message;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The leader of an election and its term, as observers see them. */
class LeaderTermTest extends ScriptFixture {

  private final String watchers = lock + ":watchers";
  private final Message news = new Message(d.inbox(), "news " + watchers);

  LeaderTermTest() {
    super(LockKind.LEADERSHIP);
  }

  @Test
  void leader_isTheHolder_andItsTermIsItsToken() {
    setCounter(HIGH_TOKEN);
    long term = hold(a);
    hold(b.on("other"));

    assertThat(observe(d, 0)).contains(new Leader("a", term));
    assertThat(storedKeys()).doesNotContain(watchers);
  }

  @Test
  void leader_hasTheWholeNameOfItsOwner() {
    String end = Long.toString(redis.clockMicros() + 1_000);
    redis.command("ZADD", lock, end, "1 token@user@host", "1", "#", "-7", "!");

    assertThat(observe(d, 0)).contains(new Leader("user@host", 7));
  }

  @Test
  void repeatedRequest_keepsTheTerm() {
    long term = hold(a);
    advance(1);

    assertThat(hold(a)).isEqualTo(term);
    assertThat(observe(d, 0)).contains(new Leader("a", term));
  }

  @Test
  void handover_startsANewTerm() {
    hold(a);
    enqueue(b, c);
    setCounter(HIGH_TOKEN);

    release(a);

    assertThat(observe(d, 0)).contains(new Leader("b", HIGH_TOKEN + 1));
    assertThat(waiters()).containsExactly("c");
  }

  @Test
  void expiredLeader_isNotReported() {
    hold(a);
    renew(renewal(a, 5_000, ALWAYS));
    advance(5_000);

    assertThat(observe(d, 0)).isEmpty();
  }

  @Test
  void observer_reservesAnExpiredLeadershipForTheFirstCandidate() {
    hold(a);
    enqueue(b);
    advance(LEASE);

    observe(d, 0);

    assertThat(remaining(b)).isEqualTo(500);
    assertThat(redis.takeMessages()).containsExactly(retryTo(b));
  }

  @Test
  void observer_givesTheNextTermToTheFirstLiveCandidate() {
    hold(a);
    enqueue(b, c);
    redis.unsubscribe(b.inbox());
    setCounter(HIGH_TOKEN);
    advance(LEASE);

    assertThat(observe(d, 0)).contains(new Leader("c", HIGH_TOKEN + 1));
  }

  @Test
  void observer_isNotifiedWhenATermBeginsAndEnds() {
    observe(d, 5_000);

    hold(a);
    assertThat(redis.takeMessages()).containsExactly(news);
    release(a);
    assertThat(redis.takeMessages()).containsExactly(news);
  }

  @Test
  void subscription_isExtendedButNeverShortened() {
    observe(d, 1_000);
    observe(d, 9_000);
    observe(d, 1_000);
    advance(8_999);
    observe(b, 5_000);
    observe(c, 5_000);

    hold(a);

    assertThat(redis.takeMessages()).hasSize(3).contains(news);
  }

  @Test
  void subscriptions_expire() {
    observe(c, 1_000);
    observe(d, 9_000);
    advance(1_000);

    observe(d, 1_000);

    assertThat(redis.command("ZRANGE", watchers, "0", "-1")).containsExactly(d.inbox());
    assertThat(ttl(watchers)).isEqualTo(8_000);
  }

  private Optional<Leader> observe(Request client, long millis) {
    return result(synchronizers(client).leader(NAME, Duration.ofMillis(millis)));
  }
}
