package io.holdfast.lock.engine.multi;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.BatchReply;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockBackend;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The orders in which a request for several mutexes can run, reply and be given up. */
class BatchRequestTest {

  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final LockOptions ONE_ATTEMPT =
      LockOptions.builder().leaseTime(Duration.ofHours(1)).waitTime(Duration.ZERO).build();
  private static final LockOptions RETRYING =
      ONE_ATTEMPT.toBuilder().retryTime(Duration.ofSeconds(10)).build();

  private static final GrantListener NOT_QUEUED =
      new GrantListener() {
        @Override
        public void granted(AcquireReply.Granted grant) {}

        @Override
        public void askAgain() {}
      };

  private final EngineFixture fixture = new EngineFixture();
  private final Queue<Request> sent = new ArrayDeque<>();
  private final LockClient client =
      DefaultLockClient.create(
          (LockBackend)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(), new Class<?>[] {LockBackend.class}, this::invoke),
          ONE_ATTEMPT,
          fixture.runtime);

  /** A request that runs and replies only when the test says so. */
  private final class Request {
    final List<?> keys;
    final CompletableFuture<BatchReply> reply = new CompletableFuture<>();

    Request(List<?> keys) {
      this.keys = keys;
    }

    BatchReply run() {
      List<AcquireReply.Granted> grants = new ArrayList<>();
      for (Object key : keys) {
        var result = fixture.backend.acquire((LeaseKey) key, NOT_QUEUED).toCompletableFuture();
        if (!(result.join() instanceof AcquireReply.Granted grant)) {
          break;
        }
        grants.add(grant);
      }
      return new BatchReply(grants, grants.size(), /* isRetained= */ false);
    }

    void runAndReply() {
      reply.complete(run());
    }

    void runAndLoseReply() {
      run();
      reply.completeExceptionally(noReply());
    }
  }

  private @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
      throws ReflectiveOperationException {
    return switch (method.getName()) {
      case "acquisitionBatchSize" -> 256;
      case "acquireAll" -> {
        Request request = new Request((List<?>) arguments[0]);
        sent.add(request);
        yield request.reply;
      }
      default -> method.invoke(fixture.backend, arguments);
    };
  }

  private static BackendException noReply() {
    return BackendException.transientFailure("no reply", null);
  }

  private CompletableFuture<Lease> call(LockOptions options) {
    return client.multiLock(NAMES, options).acquireAsync().toCompletableFuture();
  }

  private @Nullable Throwable failureOf(CompletableFuture<Lease> call) {
    fixture.runtime.advance(Duration.ZERO);
    return call.handle((lease, failure) -> failure).getNow(null);
  }

  private Request retry() {
    for (int millis = 0; sent.isEmpty() && millis < 10_000; millis++) {
      fixture.runtime.advance(Duration.ofMillis(1));
    }
    return sent.remove();
  }

  private List<String> held() {
    fixture.runtime.advance(Duration.ZERO);
    return NAMES.stream().filter(fixture.store::isHeld).toList();
  }

  @Test
  void reply_withAllMutexes_becomesALease() {
    CompletableFuture<Lease> call = call(ONE_ATTEMPT);

    sent.remove().runAndReply();

    assertThat(fixture.runtime.granted(call).isHeld()).isTrue();
    assertThat(fixture.backend.requests()).isEqualTo(NAMES.size());
  }

  @Test
  void failureWithoutEffect_sendsNoRelease() {
    CompletableFuture<Lease> call = call(ONE_ATTEMPT);

    sent.remove().reply.completeExceptionally(noReply().withoutEffect());

    assertThat(failureOf(call)).isInstanceOf(LockUnavailableException.class);
    assertThat(fixture.backend.requests()).isZero();
  }

  @Test
  void permanentFailure_isNotRetried() {
    CompletableFuture<Lease> call = call(RETRYING);

    sent.remove().reply.completeExceptionally(BackendException.permanentFailure("NOPERM", null));

    assertThat(failureOf(call)).isInstanceOf(LockUnavailableException.class);
  }

  @Test
  void lostReply_releasesAllMutexes() {
    CompletableFuture<Lease> call = call(ONE_ATTEMPT);

    sent.remove().runAndLoseReply();

    assertThat(failureOf(call)).isInstanceOf(LockUnavailableException.class);
    assertThat(held()).isEmpty();
  }

  @Test
  void retry_afterALostReply_getsTheMutexesOfItsFirstRequest() {
    CompletableFuture<Lease> call = call(RETRYING);
    sent.remove().runAndLoseReply();

    retry().runAndReply();

    assertThat(fixture.runtime.granted(call).isHeld()).isTrue();
    assertThat(held()).isEqualTo(NAMES);
  }

  @Test
  void retry_thatStopsEarlierThanTheLostRequest_releasesTheLaterMutexes() {
    CompletableFuture<Lease> call = call(RETRYING);
    sent.remove().runAndLoseReply();
    fixture.store.takeOver("b");

    retry().runAndReply();

    assertThat(failureOf(call)).isInstanceOf(LockTimeoutException.class);
    assertThat(held()).containsExactly("b");
  }

  @Test
  void cancellation_betweenTwoAttempts_releasesWhatTheFirstMayHold() {
    CompletableFuture<Lease> call = call(RETRYING);
    sent.remove().runAndLoseReply();

    call.cancel(false);
    fixture.runtime.advance(Duration.ofSeconds(10));

    assertThat(held()).isEmpty();
    assertThat(sent).isEmpty();
  }

  @Test
  void request_thatRunsAfterTheReleaseOfItsCancellation_isReleasedAgain() {
    call(ONE_ATTEMPT).cancel(false);
    fixture.runtime.advance(Duration.ZERO);

    sent.remove().runAndReply();

    assertThat(held()).isEmpty();
  }

  @Test
  void request_thatRunsAfterItsCancellationAndLosesItsReply_isReleasedAgain() {
    call(ONE_ATTEMPT).cancel(false);
    fixture.runtime.advance(Duration.ZERO);

    sent.remove().runAndLoseReply();

    assertThat(held()).isEmpty();
  }

  @Test
  void reply_afterTheMaximumHoldTime_grantsNoLease() {
    LockOptions brief = ONE_ATTEMPT.toBuilder().maxHold(Duration.ofMillis(50)).build();
    CompletableFuture<Lease> call = call(brief);
    Request request = sent.remove();
    BatchReply reply = request.run();
    fixture.runtime.advance(Duration.ofMillis(50));

    request.reply.complete(reply);

    assertThat(failureOf(call)).isInstanceOf(LockUnavailableException.class);
    assertThat(held()).isEmpty();
  }

  @Test
  void reply_afterTheLeaseTime_isFollowedByARetry() {
    LockOptions brief = RETRYING.toBuilder().leaseTime(Duration.ofMillis(100)).build();
    CompletableFuture<Lease> call = call(brief);
    Request request = sent.remove();
    BatchReply reply = request.run();
    fixture.runtime.advance(Duration.ofMillis(100));

    request.reply.complete(reply);
    retry().runAndReply();

    assertThat(fixture.runtime.granted(call).isHeld()).isTrue();
  }
}
