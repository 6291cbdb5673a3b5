package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.LeaseKey;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All 3^5 combinations of votes of five nodes, with replies in any order and some of them late. */
@Tag("slow")
class VotePatternsTest {

  private static final Duration LEASE = Duration.ofSeconds(10);
  private static final String LOCK = "job";
  private static final GrantListener NO_LISTENER =
      new GrantListener() {
        @Override
        public void granted(AcquireReply.Granted grant) {}

        @Override
        public void askAgain() {}
      };

  enum VoteKind {
    GRANTED,
    REFUSED,
    FAILED
  }

  static Stream<String> patterns() {
    return IntStream.range(0, 243)
        .mapToObj(number -> {
          StringBuilder pattern = new StringBuilder();
          for (int rest = number, node = 0; node < 5; node++, rest /= 3) {
            pattern.append(VoteKind.values()[rest % 3].name().charAt(0));
          }
          return pattern.toString();
        });
  }

  static Stream<String> patternsWithAFailedMajority() {
    return patterns().filter(pattern -> count(pattern, 'F') >= 3);
  }

  static Stream<String> patternsWithARefusal() {
    return patterns().filter(pattern -> count(pattern, 'R') > 0);
  }

  private final Masters masters = new Masters(5);
  private final Masters.Client client = masters.client();
  private final LeaseKey key = new LeaseKey(LOCK, "mine", LEASE, Duration.ZERO);

  private static int count(String pattern, char vote) {
    return (int) pattern.chars().filter(c -> c == vote).count();
  }

  /** Prepares the nodes, sends one acquire request, and returns the reply. */
  private CompletableFuture<AcquireReply> acquire(String pattern) {
    for (int node = 0; node < 5; node++) {
      // The nodes reply in a different order for each pattern.
      long micros = 100 + 700L * ((node * 3 + pattern.hashCode()) & 7);
      client.link(node).delays(Duration.ofNanos(micros * 1_000), Duration.ofNanos(200_000));
      switch (pattern.charAt(node)) {
        case 'R' -> masters.occupy(node, LOCK, "another", LEASE);
        case 'F' -> client.link(node).pause();
        default -> {}
      }
    }
    CompletableFuture<AcquireReply> reply =
        client.backend().acquire(key, NO_LISTENER).toCompletableFuture();
    // Only a majority is worth a long wait.
    masters.time.advance(Duration.ofMillis(count(pattern, 'F') >= 3 ? 1_000 : 60));
    return reply;
  }

  private void deliverLateReplies() {
    client.each(SimulatedNode::resume);
    masters.time.advance(Duration.ofMillis(20));
  }

  @ParameterizedTest
  @MethodSource("patterns")
  void acquire_decidesByTheMajority(String pattern) {
    CompletableFuture<AcquireReply> reply = acquire(pattern);

    assertThat(reply).isDone();
    if (count(pattern, 'G') >= 3) {
      assertThat(reply.join()).isInstanceOf(AcquireReply.Granted.class);
    } else if (count(pattern, 'F') >= 3) {
      assertThat(reply).isCompletedExceptionally();
      assertThat(failure(reply).isRetryable()).isTrue();
    } else {
      assertThat(reply.join()).isInstanceOf(AcquireReply.Taken.class);
    }
  }

  @ParameterizedTest
  @MethodSource("patterns")
  void failedAcquire_leavesNoLockAfterLateReplies(String pattern) {
    CompletableFuture<AcquireReply> reply = acquire(pattern);

    deliverLateReplies();

    boolean won = !reply.isCompletedExceptionally() && reply.join() instanceof AcquireReply.Granted;
    int yes = count(pattern, 'G') + count(pattern, 'F');
    assertThat(masters.heldBy("mine", LOCK)).isEqualTo(won ? yes : 0);
  }

  @ParameterizedTest
  @MethodSource("patterns")
  void release_leavesNoLockAfterLateReplies(String pattern) {
    var _ = acquire(pattern);

    client.backend().release(key);
    masters.time.advance(Duration.ofMillis(60));
    deliverLateReplies();

    assertThat(masters.heldBy("mine", LOCK)).isZero();
    assertThat(client.backend().trackedAcquisitions()).isZero();
  }

  @ParameterizedTest
  @MethodSource("patternsWithARefusal")
  void acquire_neverChangesLocksOfOtherClients(String pattern) {
    var _ = acquire(pattern);
    deliverLateReplies();

    for (int node = 0; node < 5; node++) {
      if (pattern.charAt(node) == 'R') {
        assertThat(masters.holder(node, LOCK)).isEqualTo("another");
      }
    }
  }

  @ParameterizedTest
  @MethodSource("patternsWithAFailedMajority")
  void failure_listsTheVoteOfEachNode(String pattern) {
    String message = failure(acquire(pattern)).getMessage();

    assertThat(message.split("; ")).hasSize(5);
    assertThat(message).contains("did not reply within 1 s");
    assertThat(message.split("did not reply within 1 s|no reply yet", -1))
        .hasSize(1 + count(pattern, 'F'));
  }

  private static BackendException failure(CompletableFuture<AcquireReply> reply) {
    try {
      reply.join();
      throw new AssertionError("the acquisition did not fail");
    } catch (CompletionException e) {
      return (BackendException) e.getCause();
    }
  }

  @ParameterizedTest
  @MethodSource("patterns")
  void voteTally_doesNotDependOnTheOrderOfVotes(String pattern) {
    int[] order = IntStream.range(0, 5).toArray();
    for (int turn = 0; turn < 5; turn++) {
      VoteTally tally = new VoteTally(new Quorum(5));
      for (int i : order) {
        tally.record((i + turn) % 5, vote(pattern.charAt((i + turn) % 5)));
      }
      VoteTally.Result expected =
          count(pattern, 'G') >= 3
              ? VoteTally.Result.GRANTED
              : count(pattern, 'F') >= 3 ? VoteTally.Result.UNAVAILABLE : VoteTally.Result.TAKEN;
      assertThat(tally.result()).describedAs(Arrays.toString(order)).isEqualTo(expected);
    }
  }

  private static Vote vote(char record) {
    return switch (record) {
      case 'G' -> new Vote.Granted(1);
      case 'R' -> new Vote.Refused(LEASE, 7, "");
      default -> new Vote.Failed("timeout", false);
    };
  }
}
