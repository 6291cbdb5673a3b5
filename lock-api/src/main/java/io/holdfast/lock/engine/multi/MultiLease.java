package io.holdfast.lock.engine.multi;

import io.holdfast.lock.Guarantee;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseEnd;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.lease.GrantedLease;
import io.holdfast.lock.engine.lease.LeaseConversion;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.LeaseSummary;
import io.holdfast.lock.engine.lease.LeaseTimeChange;
import io.holdfast.lock.engine.lease.ManagedLease;
import io.holdfast.lock.engine.runtime.Cleanup;
import io.holdfast.lock.engine.runtime.Engine;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A lease of several locks. It has no state of its own, but reports the worst state of its parts.
 * If one part is lost, the others stay held until their release, because the holder may still be
 * working on the resources that they protect.
 */
public final class MultiLease implements GrantedLease {

  /** From harmless to severe. */
  private static final List<ReleaseResult> BY_SEVERITY =
      List.of(
          ReleaseResult.ALREADY_RELEASED,
          ReleaseResult.RELEASED,
          ReleaseResult.UNCONFIRMED,
          ReleaseResult.EXPIRED,
          ReleaseResult.NOT_OWNER);

  private final Engine engine;
  private final List<LeaseHandle> parts;
  private final List<String> names;
  private final LeaseSummary summary;
  private final long greatestToken;

  /** Creates the lease of parts that are in the order of their names. */
  public MultiLease(Engine engine, List<LeaseHandle> parts) {
    this.engine = engine;
    this.parts = List.copyOf(parts);
    this.names = parts.stream().map(Lease::lockName).toList();
    this.summary = new LeaseSummary(engine, this.parts);
    this.greatestToken =
        parts.stream().mapToLong(part -> part.managedLease().fencingToken()).max().orElseThrow();
  }

  /** Returns the name of a multi-lock. */
  public static String nameOf(Stream<String> parts) {
    return parts.collect(Collectors.joining(" + "));
  }

  @Override
  public String lockName() {
    return nameOf(names.stream());
  }

  @Override
  public Lease acquiredAt(Supplier<String> callSite) {
    parts.forEach(part -> part.acquiredAt(callSite));
    return this;
  }

  @Override
  public List<Lease> parts() {
    return List.copyOf(parts);
  }

  @Override
  public long fencingToken() {
    summary.onUse();
    return greatestToken;
  }

  @Override
  public long fencingToken(String lockName) {
    int index = Collections.binarySearch(names, lockName);
    return index < 0 ? GrantedLease.super.fencingToken(lockName) : parts.get(index).fencingToken();
  }

  @Override
  public Guarantee guarantee() {
    return parts.stream()
        .map(Lease::guarantee)
        .min(Comparator.comparingInt(Guarantee::servers))
        .orElseThrow();
  }

  @Override
  public LeaseState state() {
    LeaseState live = summary.liveState();
    if (live != null) {
      return live;
    }
    List<LeaseState> states = parts.stream().map(Lease::state).toList();
    if (states.contains(LeaseState.LOST)) {
      return LeaseState.LOST;
    }
    return states.stream().max(Comparator.naturalOrder()).orElseThrow();
  }

  /** Returns false if a part may have ended. Takes constant time, and shows the caller no loss. */
  public boolean isSurelyLive() {
    return summary.liveState() != null;
  }

  @Override
  public void ensureHeld() {
    if (isSurelyLive()) {
      return;
    }
    for (LeaseHandle part : parts) {
      if (part.managedLease().lossReason() != null) {
        part.ensureHeld();
      }
    }
    parts.forEach(Lease::ensureHeld);
  }

  @Override
  public Duration validity() {
    Duration live = summary.liveValidity();
    return live != null
        ? live
        : parts.stream().map(Lease::validity).min(Comparator.naturalOrder()).orElseThrow();
  }

