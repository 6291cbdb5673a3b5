package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.engine.ScriptedBackend.Batch;
import io.holdfast.lock.engine.ScriptedBackend.Request;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.AcquireReply.Taken;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Messages and replies that arrive in any order, twice, late or never. */
class LateReplyTest {

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final ScriptedBackend backend = new ScriptedBackend();
  private final DefaultLockClient client =
      DefaultLockClient.create(backend, LockOptions.defaults(), runtime);

  private CompletableFuture<Lease> acquire() {
    return client.lock("job").acquireAsync().toCompletableFuture();
  }

  private Granted grant(long fencingToken) {
    return new Granted(fencingToken, runtime.nanoTime());
  }

  @Test
  void askAgain_whileARequestIsInFlight_sendsAnotherAfterItsReply() {
    assertThat(acquire()).isNotDone();
    Request first = backend.lastRequest();
    first.listener().askAgain();
    first.listener().askAgain();
    assertThat(backend.requests).hasSize(1);

    first.reply().complete(new Taken(Duration.ofSeconds(30)));

    assertThat(backend.requests).hasSize(2);
    backend.lastRequest().reply().complete(new Taken(Duration.ofSeconds(30)));
    assertThat(backend.requests).hasSize(2);
  }

  @Test
  void askAgain_betweenTwoPolls_sendsARequestImmediately() {
    assertThat(acquire()).isNotDone();
    backend.lastRequest().reply().complete(new Taken(Duration.ofSeconds(30)));

    backend.lastRequest().listener().askAgain();

    assertThat(backend.requests).hasSize(2);
  }

  @Test
  void askAgain_afterTheOutcome_sendsNoRequest() {
    CompletableFuture<Lease> waiter = acquire();
    backend.lastRequest().reply().complete(grant(1));

    backend.lastRequest().listener().askAgain();

    assertThat(waiter).isCompleted();
    assertThat(backend.requests).hasSize(1);
  }

  /** The lock is retained by another client, which may hand it over within the request timeout. */
  @Test
  void tryAcquire_thatSendsAnotherRequestAfterAQueuedReply_endsAfterOneRequestTimeout() {
    CompletableFuture<Optional<Lease>> lease =
        client.lock("job").tryAcquireAsync(Duration.ZERO).toCompletableFuture();
    Request first = backend.lastRequest();
    first.listener().askAgain();
    runtime.advance(Duration.ofMillis(60));
    first.reply().complete(new Taken(Duration.ofSeconds(30)).queued());
    assertThat(backend.requests).hasSize(2);

    runtime.advance(backend.requestTimeout().minusMillis(60));

    assertThat(lease).isCompletedWithValue(Optional.empty());
  }

  @Test
  void lockHeldWithoutAKnownExpiry_isPolled() {
    assertThat(acquire()).isNotDone();
    backend.lastRequest().reply().complete(new Taken(Duration.ZERO));
    assertThat(backend.requests).hasSize(1);

    runtime.advance(Duration.ofMillis(1_250));

    assertThat(backend.requests).hasSize(2);
  }

  @Test
  void grantReportedByMessageAndByReply_isOneLease() {
    CompletableFuture<Lease> waiter = acquire();
    Request request = backend.lastRequest();

    request.listener().granted(grant(7));
    request.reply().complete(grant(8));
    request.listener().granted(grant(7));

    assertThat(waiter.join().fencingToken()).isEqualTo(7);
    assertThat(backend.releases).isEmpty();
  }

  @Test
  void lateGrant_afterTheReleaseOfItsLease_isReleased() {
    CompletableFuture<Lease> waiter = acquire();
    Request request = backend.lastRequest();
    request.listener().granted(grant(7));
    waiter.join().releaseAsync();
    backend.lastRelease().reply().complete(ReleaseReply.RELEASED);

    request.reply().complete(grant(8));

    assertThat(backend.releases).hasSize(2);
    assertThat(backend.lastRelease().key()).isEqualTo(request.key());
  }

