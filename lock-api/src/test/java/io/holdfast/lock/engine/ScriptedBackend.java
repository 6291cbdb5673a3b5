package io.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.InProcessBackend;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LeaseListener;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.RenewalReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Records every request; the test completes the replies. */
public final class ScriptedBackend extends InProcessBackend {

  public record Request(
      LeaseKey key, GrantListener listener, CompletableFuture<AcquireReply> reply) {}

  public record Release(LeaseKey key, CompletableFuture<ReleaseReply> reply) {}

  public record Batch(List<Renewal> renewals, CompletableFuture<List<RenewalReply>> reply) {}

  public final List<Request> requests = new ArrayList<>();
  public final List<Release> releases = new ArrayList<>();
  public final List<LeaseKey> forgotten = new ArrayList<>();
  public final List<Integer> releasedTogether = new ArrayList<>();
  public final List<Batch> batches = new ArrayList<>();
  RuntimeException failureToClose;
  volatile Thread ioThread;
  public volatile Duration requestTimeout = Duration.ofMillis(100);
  public LeaseListener leases;
  public boolean isRetaining;
  public Supplier<Duration> pausedTime = () -> Duration.ZERO;
  public Duration longestLeaseTime = Duration.ofDays(1000);

  public Request lastRequest() {
    return last(requests, "acquisition");
  }

  public Release lastRelease() {
    return last(releases, "release");
  }

  public Batch lastBatch() {
    return last(batches, "renewal");
  }

  private static <T> T last(List<T> requests, String kind) {
    assertThat(requests).as("%s requests of the client", kind).isNotEmpty();
    return requests.get(requests.size() - 1);
  }

  @Override
  public String description() {
    return "script";
  }

  @Override
  public Duration requestTimeout() {
    return requestTimeout;
  }

  @Override
  public Duration pausedTime() {
    return pausedTime.get();
  }

  @Override
  public void requireLeaseTime(Duration leaseTime) {
    if (leaseTime.compareTo(longestLeaseTime) > 0) {
      throw new IllegalArgumentException("at most " + longestLeaseTime);
    }
  }

  @Override
  public boolean isRetaining() {
    return isRetaining;
  }

  @Override
  public boolean isIoThread() {
    return Thread.currentThread() == ioThread;
  }

  @Override
  public CompletionStage<AcquireReply> acquire(LeaseKey key, GrantListener listener) {
    requests.add(new Request(key, listener, new CompletableFuture<>()));
    return lastRequest().reply();
  }

  @Override
  public CompletionStage<ReleaseReply> release(LeaseKey key) {
    releases.add(new Release(key, new CompletableFuture<>()));
    return lastRelease().reply();
  }

  @Override
  public void forget(LeaseKey key) {
    forgotten.add(key);
  }

  @Override
  public List<CompletionStage<ReleaseReply>> releaseAll(List<LeaseKey> keys) {
    releasedTogether.add(keys.size());
    return super.releaseAll(keys);
  }

  @Override
  public CompletionStage<List<RenewalReply>> renew(List<Renewal> renewals) {
    batches.add(new Batch(List.copyOf(renewals), new CompletableFuture<>()));
    return lastBatch().reply();
  }

  @Override
  public void watch(LeaseListener listener) {
    leases = listener;
  }

  @Override
  public boolean reportsChanges() {
    return true;
  }

  @Override
  public void close() {
    if (failureToClose != null) {
      throw failureToClose;
    }
  }
}
