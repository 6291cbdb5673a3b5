package io.holdfast.lock.engine.election;

import io.holdfast.lock.Leader;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.Poller;
import io.holdfast.lock.engine.runtime.TimerQueue;
import io.holdfast.lock.spi.SynchronizerBackend;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notifies an observer of the leader of an election, one change at a time. */
final class LeaderObservation implements LeaderElection.Observation {

  private static final Logger LOG = LoggerFactory.getLogger(LeaderObservation.class);

  private final Engine engine;
  private final String name;
  private final Consumer<Optional<Leader>> observer;
  private final Poller<Optional<Leader>> poller;
  private final TimerQueue.Timer retryTimer;
  private final Queue<Optional<Leader>> changes = new ConcurrentLinkedQueue<>();
  private final AtomicInteger pendingNotifications = new AtomicInteger();
  private volatile boolean closed;
  // Written by one reply handler and read by the next.
  private volatile boolean initialized;
  private volatile Optional<Leader> lastLeader = Optional.empty();

  LeaderObservation(
      Engine engine,
      SynchronizerBackend backend,
      String name,
      Consumer<Optional<Leader>> observer) {
    this.engine = engine;
    this.retryTimer = engine.timers.newTimer(this::startNotifying);
    this.name = name;
    this.observer = observer;
    this.poller =
        new Poller<>(
            engine,
            subscriptionTime -> backend.leader(name, subscriptionTime),
            this::onReply,
            failure ->
                LOG.debug("Could not read the leader of election '{}'; retrying", name, failure),
            new Poller.WatchTarget(backend, LockType.ELECTION, name));
  }

  LeaderObservation start() {
    poller.poll();
    return this;
  }

  private void onReply(Optional<Leader> leader) {
    if (initialized && leader.equals(lastLeader)) {
      return;
    }
    changes.add(leader); // First, so that the next reply adds it if this throws.
    initialized = true;
    lastLeader = leader;
    if (pendingNotifications.getAndIncrement() == 0) {
      startNotifying();
    }
  }

  private void startNotifying() {
    try {
      engine.callbacks.run(this::notifyObserver);
    } catch (VirtualMachineError e) {
      engine.timers.retry(retryTimer);
    }
  }

  private void notifyObserver() {
    do {
      Optional<Leader> next = changes.remove();
      if (!closed) {
        try {
          observer.accept(next);
        } catch (Throwable e) { // Also errors, because the next change must still be reported.
          LOG.error("An observer of election '{}' threw an exception", name, e);
        }
      }
    } while (pendingNotifications.decrementAndGet() > 0);
  }

  @Override
  public void close() {
    closed = true;
    poller.stop();
  }
}
