package io.holdfast.examples.simulate;

import io.holdfast.examples.simulate.ReservationJudge.Booking;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** The calls of a worker for reservations. All workers use the same owners. */
final class Buyer {

  private static final List<String> OWNERS = List.of("ann", "bob");

  /** About two round trips, so that a cancellation meets a call in any of its steps. */
  private static final long CANCEL_WITHIN_NANOS = 1_000_000;

  private final Worker worker;
  private final LockClient locks;
  private final World world;
  private final ReservationJudge judge;
  private final SplittableRandom random;

  Buyer(Worker worker, LockClient locks, World world, SplittableRandom random) {
    this.worker = worker;
    this.locks = locks;
    this.world = world;
    this.judge = world.judge().reservations();
    this.random = random;
  }

  /** Makes one call. Half of the calls are for the current reservation, if there is one. */
  void call(LockOptions usual, boolean isFixed) {
    Booking any = new Booking(owner(), Want.of(world.schedule().kind(), random));
    Booking booking = judge.holder().filter(current -> random.nextBoolean()).orElse(any);
    Duration retryTime =
        random.nextInt(4) == 0 ? world.schedule().requestTimeout().multipliedBy(2) : Duration.ZERO;
    LockOptions options = usual.toBuilder().retryTime(retryTime).build();
    switch (random.nextInt(16)) {
      case 0, 1, 2, 3, 4, 5 -> reserve(booking, options);
      case 6 -> extend(booking, options);
      case 7 -> readStatus(booking, options);
      case 8, 9 -> cancel(booking, options);
      default -> resumeOnceOrTwice(booking, options, isFixed);
    }
  }

  private void resumeOnceOrTwice(Booking booking, LockOptions options, boolean isFixed) {
    resume(booking, options, isFixed);
    if (random.nextInt(3) == 0) {
      world
          .client(random.nextInt(Schedule.CLIENTS))
          .callBeside(other -> other.resume(booking, options, isFixed));
    }
  }

  private void reserve(Booking booking, LockOptions options) {
    long start = world.timeline().nowNanos();
    Duration time = reservationTime();
    world.trace().event(worker.name(), "reserves " + booking + ", milliseconds:", time.toMillis());
    await(
        lock(booking, options).tryReserveAsync(booking.owner(), time),
        (isReserved, failure) -> {
          if (failure == null && isReserved) {
            reserved(booking, start, time);
          } else {
            trace("has not reserved " + booking, failure);
          }
          worker.callAgain();
        });
  }

  private void extend(Booking booking, LockOptions options) {
    long start = world.timeline().nowNanos();
    Duration time = reservationTime();
    world.trace().event(worker.name(), "extends " + booking + ", milliseconds:", time.toMillis());
    await(
        lock(booking, options).tryExtendReservationAsync(booking.owner(), time),
        (isExtended, failure) -> {
          if (failure == null && isExtended) {
            reserved(booking, start, time);
          } else {
            trace("has not extended " + booking, failure);
            if (failure == null) {
              judge.missed(worker.name(), booking, start);
            }
          }
          worker.callAgain();
        });
  }

  private void readStatus(Booking booking, LockOptions options) {
    long start = world.timeline().nowNanos();
    world.trace().event(worker.name(), "reads the status of " + booking, 0);
    await(
        lock(booking, options).reservationStatusAsync(booking.owner()),
        (status, failure) -> {
          if (failure != null) {
            trace("has no status of " + booking, failure);
          } else if (status.owned().contains(Worker.LOCK)) {
            judge.found(worker.name(), booking, start);
          } else {
            judge.missed(worker.name(), new Booking(booking.owner(), Want.MUTEX), start);
          }
          worker.callAgain();
        });
  }

  private void cancel(Booking booking, LockOptions options) {
    ReservationJudge.Cancellation call = judge.cancels(booking.owner());
    world.trace().event(worker.name(), "cancels " + booking, 0);
    await(
        lock(booking, options).cancelReservationAsync(booking.owner()),
        (done, failure) -> {
          judge.ended(call);
          trace("has ended the cancellation of " + booking, failure);
          if (failure != null) {
            // The next reservation, which a late request of this call must leave alone.
            world
                .client(random.nextInt(Schedule.CLIENTS))
                .callBeside(other -> other.reserve(booking, options));
          }
          worker.callAgain();
        });
  }

  private void resume(Booking booking, LockOptions options, boolean isFixed) {
    ReservationJudge.Resume call = judge.resumes(booking, options.leaseTime());
    world.trace().event(worker.name(), "resumes " + booking, 0);
    await(
        lock(booking, options).tryResumeAsync(booking.owner()),
        (lease, failure) -> {
          judge.ended(call, failure != null || !options.retryTime().isZero());
          if (failure == null && lease.isPresent()) {
            judge.granted(call);
            worker.workWith(lease.get(), booking.want(), isFixed);
            return;
          }
          trace("has not resumed " + booking, failure);
          if (failure == null) {
            judge.foundNothing(worker.name(), call);
          }
          worker.callAgain();
        });
  }

  /** Turns a lease into a reservation. The stage completes normally when the call has ended. */
  CompletionStage<?> turnBack(Lease lease, Want want) {
    Booking booking = new Booking(owner(), want);
    long start = world.timeline().nowNanos();
    Duration time = reservationTime();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    world
        .trace()
        .event(worker.name(), "converts to " + booking + ", milliseconds:", time.toMillis());
    lease
        .reserveAsync(booking.owner(), time)
        .whenComplete(
            world.failOnException((done, failure) -> {
              if (failure == null) {
                reserved(booking, start, time);
              } else {
                trace("has not reserved " + booking, failure);
              }
              ended.complete(null);
            }));
    return ended;
  }

  private <T> void await(CompletionStage<T> call, BiConsumer<T, Throwable> callback) {
    worker.await(call, callback);
    if (random.nextInt(16) == 0) {
      worker.later(
          random.nextLong(CANCEL_WITHIN_NANOS), () -> call.toCompletableFuture().cancel(false));
    }
  }

  private void reserved(Booking booking, long startNanos, Duration time) {
    world.trace().event(worker.name(), "has reserved " + booking, 0);
    judge.reserved(worker.name(), booking, startNanos, time);
  }

  private void trace(String what, Throwable failure) {
    String why =
        Optional.ofNullable(failure).map(one -> ": " + one.getClass().getSimpleName()).orElse("");
    world.trace().event(worker.name(), what + why, 0);
  }

  private DistributedLock lock(Booking booking, LockOptions options) {
    return booking.want().lock(locks, Worker.LOCK, options);
  }

  private String owner() {
    return OWNERS.get(random.nextInt(OWNERS.size()));
  }

  /** Returns a quarter of a lease time to two lease times. */
  private Duration reservationTime() {
    return world.schedule().leaseTime().multipliedBy(random.nextInt(1, 9)).dividedBy(4);
  }
}
