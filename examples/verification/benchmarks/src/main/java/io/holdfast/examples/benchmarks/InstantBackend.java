package io.holdfast.examples.benchmarks;

import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.InProcessBackend;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.RenewalReply;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** Grants every request immediately, so that only the cost of the client remains. */
final class InstantBackend extends InProcessBackend {

  private final AtomicLong fencingToken = new AtomicLong();

  @Override
  public String description() {
    return "nowhere";
  }

  @Override
  public Duration requestTimeout() {
    return Duration.ofSeconds(1);
  }

  @Override
  public CompletionStage<AcquireReply> acquire(LeaseKey key, GrantListener listener) {
    return CompletableFuture.completedFuture(
        new AcquireReply.Granted(fencingToken.incrementAndGet(), System.nanoTime()));
  }

  @Override
  public CompletionStage<ReleaseReply> release(LeaseKey key) {
    return CompletableFuture.completedFuture(ReleaseReply.RELEASED);
  }

  @Override
  public CompletionStage<List<RenewalReply>> renew(List<Renewal> renewals) {
    return CompletableFuture.completedFuture(
        Collections.nCopies(renewals.size(), RenewalReply.RENEWED));
  }

  @Override
  public void close() {}
}
