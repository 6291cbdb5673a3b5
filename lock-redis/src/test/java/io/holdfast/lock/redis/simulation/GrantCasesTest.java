package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.lease.NamedLock;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.ReservationBackend;
import io.holdfast.lock.spi.SynchronizerBackend;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Reads the kinds of locks and the sources of grants from the code, so that {@link GrantsTest}
 * misses none.
 */
class GrantCasesTest {

  private static final List<GrantKind> KINDS = List.of(GrantKind.values());

  @Test
  void eachLockOfAClient_isAGrantKind() {
    // A reentrant lock is a view of a mutex.
    Set<String> withoutOwnLease = Set.of("reentrantLock", "latch", "admin", "close", "shutdown");

    assertThat(Stream.of(LockClient.class.getMethods()).map(Method::getName))
        .filteredOn(name -> !withoutOwnLease.contains(name))
        .hasSameElementsAs(KINDS.stream().map(GrantKind::factory).toList());
  }

  @Test
  void eachTypeWithHolders_isAGrantKind() {
    assertThat(LockType.values())
        .filteredOn(type -> type != LockType.LATCH)
        .hasSameElementsAs(KINDS.stream().map(kind -> kind.stored().type()).toList());
  }

  @Test
  void eachConstantOfLockKind_isAGrantKind() throws IllegalAccessException {
    for (Field constant : LockKind.class.getFields()) {
      assertThat(KINDS).<Object>extracting(GrantKind::stored).contains(constant.get(null));
    }
  }

  @Test
  void eachMethodThatDeliversAGrant_belongsToAGrantWay() {
    assertThat(Stream.concat(sourcesOfBackends(), sourcesOfTheEngine()))
        .hasSameElementsAs(
            Stream.of(GrantWay.values()).flatMap(way -> way.sources().stream()).toList());
  }

  /** Returns the methods whose signature has a reply to an acquisition, or a listener for it. */
  private static Stream<String> sourcesOfBackends() {
    return Stream.of(
            LockBackend.class,
            SynchronizerBackend.class,
            ReservationBackend.class,
            GrantListener.class)
        .flatMap(type -> Stream.of(type.getMethods()))
        .filter(method ->
            method
                .toGenericString()
                .matches(".*(AcquireReply|BatchReply|Resumed|GrantListener[,)]).*"))
        .map(method -> method.getDeclaringClass().getSimpleName() + "." + method.getName());
  }

  /** Returns the callers of the method in which every lease begins. */
  private static Stream<String> sourcesOfTheEngine() {
    return new ClassFileImporter()
        .importClass(NamedLock.class).getMethodCallsFromSelf().stream()
            .filter(
                call -> call.getName().equals("lend") && !call.getOrigin().getName().equals("lend"))
            .map(call -> "NamedLock." + call.getOrigin().getName());
  }
}
