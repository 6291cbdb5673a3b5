package io.holdfast.lock.redis.internal.connection;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TestServer.OnReal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Redis is paused for longer than a lease time, and then runs the requests of failed calls. */
@DisplayName("[real] A paused server")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("slow") // CleanupTest has the times.
class PausedServerIT extends ServerFixture implements OnReal {

  private static final Duration LEASE_TIME = Duration.ofSeconds(6);

  @Test
  void locksOfFailedCalls_areReleased_andDoNotExpire() {
    LockClient client = connectImpatiently();
    LockOptions options = LockOptions.builder().leaseTime(LEASE_TIME).build();
    acquire(client, NAME).release();
    command("CONFIG", "RESETSTAT");
    server.stop();
    closed(server::resume);
    List<CompletableFuture<?>> calls = new ArrayList<>();
    await()
        .pollInterval(Duration.ofMillis(25))
        .forever()
        .until(() -> {
          calls.add(
              client
                  .lock("call-" + calls.size(), options)
                  .tryAcquireAsync(Duration.ZERO)
                  .toCompletableFuture());
          return calls.size() == 800;
        });
    inTime().until(() -> calls.stream().allMatch(CompletableFuture::isCompletedExceptionally));

    server.resume();

    acquire(client, NAME).release(); // Behind the requests of the failed calls.
    inTime().until(() -> !command("KEYS", "*").contains("{call-"));
    assertThat(command("INFO", "stats").lines()).contains("expired_keys:0");
  }
}
