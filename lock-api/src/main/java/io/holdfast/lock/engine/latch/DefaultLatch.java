package io.holdfast.lock.engine.latch;

import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.PendingOperation;
import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.spi.LatchKey;
import io.holdfast.lock.spi.LatchReply;
import io.holdfast.lock.spi.LockNameValidator;
import io.holdfast.lock.spi.SynchronizerBackend;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The default implementation of {@link DistributedLatch}. */
public final class DefaultLatch implements DistributedLatch {

  private static final Duration MIN_KEPT_FOR = Duration.ofSeconds(1);
  private static final Duration MAX_KEPT_FOR = Duration.ofDays(365);
  private static final int MAX_PARTY_LENGTH = 128;

  private final Engine engine;
  private final LatchWaiters waiters;
  private final SynchronizerBackend backend;
  private final LatchKey key;

  public DefaultLatch(
      Engine engine, LatchWaiters waiters, SynchronizerBackend backend, LatchKey key) {
    this.engine = engine;
    this.waiters = waiters;
    this.backend = backend;
    this.key = key;
  }

  /** Returns the key for valid arguments; throws otherwise. */
  public static LatchKey key(String name, int count, Duration keptFor) {
    if (count < 1) {
      throw new IllegalArgumentException("count must be 1 or more, was " + count);
    }
    Durations.requireWithin("keptFor", keptFor, MIN_KEPT_FOR, MAX_KEPT_FOR);
    return new LatchKey(LockNameValidator.requireValid(name), count, keptFor);
  }

  @Override
  public String name() {
    return key.name();
  }

  @Override
  public int countDown(String party) {
    if (party.isEmpty() || party.length() > MAX_PARTY_LENGTH) {
      throw new IllegalArgumentException(
          "party must be 1..%s characters, was %s".formatted(MAX_PARTY_LENGTH, party.length()));
    }
    return remaining(engine.invokeAndWait(name(), () -> backend.countDown(key, party)));
  }

  @Override
  public int remaining() {
    return remaining(engine.invokeAndWait(name(), () -> backend.latch(key, Duration.ZERO)));
  }

  private int remaining(LatchReply reply) {
    LatchWaiters.requireSameCount(key, reply);
    return reply.missing();
  }

  @Override
  public boolean await(Duration waitTime) throws InterruptedException {
    PendingOperation.throwIfInterrupted();
    engine.requireMayBlock(name());
    return begin(waitTime).await().get();
  }

  @Override
  public CompletionStage<Boolean> awaitAsync(Duration waitTime) {
    return begin(waitTime).toStage(engine.callbacks, Supplier::get);
  }

  private PendingOperation<Supplier<Boolean>> begin(Duration waitTime) {
    return waiters.await(backend, key, LockOptions.requireWaitTime(waitTime));
  }
}
