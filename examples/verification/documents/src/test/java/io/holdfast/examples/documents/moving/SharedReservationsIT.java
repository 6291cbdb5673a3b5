package io.holdfast.examples.documents.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockHolder;
import io.holdfast.lock.LockQuery;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** A client of {@link Version#FIRST_RESERVATIONS} and a current client serve the same buyer. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SharedReservationsIT {

  private static final Duration BUSY = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final List<String> BOTH = List.of("seat:7a", "seat:7b");

  static final List<List<String>> CARTS = List.of(List.of("seat:7a"), BOTH);

  /** Runs in the class loader of the old version, and makes Ann's calls. */
  public static final class OldClient implements BiPredicate<String, List<String>>, AutoCloseable {
    private final LockClient locks;

    public OldClient(String uri) {
      locks = RedisLocks.builder().uri(uri).requestTimeout(BUSY).connectTimeout(BUSY).connect();
    }

    @Override
    public boolean test(String call, List<String> seats) {
      DistributedLock lock = locks.multiLock(seats);
      return switch (call) {
        case "reserve" -> lock.tryReserve("ann", HOUR);
        case "resume" -> {
          Optional<Lease> lease = lock.tryResume("ann");
          lease.ifPresent(Lease::close);
          yield lease.isPresent();
        }
        default ->
            locks.admin().list(LockQuery.of("seat:", 10)).locks().stream()
                    .filter(one -> one.holders().getFirst().state() == LockHolder.State.RESERVED)
                    .count()
                == seats.size();
      };
    }

    @Override
    public void close() {
      locks.close();
    }
  }

  private InMemoryRedis redis;
  private LockClient locks;
  private URLClassLoader loader;
  private BiPredicate<String, List<String>> old;

  @BeforeAll
  @SuppressWarnings("unchecked") // The class is that of OldClient.
  void connect() throws Exception {
    loader = Version.FIRST_RESERVATIONS.newClassLoader();
    assertThat(loader.loadClass(DistributedLock.class.getName()).getMethods())
        .noneMatch(method -> method.getName().equals("cancelReservation"));
    redis = InMemoryRedis.start();
    locks =
        RedisLocks.builder().uri(redis.uri()).requestTimeout(BUSY).connectTimeout(BUSY).connect();
    Thread.currentThread().setContextClassLoader(loader); // This method has a thread of its own.
    old =
        (BiPredicate<String, List<String>>)
            loader
                .loadClass(OldClient.class.getName())
                .getConstructor(String.class)
                .newInstance(redis.uri());
  }

  @AfterEach
  void freeTheSeats() {
    BOTH.forEach(locks.admin()::forceRelease);
  }

  @AfterAll
  void close() throws Exception {
    ((AutoCloseable) old).close();
    locks.close();
    redis.close();
    loader.close();
  }

  @ParameterizedTest
  @FieldSource("CARTS")
  void oldReservation_isReadExtendedResumedAndCancelled(List<String> cart) {
    DistributedLock seats = locks.multiLock(cart);

    assertThat(old.test("reserve", cart)).isTrue();
    assertThat(seats.reservationStatus("ann").owned()).containsExactlyElementsOf(cart);
    assertThat(seats.tryReserve("bob", HOUR)).isFalse();
    seats.tryResume("ann").orElseThrow().close();

    assertThat(old.test("reserve", cart)).isTrue();
    seats.cancelReservation("ann");
    assertThat(seats.reservationStatus("bob").taken()).isEmpty();

    assertThat(old.test("reserve", cart)).isTrue();
    assertThat(seats.tryExtendReservation("ann", HOUR)).isTrue();
    assertThat(old.test("resume", cart)).isTrue();
  }

  @ParameterizedTest
  @FieldSource("CARTS")
  void newReservation_isListedExtendedAndResumedByTheOldClient(List<String> cart) {
    DistributedLock seats = locks.multiLock(cart);
    assertThat(seats.tryReserve("ann", HOUR)).isTrue();
    seats.tryResume("ann").orElseThrow().reserve("ann", HOUR);

    assertThat(old.test("list", cart)).isTrue();
    assertThat(old.test("reserve", cart)).isTrue();
    assertThat(locks.lock("seat:7a").reservationStatus("ann").owned()).hasSize(1);
    assertThat(old.test("resume", cart)).isTrue();
  }

  @Test
  void oldReservationsOfSingleSeats_areFoundByAMultiLock() {
    assertThat(BOTH).allMatch(seat -> old.test("reserve", List.of(seat)));

    assertThat(locks.multiLock(BOTH).reservationStatus("ann").owned()).hasSize(2);
    assertThat(locks.multiLock(BOTH).tryExtendReservation("ann", HOUR)).isTrue();
  }
}
