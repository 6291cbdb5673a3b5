package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.lock.BackendException;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.engine.ScriptedBackend.Batch;
import io.holdfast.lock.engine.runtime.RenewalReplies;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.testkit.Logback;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The warning that leases could not be renewed. */
class RenewalWarningTest {

  private static final Duration LEASE_TIME = Duration.ofSeconds(30);
  private static final Duration UNTIL_RETRY = LEASE_TIME.dividedBy(15);
  private static final String CAUSE = "an outage of this test only";

  private final Logger logger = Logback.logger("io.holdfast.lock.engine.lease.Watchdog");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final VirtualRuntime runtime = new VirtualRuntime();
  private final ScriptedBackend backend = new ScriptedBackend();
  private final DefaultLockClient client =
      DefaultLockClient.create(backend, LockOptions.defaults(), runtime);

  @BeforeEach
  void listen() {
    logger.setLevel(Level.WARN);
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  private void failRenewal() {
    backend
        .lastBatch()
        .reply()
        .completeExceptionally(BackendException.transientFailure(CAUSE, null));
    runtime.advance(UNTIL_RETRY);
  }

  private void reply(RenewalReply reply) {
    backend.lastBatch().reply().complete(List.of(reply));
    runtime.advance(LEASE_TIME.dividedBy(3));
  }

  /** Other tests log at the same time, on other threads. */
  private List<String> warnings() {
    String thread = Thread.currentThread().getName();
    List<ILoggingEvent> events;
    synchronized (log) {
      events = List.copyOf(log.list);
    }
    return events.stream()
        .filter(event -> event.getThreadName().equals(thread))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  private Lease acquire() {
    return acquire("job");
  }

  private Lease acquire(String name) {
    CompletableFuture<Lease> lease = client.lock(name).acquireAsync().toCompletableFuture();
    backend.lastRequest().reply().complete(new Granted(7, runtime.nanoTime()));
    return runtime.granted(lease);
  }

  @Test
  void replyInWhichAllRenewalsFailed_doesNotEndTheOutage() {
    Lease lease = acquire();
    runtime.advance(LEASE_TIME.dividedBy(3));

    failRenewal();
    reply(RenewalReply.FAILED);
    failRenewal();

    assertThat(warnings()).hasSize(1);
    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void outageAfterASuccessfulRenewal_logsAnotherWarning() {
    Lease lease = acquire();
    runtime.advance(LEASE_TIME.dividedBy(3));

    failRenewal();
    reply(RenewalReply.RENEWED);
    failRenewal();

    assertThat(warnings()).hasSize(2);
    assertThat(lease.isHeld()).isTrue();
  }

  /** In a cluster, one master may fail while the others renew their leases. */
  @Test
  void renewalOfAnotherLease_doesNotRepeatTheWarning() {
    Lease failing = acquire("failing");
    runtime.advance(LEASE_TIME.dividedBy(6));
    Lease renewed = acquire("renewed");

    for (int second = 0; second < 20; second++) {
      runtime.advance(Duration.ofSeconds(1));
      backend.batches.forEach(RenewalWarningTest::renewOthers);
    }

    assertThat(failing.state()).isEqualTo(LeaseState.AT_RISK);
    assertThat(renewed.state()).isEqualTo(LeaseState.HELD);
    assertThat(warnings()).hasSize(1);
  }

  /** In a cluster, one request can contain leases of several masters. */
  @Test
  void failureOfSomeRenewalsInARequest_isLoggedOnce_withItsCause() {
    Lease failing = acquire("failing");
    Lease renewed = acquire("renewed");
    runtime.advance(LEASE_TIME.dividedBy(3));

    backend
        .lastBatch()
        .reply()
        .complete(new RenewalReplies(failedOnly("failing"), new IllegalStateException(CAUSE)));
    runtime.advance(UNTIL_RETRY);
    failRenewal();

    assertThat(failing.state()).isEqualTo(LeaseState.AT_RISK);
    assertThat(renewed.state()).isEqualTo(LeaseState.HELD);
    assertThat(warnings()).singleElement().asString().contains("(1 in this request)", CAUSE);
  }

  private List<RenewalReply> failedOnly(String lockName) {
    return backend.lastBatch().renewals().stream()
        .map(renewal -> renewal.key().lockName().equals(lockName))
        .map(isFailed -> isFailed ? RenewalReply.FAILED : RenewalReply.RENEWED)
        .toList();
  }

  private static void renewOthers(Batch batch) {
    if (batch.renewals().get(0).key().lockName().equals("failing")) {
      batch.reply().completeExceptionally(BackendException.transientFailure(CAUSE, null));
    } else {
      batch.reply().complete(List.of(RenewalReply.RENEWED));
    }
  }

  @Test
  void manyLostLeases_logAHundredWarnings_andTheNumberOfTheOthers() {
    Logger losses = Logback.logger("io.holdfast.lock.engine.runtime.LossLog");
    losses.setLevel(Level.WARN);
    losses.addAppender(log);
    try {
      for (int i = 0; i < 300; i++) {
        acquire("job:" + i);
      }

      runtime.advance(LEASE_TIME.plusSeconds(1));
    } finally {
      losses.detachAppender(log);
      losses.setLevel(null);
    }

    assertThat(warnings()).hasSize(102).last().asString().startsWith("199 more leases were lost");
  }
}
