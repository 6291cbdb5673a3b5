package io.holdfast.lock.engine.lease;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.Renewal.Shortening;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a renewal asks of the backend, and what the lease concludes from the reply. */
class RenewalRequestTest {

  private static final LockOptions FIXED = LockOptions.builder().fixedLease(ofSeconds(30)).build();

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final ScriptedBackend backend = new ScriptedBackend();
  private final DefaultLockClient client =
      DefaultLockClient.create(backend, LockOptions.defaults(), runtime);

  private Lease granted(String name, LockOptions options) {
    CompletableFuture<Lease> lease =
        client.lock(name, options).acquireAsync().toCompletableFuture();
    backend.lastRequest().reply().complete(new Granted(1, runtime.nanoTime()));
    return runtime.granted(lease);
  }

  /** Returns a lease that is one second old, and whose first verification has been confirmed. */
  private Lease acquire(LockOptions options) {
    Lease lease = granted("job", options);
    runtime.advance(ofSeconds(1));
    reply(RenewalReply.RENEWED);
    return lease;
  }

  private CompletionStage<Void> renew(Lease lease, int seconds) {
    CompletionStage<Void> renewal = lease.renewAsync(ofSeconds(seconds));
    runtime.advance(Duration.ZERO);
    return renewal;
  }

  private void reply(RenewalReply reply) {
    assertThat(backend.lastBatch().reply().complete(List.of(reply))).isTrue();
    runtime.advance(Duration.ZERO);
  }

  private Renewal lastRenewal() {
    return backend.lastBatch().renewals().get(0);
  }

  /** A quorum ignores a restarted master only for its longest lease time. */
  @Test
  void renew_forLongerThanTheBackendSupports_isRejected() {
    backend.longestLeaseTime = ofSeconds(30);
    Lease lease = acquire(FIXED);

    assertThatIllegalArgumentException().isThrownBy(() -> renew(lease, 31));
  }

  @Test
  void renew_longBeforeMaxHold_asksOnlyForTheNewTime() {
    renew(acquire(LockOptions.builder().maxHold(Duration.ofHours(1)).build()), 60);

    assertThat(lastRenewal().leaseTime()).isEqualTo(ofSeconds(60));
  }

  @Test
  void renew_thatFails_isNotReportedAsDone() {
    CompletionStage<Void> renewal = renew(acquire(FIXED), 600);

    reply(RenewalReply.FAILED);

    assertThat(renewal).isNotDone();
  }

  /** A late request would undo a longer renewal that has overtaken it. */
  @Test
  void renew_forAShorterTime_mayNotShortenTheLockLate() {
    renew(acquire(FIXED), 10);

    assertThat(lastRenewal().shortening()).isEqualTo(Shortening.UNLESS_LATE);
  }

  @Test
  void renew_forAShorterTime_afterALongerOneHasFailed_shortensTheLock() {
    Lease lease = acquire(FIXED);
    renew(lease, 600);
    reply(RenewalReply.FAILED);

    renew(lease, 60);

    assertThat(lastRenewal().mayShorten()).isTrue();
  }

  /** The failed request may still run for a second, and set its shorter time. */
  @Test
  void renew_forALongerTime_soonAfterAShorterOneHasFailed_doesNotCountYet() {
    Lease lease = acquire(FIXED);
    renew(lease, 10);
    reply(RenewalReply.FAILED);
    renew(lease, 600);
    reply(RenewalReply.RENEWED);

    CompletionStage<Void> renewal = renew(lease, 600);
    reply(RenewalReply.RENEWED);

    assertThat(renewal).isNotDone();
    assertThat(lease.validity()).isLessThan(ofSeconds(10));
  }

  /** Returns a renewal for 600 s without a reply, after which renewals for 30 s were confirmed. */
  private ScriptedBackend.Batch overtakenRenewal(Lease lease) {
    renew(lease, 600);
    ScriptedBackend.Batch longer = backend.lastBatch();
    renew(lease, 30);
    for (int seconds : List.of(5, 10)) {
      runtime.advance(ofSeconds(seconds));
      reply(RenewalReply.RENEWED);
    }
    return longer;
  }

