package io.holdfast.lock.redis.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.testing.ScriptServer;
import io.holdfast.lock.redis.testing.ScriptedInbox;
import io.holdfast.lock.redis.testing.ScriptedNode;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A refused request names the holder, which its script has just read. */
class HolderNameTest {

  private static final GrantListener NO_LISTENER =
      new GrantListener() {
        @Override
        public void granted(AcquireReply.Granted grant) {}

        @Override
        public void askAgain() {}
      };

  private final ScriptServer server = new ScriptServer(UnaryOperator.identity());

  /** Sends a request of a client with that name. */
  private AcquireReply acquire(String owner, LockKind kind) {
    ScriptedNode node = new ScriptedNode(new ArrayList<>());
    RedisBackend backend =
        new RedisBackend(
            node,
            new ScriptedInbox(new ArrayList<>()),
            new RedisKeys("holdfast"),
            new VirtualRuntime(),
            owner,
            Duration.ofSeconds(1),
            () -> {});
    String token = "token" + owner.length();
    LeaseKey key = new LeaseKey("job", kind, token, Duration.ofSeconds(30), Duration.ZERO);
    CompletableFuture<AcquireReply> reply = backend.acquire(key, NO_LISTENER).toCompletableFuture();
    ScriptedNode.Run run = node.last();
    run.reply()
        .complete(
            server.run(
                run.script(),
                run.keys().toArray(String[]::new),
                run.args().toArray(String[]::new)));
    return reply.join();
  }

  private static String holder(AcquireReply reply) {
    return ((AcquireReply.Taken) reply).holder();
  }

  static List<LockKind> exclusiveKinds() {
    return List.of(LockKind.MUTEX, LockKind.WRITE, LockKind.permits(1, 1), LockKind.LEADERSHIP);
  }

  @ParameterizedTest
  @MethodSource("exclusiveKinds")
  void refusedRequest_namesHolder_withoutItsToken(LockKind kind) {
    assertThat(acquire("billing@7f9c", kind)).isInstanceOf(AcquireReply.Granted.class);

    assertThat(holder(acquire("shipping", kind))).isEqualTo("billing@7f9c");
  }

  @Test
  void refusedRequest_ofKeyWithoutOwner_hasNoName() {
    server.execute("SET", "holdfast:{job}", "0123-4567");

    assertThat(holder(acquire("shipping", LockKind.MUTEX))).isEmpty();
  }

  @Test
  void refusedRequest_ofLongForeignValue_hasShortPrintableName() {
    server.execute("SET", "holdfast:{job}", "x@\t" + "y".repeat(10_000));

    assertThat(holder(acquire("shipping", LockKind.MUTEX))).isEqualTo("?" + "y".repeat(127));
  }
}