  @Test
  void lateGrant_whileTheReleaseIsInFlight_isReleasedAfterIt() {
    CompletableFuture<Lease> waiter = acquire();
    Request request = backend.lastRequest();
    request.listener().granted(grant(7));
    CompletableFuture<ReleaseResult> release = waiter.join().releaseAsync().toCompletableFuture();

    request.reply().complete(grant(8));
    assertThat(backend.releases).hasSize(1); // A second one could overtake it.
    backend.lastRelease().reply().complete(ReleaseReply.RELEASED);

    assertThat(release).isCompletedWithValue(ReleaseResult.RELEASED);
    assertThat(backend.releases).hasSize(2);
  }

  @Test
  void requestWithoutEffect_isForgotten_withoutARelease() {
    CompletableFuture<Lease> waiter = acquire();
    backend
        .lastRequest()
        .reply()
        .completeExceptionally(
            BackendException.permanentFailure("not connected", null).withoutEffect());

    assertThat(waiter).isCompletedExceptionally();
    assertThat(backend.releases).isEmpty();
    assertThat(backend.forgotten).containsExactly(backend.lastRequest().key());
  }

  @Test
  void acquisition_thatWasQueuedBeforeItFailed_sendsARelease() {
    CompletableFuture<Lease> waiter = acquire();
    backend.lastRequest().reply().complete(new Taken(Duration.ofSeconds(30)));
    backend.lastRequest().listener().askAgain();
    backend
        .lastRequest()
        .reply()
        .completeExceptionally(
            BackendException.permanentFailure("read only", null).withoutEffect());

    assertThat(waiter).isCompletedExceptionally();
    assertThat(backend.releases).hasSize(1);
  }

  @Test
  void lateFailure_afterTheWaitTime_isFollowedByAnotherRelease() {
    CompletableFuture<Lease> waiter = acquire();
    waiter.cancel(false);
    backend.lastRelease().reply().complete(ReleaseReply.GONE);

    // It is unknown whether the request ran.
    backend
        .lastRequest()
        .reply()
        .completeExceptionally(BackendException.transientFailure("cut", null));

    assertThat(backend.releases).hasSize(2);
  }

  @Test
  void grantMessage_afterTheWaitTime_isReleased() {
    CompletableFuture<Lease> waiter = acquire();
    Request request = backend.lastRequest();
    request.reply().complete(new Taken(Duration.ofSeconds(30)));
    waiter.cancel(false);
    backend.lastRelease().reply().complete(ReleaseReply.GONE);

    request.listener().granted(grant(7));

    assertThat(backend.releases).hasSize(2);
    assertThat(backend.batches).isEmpty();
  }

  @Test
  void requestWithoutAReply_isReleasedTwice_becauseItMayRunLater() {
    CompletableFuture<Lease> waiter = acquire();
    backend
        .lastRequest()
        .reply()
        .completeExceptionally(BackendException.transientFailure("cut", null));
    waiter.cancel(false);
    backend.lastRelease().reply().complete(ReleaseReply.GONE);
    assertThat(backend.releases).hasSize(1);

    runtime.advance(Duration.ofSeconds(1));

    assertThat(backend.releases).hasSize(2);
    assertThat(backend.lastRelease().key()).isEqualTo(backend.lastRequest().key());
  }

  @Test
  void secondRelease_followsTheConfirmationOfTheFirst() {
    CompletableFuture<Lease> waiter = acquire();
    backend
        .lastRequest()
        .reply()
        .completeExceptionally(BackendException.transientFailure("cut", null));
    waiter.cancel(false);
    runtime.advance(Duration.ofSeconds(3));
    assertThat(backend.releases).hasSize(1);

    backend.lastRelease().reply().complete(ReleaseReply.GONE);
    runtime.advance(Duration.ofSeconds(1));

    assertThat(backend.releases).hasSize(2);
  }