  @Test
  void lateReplyToALongerRenewal_afterAShorterOneWasConfirmed_doesNotExtendTheLease() {
    Lease lease = acquire(LockOptions.defaults());

    overtakenRenewal(lease).reply().complete(List.of(RenewalReply.RENEWED));

    assertThat(lease.validity()).isLessThan(ofSeconds(30));
  }

  @Test
  void lateReplyToALongerRenewal_doesNotConfirmANewRequestForThatTime() {
    Lease lease = acquire(LockOptions.defaults());
    ScriptedBackend.Batch overtaken = overtakenRenewal(lease);
    CompletionStage<Void> renewal = renew(lease, 600);

    overtaken.reply().complete(List.of(RenewalReply.RENEWED));

    assertThat(renewal).isNotDone();
    assertThat(lease.validity()).isLessThan(ofSeconds(30));
  }

  @Test
  void renew_whileAnotherRenewalIsInFlight_isNotConfirmedByThatReply() {
    Lease lease = acquire(FIXED);
    renew(lease, 60);
    CompletionStage<Void> renewal = renew(lease, 600);

    reply(RenewalReply.RENEWED);

    assertThat(renewal).isNotDone();
    assertThat(lastRenewal().leaseTime()).hasSeconds(600);
  }

  @Test
  void renewedLease_whoseLockWasNotShortened_shortensItWithTheNextRenewal() {
    renew(acquire(LockOptions.defaults()), 12);
    reply(RenewalReply.NOT_SHORTENED);

    runtime.advance(ofSeconds(4));

    assertThat(lastRenewal().mayShorten()).isTrue();
  }

  @Test
  void fixedLease_whoseLockWasNotShortened_shortensItLater_andKeepsItsEnd() {
    Lease lease = acquire(FIXED);
    renew(lease, 12);
    reply(RenewalReply.NOT_SHORTENED);
    Duration validity = lease.validity();

    runtime.advance(ofSeconds(4));
    reply(RenewalReply.RENEWED);

    assertThat(lastRenewal().mayShorten()).isTrue();
    assertThat(lastRenewal().leaseTime()).isBetween(lease.validity(), ofSeconds(10));
    assertThat(lease.validity()).isBetween(ofSeconds(7), validity.minusSeconds(4));
  }

  @Test
  void lease_thatExpiredDuringAPause_isNotRenewed() {
    acquire(LockOptions.defaults());
    backend.batches.clear();

    runtime.pause(ofSeconds(31));
    runtime.advance(ofSeconds(1));

    assertThat(backend.batches).isEmpty();
  }

  /** The watchdog sends only 512 renewals at a time, so the last batch waits. */
  @Test
  void batch_whoseOtherLeasesEndedWhileItWaited_givesEachLeaseItsOwnReply() {
    List<Lease> leases =
        IntStream.range(0, 600).mapToObj(i -> granted("job-" + i, LockOptions.defaults())).toList();
    runtime.advance(ofSeconds(1));
    leases.stream().filter(lease -> lease.lockName().endsWith("0")).forEach(Lease::releaseAsync);

    for (int i = 0; i < backend.batches.size(); i++) {
      ScriptedBackend.Batch batch = backend.batches.get(i);
      batch
          .reply()
          .complete(batch.renewals().stream().map(RenewalRequestTest::goneIfSeven).toList());
      runtime.advance(Duration.ZERO);
    }

    assertThat(leases)
        .filteredOn(lease -> lease.state() == LeaseState.LOST)
        .hasSize(60)
        .allMatch(lease -> lease.lockName().endsWith("7"));
  }

  private static RenewalReply goneIfSeven(Renewal renewal) {
    return renewal.key().lockName().endsWith("7") ? RenewalReply.GONE : RenewalReply.RENEWED;
  }
}
