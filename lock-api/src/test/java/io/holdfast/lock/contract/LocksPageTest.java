package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedReadWriteLock;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Compiles and runs the code that docs/locks.md shows. */
class LocksPageTest {

  private static final Path PAGE = Path.of("../docs/locks.md");
  private static final Path THIS =
      Path.of("src/test/java/io/holdfast/lock/contract/LocksPageTest.java");

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  private final LockClient locks =
      DefaultLockClient.create(new MemoryBackend(store), LockOptions.defaults(), runtime);

  private final List<Object> done = new ArrayList<>();
  private final String catalog = "catalog";
  private final String order = "order";
  private final String model = "model";

  /** Represents the work that a service does while it holds a lease. */
  private final class Work {
    void send() {
      done.add("report");
    }

    /** Declines every card. */
    boolean chargeAndConfirm(String bookingId) {
      done.add(bookingId);
      return false;
    }
  }

  @SuppressWarnings("serial") // It is never serialized.
  private static final class ReservationEnded extends RuntimeException {}

  private void show(String what) {
    done.add(what);
  }

  private void ship(String what) {
    done.add(what);
  }

  private void alert(LossReason reason) {
    done.add(reason);
  }

  private void train(String what) {
    done.add(what);
  }

  @Test
  void page_showsOnlyCodeFromThisTest() throws IOException {
    String source = Files.readString(THIS).replaceAll("\\s+", "");
    boolean inCode = false;
    List<String> shown = new ArrayList<>();

    for (String line : Files.readAllLines(PAGE)) {
      if (line.startsWith("```")) {
        inCode = line.equals("```java");
      } else if (line.equals("@Bean") || line.contains("addShutdownHook")) {
        inCode = false; // The manual's own tests run the code that needs Spring or a process.
      } else if (inCode) {
        shown.add(line.replaceAll("//.*", "").replaceAll("\\s+", ""));
      }
    }

    assertThat(shown).hasSizeGreaterThan(20).allMatch(source::contains);
  }

  @Test
  void mutex() throws Exception {
    DistributedLock lock = locks.lock("order:42");

    try (Lease lease = lock.acquire()) {
      ship(order);
      assertThat(lease.isHeld()).isTrue();
    }
    assertThat(done).containsExactly(order);
  }

  @Test
  void mutex_lostDuringTheWork_stopsItAndAlerts() {
    DistributedLock lock = locks.lock("order:42");
    List<String> parcels = List.of("first", "second");

    assertThatThrownBy(
            () -> {
              try (Lease lease = lock.acquire()) {
                lease.onLost(loss -> alert(loss.reason()));
                for (String parcel : parcels) {
                  lease.ensureHeld();
                  ship(parcel);
                  store.delete(LockType.MUTEX, "order:42");
                  runtime.advance(Duration.ofSeconds(11));
                }
              }
            })
        .isInstanceOf(LeaseLostException.class);

    assertThat(done).containsExactly("first", LossReason.GONE);
  }

  @Test
  void job_calledEveryMinute_runsAgainAfterAnHour() throws Exception {
    Work reports = new Work();
    List<Integer> runsSoFar = new ArrayList<>();

    for (int minute = 0; minute <= 61; minute++) {
      Optional<Lease> turn = locks.lock("report").tryAcquire();
      if (turn.isPresent()) {
        try (Lease lease = turn.get()) {
          reports.send();
          lease.releaseAfter(Duration.ofHours(1));
        }
      }
      runsSoFar.add(done.size());
      runtime.advance(Duration.ofMinutes(1));
    }

    assertThat(runsSoFar.subList(0, 60)).containsOnly(1);
    assertThat(runsSoFar).endsWith(2);
  }

  @Test
  void readWriteLock() throws Exception {
    DistributedReadWriteLock lock = locks.readWriteLock("catalog");

    try (Lease lease = lock.readLock().acquire()) {
      show(catalog);
      assertThat(lease.isHeld()).isTrue();
    }
    assertThat(done).containsExactly(catalog);
  }

  @Test
  void semaphore() throws Exception {
    DistributedSemaphore gpus = locks.semaphore("gpus", 8);

    try (Lease lease = gpus.permits(3).acquire()) {
      train(model);
      assertThat(lease.isHeld()).isTrue();
    }
    assertThat(gpus.available()).isEqualTo(8);
  }

  @Test
  void reservation_afterADeclinedCard_lastsFiveMinutes() {
    String bookingId = "booking:1";
    Work bookings = new Work();
    DistributedLock seats = locks.multiLock(List.of("seat:7a", "seat:7b"));

    boolean isReserved = seats.tryReserve(bookingId, Duration.ofMinutes(10));
    try (Lease lease = seats.tryResume(bookingId).orElseThrow(ReservationEnded::new)) {
      if (!bookings.chargeAndConfirm(bookingId)) {
        lease.reserve(bookingId, Duration.ofMinutes(5));
      }
    }

    assertThat(isReserved).isTrue();
    runtime.advance(Duration.ofSeconds(299));
    assertThat(store.isHeld("seat:7a")).isTrue();
    runtime.advance(Duration.ofSeconds(1));
    assertThat(store.isAnythingHeld()).isFalse();
  }

  @Test
  void latch() throws Exception {
    DistributedLatch ready = locks.latch("import:2024-06-01", 3);

    ready.countDown("orders");
    ready.countDown("customers");
    ready.countDown("prices");
    boolean open = ready.await(Duration.ofMinutes(5));

    assertThat(open).isTrue();
  }

  @Test
  void refusingRepetitions() {
    for (int i = 0; i < 2; i++) {
      if (locks.lock("ship:42").tryHoldFor(Duration.ofMinutes(5))) {
        ship(order); // at most once in five minutes
      }
    }

    assertThat(done).hasSize(1);
  }
}