  /** A server that was paused for longer than the lease time can still run the request. */
  @Test
  void secondRelease_followsAFirstOneThatFailedForTheWholeLeaseTime() {
    CompletableFuture<Lease> waiter = acquire();
    backend
        .lastRequest()
        .reply()
        .completeExceptionally(BackendException.transientFailure("cut", null));
    waiter.cancel(false);

    for (int i = 0; i < 40; i++) {
      backend
          .lastRelease()
          .reply()
          .completeExceptionally(BackendException.transientFailure("cut", null));
      runtime.advance(Duration.ofSeconds(1));
    }

    assertThat(backend.lastRelease().reply()).isNotDone();
  }

  @Test
  void repeatedRequest_afterALostReply_isReleasedAgainAfterItsLease() {
    CompletableFuture<Lease> waiter = acquire();
    backend
        .lastRequest()
        .reply()
        .completeExceptionally(BackendException.transientFailure("cut", null));
    runtime.advance(Duration.ofMillis(100));
    backend.lastRequest().reply().complete(grant(1));
    waiter.join().releaseAsync();
    backend.lastRelease().reply().complete(ReleaseReply.RELEASED);

    runtime.advance(Duration.ofSeconds(1));

    assertThat(backend.releases).hasSize(2);
  }

  @Test
  void replyLostAfterTheGrant_isReleasedAgainAfterTheLease() {
    CompletableFuture<Lease> waiter = acquire();
    Request request = backend.lastRequest();
    request.listener().granted(grant(7));
    request.reply().completeExceptionally(BackendException.transientFailure("cut", null));
    assertThat(backend.releases).isEmpty();
    waiter.join().releaseAsync();
    backend.lastRelease().reply().complete(ReleaseReply.RELEASED);

    runtime.advance(Duration.ofSeconds(1));

    assertThat(backend.releases).hasSize(2);
  }

  @Test
  void secondRelease_ofALease_followsTheConfirmationOfAFailedFirstOne() {
    CompletableFuture<Lease> waiter = acquire();
    Request request = backend.lastRequest();
    request.listener().granted(grant(7));
    request.reply().completeExceptionally(BackendException.transientFailure("cut", null));
    waiter.join().releaseAsync();
    backend
        .lastRelease()
        .reply()
        .completeExceptionally(BackendException.transientFailure("cut", null));
    runtime.advance(Duration.ofSeconds(3));
    assertThat(backend.releases).hasSize(2);

    backend.lastRelease().reply().complete(ReleaseReply.GONE);
    runtime.advance(Duration.ofSeconds(1));

    assertThat(backend.releases).hasSize(3);
  }

  @Test
  void secondRelease_ofAGrantThatWasHandedOver_followsItsLastLease() {
    LockOptions handover = LockOptions.builder().localHandover(5, Duration.ofSeconds(10)).build();
    CompletableFuture<Lease> first =
        client.lock("job", handover).acquireAsync().toCompletableFuture();
    Request request = backend.lastRequest();
    request.reply().completeExceptionally(BackendException.transientFailure("cut", null));
    request.listener().granted(new Granted(7, runtime.nanoTime(), 5));
    CompletableFuture<Lease> second =
        client.lock("job", handover).acquireAsync().toCompletableFuture();

    first.join().releaseAsync();
    runtime.advance(Duration.ofSeconds(2));
    assertThat(second.join().isHeld()).isTrue();
    assertThat(backend.releases).isEmpty();
    second.join().releaseAsync();
    backend.lastRelease().reply().complete(ReleaseReply.RELEASED);
    runtime.advance(Duration.ofSeconds(1));

    assertThat(backend.releases).hasSize(2);
    assertThat(backend.lastRelease().key()).isEqualTo(request.key());
  }

  /** Returns a lease whose first verification was confirmed, and whose renewal has no reply yet. */
  private Lease renewing() {
    CompletableFuture<Lease> waiter = acquire();
    backend.lastRequest().reply().complete(grant(1));
    runtime.advance(Duration.ofSeconds(1));
    confirm(backend.lastBatch());
    runtime.advance(Duration.ofSeconds(10));
    assertThat(backend.batches).hasSize(2);
    return runtime.granted(waiter);
  }

