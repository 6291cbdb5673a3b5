package io.holdfast.lock.spi;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.ForcedRelease;
import io.holdfast.lock.LockContention;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockQuery;
import io.holdfast.lock.LockReport;
import io.holdfast.lock.LockType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The base of a backend that has no server, such as that of the no-op locks. It has no connection,
 * sends no notifications, and offers no operations for operators.
 */
public abstract class InProcessBackend implements LockBackend {

  /** Constructor for subclasses. */
  protected InProcessBackend() {}

  @Override
  public Duration pausedTime() {
    return Duration.ZERO;
  }

  @Override
  public boolean isIoThread() {
    return false;
  }

  @Override
  public CompletionStage<Boolean> looksFree(String mutexName) {
    return CompletableFuture.completedStage(true);
  }

  @Override
  public void forget(LeaseKey key) {}

  @Override
  public List<CompletionStage<ReleaseReply>> releaseAll(List<LeaseKey> keys) {
    return keys.stream().map(this::release).toList();
  }

  @Override
  public CompletionStage<Boolean> raiseFencingTokens(LeaseKey key, long token) {
    return CompletableFuture.completedStage(false);
  }

  @Override
  public void watch(LeaseListener listener) {}

  @Override
  public CompletionStage<LockContention> contention(LockId lock, Set<LockId> heldByCaller) {
    return CompletableFuture.completedStage(LockContention.UNKNOWN);
  }

  @Override
  public CompletionStage<LockList> list(LockQuery query) {
    return CompletableFuture.failedStage(
        BackendException.permanentFailure(description() + " does not support listing locks", null));
  }

  @Override
  public CompletionStage<Boolean> isLocked(LockKind kind, String lockName) {
    LockId lock = LockId.of(kind, lockName);
    boolean isAnyKind = lock.type() != LockType.READ_WRITE;
    return inspect(lock)
        .thenApply(report ->
            report.holders().stream()
                .filter(holder -> isAnyKind || holder.exclusive() == kind.isExclusive())
                .anyMatch(holder -> !holder.retained()));
  }

  @Override
  public CompletionStage<LockReport> inspect(LockId lock) {
    return CompletableFuture.failedStage(
        BackendException.permanentFailure(
            description() + " does not support inspecting locks", null));
  }

  @Override
  public CompletionStage<ForcedRelease> forceRelease(LockId lock, @Nullable String owner) {
    return CompletableFuture.failedStage(
        BackendException.permanentFailure(
            description() + " does not support forced releases", null));
  }

  @Override
  public CompletionStage<Void> checkHealth() {
    return inspect("health").thenAccept(report -> {});
  }

  @Override
  public Optional<SynchronizerBackend> synchronizers() {
    return Optional.empty();
  }
}
