package io.holdfast.examples.benchmarks;

import static io.holdfast.examples.benchmarks.LockFeatures.BLOCKING;
import static io.holdfast.examples.benchmarks.LockFeatures.STAGE;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Reservations: one call, beside a script that does the same with plain keys. */
final class ReservationFeatures {

  private static final String OWNER = "booking";
  private static final String SCRIPT = "one script";
  private static final Duration TIME = Duration.ofMinutes(10);

  private final DistributedLock lock;
  private final String[] keys;
  private final BareRedis bare;
  private final Lineup lineup;

  private ReservationFeatures(Site site, Lineup lineup, int count) throws Exception {
    List<String> names = IntStream.range(0, count).mapToObj(i -> "benchmark-seat:" + i).toList();
    this.lock = site.locks().multiLock(names);
    this.keys = names.toArray(String[]::new);
    this.bare = site.bare();
    this.lineup = lineup;
    lineup.closing(this::cancel);
    lineup.closing(() -> bare.releaseAll(keys));
    lineup.closing(ignoringResult(script(BareRedis.CANCEL, OWNER))::run);
  }

  static List<Feature> all(List<Site> sites) {
    List<Feature> all = new ArrayList<>();
    for (int count : List.of(1, 2_000)) {
      all.add(feature("reserving", count, sites, ReservationFeatures::reserving));
      all.add(feature("extending", count, sites, ReservationFeatures::extending));
      all.add(feature("cancelling", count, sites, ReservationFeatures::cancelling));
      all.add(feature("status of", count, sites, ReservationFeatures::reading));
      all.add(feature("resuming", count, sites, ReservationFeatures::resuming));
    }
    return all;
  }

  private static Feature feature(
      String call, int count, List<Site> sites, Consumer<ReservationFeatures> contenders) {
    String names = count == 1 ? "1 name" : Feature.count(count, "names");
    return new Feature(
        "reservation, " + call + " " + names,
        sites,
        (site, lineup) -> contenders.accept(new ReservationFeatures(site, lineup, count)));
  }

  private void reserving() {
    BooleanSupplier cancel = script(BareRedis.CANCEL, OWNER);
    lineup.ours(BLOCKING, timing(this::cancel, () -> lock.tryReserve(OWNER, TIME)));
    lineup.ours(STAGE, timing(this::cancel, () -> join(lock.tryReserveAsync(OWNER, TIME))));
    lineup.baseline(SCRIPT, timing(ignoringResult(cancel), script(BareRedis.RESERVE, OWNER)));
  }

  private void extending() {
    reserveOnBothSides();
    lineup.ours(BLOCKING, timing(() -> lock.tryExtendReservation(OWNER, TIME)));
    lineup.ours(STAGE, timing(() -> join(lock.tryExtendReservationAsync(OWNER, TIME))));
    lineup.baseline(SCRIPT, timing(script(BareRedis.EXTEND, OWNER)));
  }

  private void cancelling() {
    BooleanSupplier reserve = script(BareRedis.RESERVE, OWNER);
    lineup.ours(BLOCKING, timing(this::reserve, always(this::cancel)));
    lineup.ours(
        STAGE, timing(this::reserve, always(() -> join(lock.cancelReservationAsync(OWNER)))));
    lineup.baseline(SCRIPT, timing(ignoringResult(reserve), script(BareRedis.CANCEL, OWNER)));
  }

  /** A seat map, in which another owner has all names. */
  private void reading() {
    reserveOnBothSides();
    String visitor = "visitor";
    lineup.ours(
        BLOCKING, timing(() -> lock.reservationStatus(visitor).taken().size() == keys.length));
    lineup.ours(
        STAGE,
        timing(() -> join(lock.reservationStatusAsync(visitor)).taken().size() == keys.length));
    lineup.baseline(SCRIPT, timing(script(BareRedis.STATUS, visitor)));
  }

  private void resuming() {
    BooleanSupplier reserve = script(BareRedis.RESERVE, OWNER);
    lineup.ours(BLOCKING, timeResuming(() -> lock.tryResume(OWNER)));
    lineup.ours(STAGE, timeResuming(() -> join(lock.tryResumeAsync(OWNER))));
    Runnable reserveAgain =
        () -> {
          bare.releaseAll(keys);
          Feature.require(reserve.getAsBoolean(), "free keys were not reserved");
        };
    lineup.baseline(SCRIPT, timing(reserveAgain, script(BareRedis.RESUME, OWNER)));
  }

  /** Times only the call, without the reservation before it and the release after it. */
  private Lineup.Timing timeResuming(Supplier<Optional<Lease>> resume) {
    return time ->
        Median.micros(
            time,
            () -> {
              reserve();
              long start = System.nanoTime();
              Optional<Lease> lease = resume.get();
              long nanos = System.nanoTime() - start;
              lease
                  .orElseThrow(() -> new BenchmarkException("a reservation was not resumed"))
                  .close();
              return nanos;
            });
  }

  private static Lineup.Timing timing(BooleanSupplier call) {
    return timing(() -> {}, call);
  }

  /** Times only the call, which has to return true. */
  private static Lineup.Timing timing(Runnable before, BooleanSupplier call) {
    return time ->
        Median.micros(
            time,
            () -> {
              before.run();
              long start = System.nanoTime();
              boolean isRight = call.getAsBoolean();
              long nanos = System.nanoTime() - start;
              Feature.require(isRight, "a call for reservations had a wrong result");
              return nanos;
            });
  }

  private void reserve() {
    Feature.require(lock.tryReserve(OWNER, TIME), "free names were not reserved");
  }

  private void reserveOnBothSides() {
    reserve();
    Feature.require(script(BareRedis.RESERVE, OWNER).getAsBoolean(), "free keys were not reserved");
  }

  private void cancel() {
    lock.cancelReservation(OWNER);
  }

  private BooleanSupplier script(String script, String owner) {
    return bare.reservations(script, keys, owner, TIME);
  }

  private static BooleanSupplier always(Runnable call) {
    return () -> {
      call.run();
      return true;
    };
  }

  private static Runnable ignoringResult(BooleanSupplier call) {
    return () -> {
      var _ = call.getAsBoolean();
    };
  }

  private static <T> T join(CompletionStage<T> call) {
    return call.toCompletableFuture().join();
  }
}
