package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.spi.Retention;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The fencing tokens and the validity of leases that reuse a retained lock without a request. */
class ReuseTest {

  private static final LockOptions RETAINED =
      LockOptions.builder().retain(Duration.ofMinutes(1)).build();

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final ScriptedBackend backend = new ScriptedBackend();
  private final CompletableFuture<Void> recall = new CompletableFuture<>();
  private DefaultLockClient client;

  private CompletableFuture<Lease> request() {
    return client.lock("job").acquireAsync().toCompletableFuture();
  }

  @BeforeEach
  void retainWithToken100() {
    backend.isRetaining = true;
    client = DefaultLockClient.create(backend, RETAINED, runtime);
    CompletableFuture<Lease> first = request();
    long now = runtime.nanoTime();
    backend
        .lastRequest()
        .reply()
        .complete(new Granted(100, now).withRetention(new Retention(recall, now)));
    runtime.granted(first).releaseAsync();
  }

  /** If this client crashes, the next token is only the server's time in microseconds. */
  @Test
  void tokens_riseByAtMostOneInAMicrosecond() {
    runtime.advance(Duration.ofNanos(1_000));
    runtime.granted(request()).releaseAsync();

    assertThat(request()).isNotDone();
  }

  @Test
  void tokens_allowForASlowerClockOfTheServer() {
    Retention retention = new Retention(recall, 0);

    assertThat(retention.hasToken(990, 1_000_000)).isTrue();
    assertThat(retention.hasToken(991, 1_000_000)).isFalse();
  }

  @Test
  void release_reportsTheLastTokenToTheBackend() {
    runtime.advance(Duration.ofMillis(1));
    runtime.granted(request()).releaseAsync();
    runtime.granted(request()).releaseAsync();

    recall.complete(null);

    assertThat(backend.lastRelease().key().turn().lastToken()).isEqualTo(102);
  }

  /** The lock has the idle lease time of 5 s, whatever an earlier renewal has set. */
  @Test
  void lateReplyToAFullRenewal_doesNotExtendAnIdleLock() {
    runtime.advance(Duration.ofMillis(1));
    Lease lease = runtime.granted(request());
    runtime.advance(Duration.ofSeconds(15));
    ScriptedBackend.Batch unanswered = backend.batches.get(0);
    confirm(backend.lastBatch());
    lease.releaseAsync();
    runtime.advance(Duration.ofSeconds(10));
    confirm(backend.lastBatch());

    confirm(unanswered);

    assertThat(runtime.granted(request()).validity()).isLessThan(Duration.ofSeconds(5));
  }

  private static void confirm(ScriptedBackend.Batch batch) {
    assertThat(batch.reply().complete(List.of(RenewalReply.RENEWED))).isTrue();
  }
}
