package io.holdfast.lock.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.ForcedRelease;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LocalWaiters;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.spi.LockBackend;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultLockAdminTest {

  private final EngineFixture locks = new EngineFixture();
  private final LockAdmin admin = locks.client.admin();

  @Test
  void localLeases_returnsOnlyLeasesOfThisClient() {
    Lease lease = locks.acquire();

    assertThat(admin.localLeases())
        .singleElement()
        .matches(held -> held.lockName().equals(EngineFixture.NAME))
        .matches(held -> held.fencingToken() == lease.fencingToken());
    assertThat(locks.other.admin().localLeases()).isEmpty();
  }

  @Test
  void localWaiters_returnsTheNumberOfWaitersAndTheLongestWait() {
    // given
    locks.acquireByOther();
    assertThat(locks.acquireAsync(LockOptions.defaults())).isNotDone();
    locks.runtime.advance(Duration.ofSeconds(2));
    assertThat(locks.acquireAsync(LockOptions.defaults())).isNotDone();
    locks.runtime.advance(Duration.ofSeconds(1));

    // then
    assertThat(admin.localWaiters())
        .containsExactly(new LocalWaiters(EngineFixture.NAME, 2, Duration.ofSeconds(3)));
  }

  @Test
  void inspect_withoutSupportOfTheBackend_throws() {
    LockAdmin unsupported =
        DefaultLockClient.create(new ScriptedBackend(), LockOptions.defaults(), locks.runtime)
            .admin();

    assertThatThrownBy(() -> unsupported.inspect(EngineFixture.NAME))
        .isInstanceOf(LockUnavailableException.class)
        .hasMessageContaining(EngineFixture.NAME);
  }

  @Test
  void inspect_withAnInvalidName_throws() {
    assertThatThrownBy(() -> admin.inspect(" ")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void forcedRelease_withoutAnOwner_releasedNothing() {
    assertThat(new ForcedRelease("job", null, 0, false).wasHeld()).isFalse();
    assertThat(new ForcedRelease("job", "a service", 7, true).wasHeld()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "MUTEX,     ,      holder, LOST",
    "MUTEX,     shop,  shop,   LOST",
    "MUTEX,     other, ,       HELD",
    "SEMAPHORE, ,      holder, LOST",
    "SEMAPHORE, other, other,  HELD"
  })
  void forceRelease_withoutANotification_endsAnOwnLeaseThatMustBeLost(
      LockType type, String onlyOwner, String releasedOwner, LeaseState state) throws Exception {
    ForcedRelease reply = new ForcedRelease("job", releasedOwner, 7, false);
    LockBackend backend =
        (LockBackend)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LockBackend.class},
                (proxy, method, arguments) ->
                    method.getName().equals("forceRelease")
                        ? CompletableFuture.completedFuture(reply)
                        : method.invoke(locks.backend, arguments));
    LockClient client = DefaultLockClient.create(backend, LockOptions.defaults(), locks.runtime);
    var lock = type == LockType.MUTEX ? client.lock("job") : client.semaphore("job", 2).permit();

    try (Lease own = lock.acquire()) {
      client.admin().forceRelease(type, "job", onlyOwner);

      assertThat(own.state()).isEqualTo(state);
    }
  }
}
