package io.holdfast.lock.redlock;

import static io.holdfast.lock.spi.LockKind.READ;
import static io.holdfast.lock.spi.LockKind.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spi.JobUpdate;
import io.holdfast.lock.spi.LockKind;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What a master stores for read-write locks, semaphores and jobs. Clients of all versions share
 * these keys, so an expected value here must never change.
 */
class QuorumFormatTest extends SharedLocksFixture {

  private static String withoutTimes(List<String> words) {
    return String.join(" | ", words).replaceAll("\\d{16}", "TIME");
  }

  private String members(String key) {
    return withoutTimes(strings(0, "ZRANGE", key, "0", "-1", "WITHSCORES"));
  }

  @Test
  void writer() {
    vote(attempt(WRITE, "a", 3));

    assertThat(members("holdfast:{x}:rw"))
        .isEqualTo(
            "! | -TIME | # | 2147483647 | [] 2147483647 a.3@client1 | 4436491843"
                + " | 2147483647 a.3@client1 | TIME");
  }

  @Test
  void permits() {
    vote(attempt(LockKind.permits(2, 40), "a", 1, 0, 34));

    assertThat(members("holdfast:{x}:permits"))
        .isEqualTo(
            "! | -TIME | 1 | -4 | 0 | -1 | # | 2 | [0,34] 2 a.1@client1 | 4436491843"
                + " | 2 a.1@client1 | TIME");
  }

  @Test
  void waiter_whoseTurnItIs() {
    vote(attempt(WRITE, "a", 1));
    vote(attempt(READ, "b", 1));
    send(commands.withdrawal(attempt(WRITE, "a", 1), false));

    assertThat(members("holdfast:{x}:rw:waiters"))
        .isEqualTo(
            "-%1$s | -TIME | !%1$s | 0 | %1$s | TIME", "1 2147483647 holdfast:inbox:client1 b");
  }

  @Test
  void waiter_thatChoosesItsSlotsAlone() {
    vote(attempt(PERMIT, "a", 1, 0));
    vote(attempt(PERMIT, "b", 4, 0));

    assertThat(members("holdfast:{x}:permits:waiters"))
        .isEqualTo("-%1$s | -TIME | !%1$s | -1 | %1$s | TIME", "1 2 holdfast:inbox:client1 b");
  }

  @Test
  void jobRecord() {
    soon(client.backend().synchronizers().orElseThrow().job("x", new JobUpdate("", "a b", LEASE)));

    assertThat(withoutTimes(strings(0, "GET", "holdfast:{x}:record"))).isEqualTo("TIME TIME a b");
  }

  @Test
  void election_isTheMutexOfItsName() {
    var _ = masters.locks(client).election("x").campaign(term -> {});
    masters.time.advance(SOON);

    assertThat(strings(0, "KEYS", "*")).containsOnly("holdfast:{x}", "holdfast:fence");
  }
}
