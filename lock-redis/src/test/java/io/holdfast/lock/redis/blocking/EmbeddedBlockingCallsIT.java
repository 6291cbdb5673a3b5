package io.holdfast.lock.redis.blocking;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.TestServer;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.faults.LinkFault;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("[embedded] blocking calls")
@Tag("ci")
class EmbeddedBlockingCallsIT extends BlockingCallsContract {

  @Override
  TestServer start() {
    return TestServer.embedded();
  }

  @Test
  @Tag("slow")
  void everyCall_inAShutdownHook_behavesTheSame() throws Exception {
    try (TestServer server = start()) {
      assertThat(ShutdownHookCalls.problems(server.port())).isEqualTo(ShutdownHookCalls.expected());
    }
  }

  /** The timeouts of requests run on the thread that the call blocks. */
  @Test
  void inspect_onTheTimerThreadOfTheRedisClient_endsWithoutAReply() throws Exception {
    try (TestServer server = start();
        FaultyRedis link = FaultyRedis.inFrontOf("127.0.0.1", server.port());
        RedisClient application = new RedisClient(null, RedisURI.create(link.uri())) {};
        LockClient locks =
            RedisLocks.builder()
                .client(application)
                .requestTimeout(Duration.ofMillis(200))
                .connectTimeout(Duration.ofMinutes(1))
                .connect()) {
      CompletableFuture<Throwable> thrown = new CompletableFuture<>();
      link.inject(new LinkFault.Cut(LinkFault.Direction.REPLIES));

      application
          .getResources()
          .timer()
          .newTimeout(
              timeout -> thrown.complete(catchThrowable(() -> locks.admin().inspect("job"))),
              1,
              MILLISECONDS);

      assertThat(thrown.get(20, SECONDS)).isInstanceOf(LockUnavailableException.class);
      link.heal();
    }
  }
}