  private static void confirm(Batch renewal) {
    renewal.reply().complete(List.of(RenewalReply.RENEWED));
  }

  @Test
  void lateReplyToARenewal_afterTheReplyToItsRepetition_doesNotShortenTheLease() {
    Lease lease = renewing();
    Batch first = backend.lastBatch();
    runtime.advance(Duration.ofSeconds(5));
    confirm(backend.lastBatch());
    Duration validity = lease.validity();

    confirm(first);

    assertThat(lease.validity()).isEqualTo(validity);
  }

  /** The earlier renewal may still run, and set its own lease time again. */
  @Test
  void renewForALongerTime_afterARenewalWithoutAReply_doesNotCountAtItsFirstReply() {
    Lease lease = renewing();
    CompletableFuture<Void> renewal = lease.renewAsync(Duration.ofHours(1)).toCompletableFuture();
    runtime.advance(Duration.ofSeconds(5));
    assertThat(backend.lastBatch().renewals().get(0).leaseTime()).hasHours(1);

    confirm(backend.lastBatch());

    assertThat(renewal).isNotDone();
    assertThat(lease.validity()).isLessThan(LockOptions.defaults().leaseTime());
  }

  /** That request may still run, and set the lease time of the options again. */
  @Test
  void renewForALongerTime_afterAnAcquireRequestWithoutAReply_doesNotCountAtItsFirstReply() {
    CompletableFuture<Lease> waiter = acquire();
    Request request = backend.lastRequest();
    request.listener().granted(grant(1));
    request.reply().completeExceptionally(BackendException.transientFailure("timed out", null));
    Lease lease = runtime.granted(waiter);
    CompletableFuture<Void> renewal = lease.renewAsync(Duration.ofHours(1)).toCompletableFuture();
    runtime.advance(Duration.ZERO);

    confirm(backend.lastBatch());

    assertThat(renewal).isNotDone();
    assertThat(lease.validity()).isLessThan(LockOptions.defaults().leaseTime());
  }

  /** The first release may have overtaken the request, which then joined the queue. */
  @Test
  void refusal_afterTheCallWasCancelled_withdrawsTheRequestAgain() {
    acquire().cancel(false);
    backend.lastRelease().reply().complete(ReleaseReply.GONE);

    backend.lastRequest().reply().complete(new Taken(Duration.ofSeconds(30)));

    assertThat(backend.releases).hasSize(2);
  }

  /** The request without a reply may still run, and acquire the lock after the first release. */
  @Test
  void cancel_afterALostReplyAndARefusal_releasesAgainLater() {
    CompletableFuture<Lease> waiter = acquire();
    backend
        .lastRequest()
        .reply()
        .completeExceptionally(BackendException.transientFailure("no reply", null));
    backend.lastRequest().listener().askAgain();
    backend.lastRequest().reply().complete(new Taken(Duration.ofSeconds(30)));

    waiter.cancel(false);
    backend.lastRelease().reply().complete(ReleaseReply.GONE);
    runtime.advance(Duration.ofSeconds(5));

    assertThat(backend.releases).hasSize(2);
  }

  @Test
  void release_thatFails_isReportedAsUnconfirmed() {
    CompletableFuture<Lease> waiter = acquire();
    backend.lastRequest().reply().complete(grant(1));
    var release = waiter.join().releaseAsync();

    backend
        .lastRelease()
        .reply()
        .completeExceptionally(BackendException.transientFailure("no reply", null));

    assertThat(release).isCompletedWithValue(ReleaseResult.UNCONFIRMED);
  }

  /** The backend finds a request that is still in its queue by the wait time. */
  @Test
  void release_hasTheWaitTimeOfItsAcquisition() {
    CompletableFuture<Lease> waiter = acquire();
    backend.lastRequest().reply().complete(grant(1));

    assertThat(runtime.granted(waiter).releaseAsync().toCompletableFuture()).isNotDone();

    assertThat(backend.lastRelease().key().waitTime())
        .isPositive()
        .isEqualTo(backend.lastRequest().key().waitTime());
  }
}