  @Override
  public Lease onLost(Consumer<? super LeaseLostException> action) {
    AtomicBoolean notified = new AtomicBoolean();
    for (LeaseHandle part : parts) {
      part.onLost(loss -> {
        if (notified.compareAndSet(false, true)) {
          action.accept(loss);
        }
      });
    }
    return this;
  }

  @Override
  public CompletionStage<LeaseEnd> ended() {
    CompletableFuture<LeaseEnd> result = new CompletableFuture<>();
    CompletionStage<LeaseEnd> last = CompletableFuture.completedStage(new LeaseEnd.Released());
    for (LeaseHandle part : parts) {
      CompletionStage<LeaseEnd> ended = part.ended();
      ended.thenAccept(end -> completeIfLost(end, result));
      last = last.thenCombine(ended, MultiLease::firstLossOrEnd);
    }
    last.thenAccept(result::complete);
    return result.minimalCompletionStage();
  }

  /** Keeps a loss, because another thread may end the last part before that loss is passed on. */
  private static LeaseEnd firstLossOrEnd(LeaseEnd before, LeaseEnd end) {
    return before instanceof LeaseEnd.Lost ? before : end;
  }

  /** The loss of one part ends the whole lease. */
  private static void completeIfLost(LeaseEnd end, CompletableFuture<LeaseEnd> result) {
    if (end instanceof LeaseEnd.Lost) {
      result.complete(end);
    }
  }

  private LeaseTimeChange renewal(Duration leaseTime) {
    List<ManagedLease> leases = parts.stream().map(LeaseHandle::managedLease).toList();
    return new LeaseTimeChange(engine, this, leases, leaseTime);
  }

  @Override
  public void renew(Duration leaseTime) {
    renewal(leaseTime).await();
  }

  @Override
  public CompletionStage<Void> renewAsync(Duration leaseTime) {
    return renewal(leaseTime).toStage();
  }

  /** Releases all parts in parallel, and returns the most severe result. */
  private CompletionStage<ReleaseResult> releaseAll(
      Function<LeaseHandle, CompletionStage<ReleaseResult>> release) {
    CompletableFuture<ReleaseResult> all = new CompletableFuture<>();
    AtomicInteger severity = new AtomicInteger();
    AtomicInteger pending = new AtomicInteger(parts.size());
    Consumer<ReleaseResult> onResult =
        result -> {
          severity.accumulateAndGet(BY_SEVERITY.indexOf(result), Math::max);
          if (pending.decrementAndGet() == 0) {
            all.complete(BY_SEVERITY.get(severity.get()));
          }
        };
    parts.forEach(part -> release.apply(part).thenAccept(onResult));
    return all;
  }

  @Override
  public CompletionStage<ReleaseResult> beginReleaseByHolder() {
    try (Cleanup.Releases releases = engine.cleanup.releases(parts.size())) {
      return releaseAll(part -> part.beginReleaseByHolder(releases::add));
    }
  }

  @Override
  public ReleaseResult release() {
    return engine.cleanup.await(beginReleaseByHolder());
  }

  @Override
  public CompletionStage<ReleaseResult> releaseAsync() {
    return engine.callbacks.stageOf(beginReleaseByHolder());
  }

  @Override
  public CompletionStage<ReleaseResult> releaseAfter(Duration delay) {
    return engine.callbacks.stageOf(releaseAll(part -> part.beginReleaseAfter(delay)));
  }

  @Override
  public void reserve(String owner, Duration time) {
    new LeaseConversion(this, parts, owner, time).await();
  }

  @Override
  public CompletionStage<Void> reserveAsync(String owner, Duration time) {
    return new LeaseConversion(this, parts, owner, time).toStage();
  }

  @Override
  public void releaseQuietly() {
    LeaseHandle.discard(engine, parts);
  }

  /** Omits the secret tokens. */
  @Override
  public String toString() {
    return "Lease[%s, %s, fencing token %s]".formatted(lockName(), state(), fencingToken());
  }
}
