package io.holdfast.lock.redis.internal.failover;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.internal.connection.FailureListener.Reason;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.failover.Session.Subscription;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Keeps the subscription of a client active on each session of its {@link Master}. */
final class Subscriber {

  private record Registration(
      Subscription subscription, Runnable onSubscribed, @Nullable FirstSession first) {

    void subscribed(Session session) {
      onSubscribed.run();
      if (first != null) {
        first.complete(session);
      }
    }
  }

  private final Master master;
  private volatile @Nullable Registration registration;

  Subscriber(Master master) {
    this.master = master;
  }

  /**
   * Subscribes on the session in use, if there is one, and on all later sessions.
   *
   * @param onSubscribed runs whenever a subscribed session is in use
   * @param first completes with the first subscription; null if no caller waits
   */
  void start(Subscription subscription, Runnable onSubscribed, @Nullable FirstSession first) {
    Registration wanted = new Registration(subscription, onSubscribed, first);
    registration = wanted;
    Session session = master.current();
    if (session != null && session.mustSubscribe()) {
      subscribe(session, wanted);
    }
  }

  boolean isStarted() {
    return registration != null;
  }

  /** Returns the subscription, or null before {@link #start}. */
  @Nullable Subscription subscription() {
    Registration wanted = registration;
    return wanted == null ? null : wanted.subscription();
  }

  /** Subscribes on a session that is not in use yet. */
  CompletionStage<Void> prepare(Session session) {
    Subscription wanted = subscription();
    return wanted != null && session.mustSubscribe()
        ? session.subscribe(wanted)
        : CompletableFuture.completedStage(null);
  }

  /** Called when a session is in use, which may have been prepared before {@link #start}. */
  void opened(Session session) {
    Registration wanted = registration;
    if (wanted == null) {
      return;
    }
    if (session.mustSubscribe()) {
      subscribe(session, wanted);
    } else {
      wanted.subscribed(session);
    }
  }

  /** Returns whether the failure has ended a caller's wait for the first subscription. */
  boolean givesUp(BackendException failure) {
    Registration wanted = registration;
    FirstSession first = wanted == null ? null : wanted.first();
    return first != null && first.givesUp(failure);
  }

  private void subscribe(Session session, Registration wanted) {
    CompletionStage<Void> subscribing = session.subscribe(wanted.subscription());
    subscribing.whenComplete((subscribed, failure) -> {
      if (failure == null) {
        wanted.subscribed(session);
        return;
      }
      BackendException cause = Failures.at(session.address(), failure);
      if (!givesUp(cause)) {
        master.replace(session, Reason.INCOMPLETE, cause);
      }
    });
  }
}
