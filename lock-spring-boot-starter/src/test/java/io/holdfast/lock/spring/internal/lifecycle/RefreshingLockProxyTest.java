package io.holdfast.lock.spring.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which objects of a lock client survive its replacement. */
class RefreshingLockProxyTest {

  static Stream<Method> factoryMethods() {
    return Arrays.stream(LockClient.class.getMethods())
        .filter(method -> method.getReturnType() != void.class);
  }

  @ParameterizedTest
  @MethodSource("factoryMethods")
  void everythingThatAClientReturns_isRefreshed(Method method) {
    assertThat(RefreshingLockProxy.TYPES).contains(method.getReturnType());
  }

  /** A new parameter type that is mutable needs a copy, as a collection does. */
  @Test
  void argumentsThatAProxyKeeps_areImmutableOrCollections() {
    Stream<Class<?>> parameters =
        Stream.concat(Stream.of(LockClient.class), RefreshingLockProxy.TYPES.stream())
            .flatMap(type -> Arrays.stream(type.getMethods()))
            .filter(method -> RefreshingLockProxy.TYPES.contains(method.getReturnType()))
            .flatMap(method -> Arrays.stream(method.getParameterTypes()));

    assertThat(parameters)
        .containsOnly(String.class, int.class, Duration.class, LockOptions.class, Collection.class);
  }

  /** Kotlin's {@code withLock} relies on that to detect a coroutine that would wait for itself. */
  @Test
  void locks_areEqual_ifTheyHaveOneClientAndName() throws Throwable {
    try (InMemoryRedis redis = InMemoryRedis.start();
        LockClient client = connect(redis);
        LockClient other = connect(redis)) {
      assertThat(lock(client, "job"))
          .isEqualTo(lock(client, "job"))
          .hasSameHashCodeAs(lock(client, "job"))
          .isNotEqualTo(lock(client, "report"))
          .isNotEqualTo(lock(other, "job"));
    }
  }

  private static LockClient connect(InMemoryRedis redis) {
    return RedisLocks.builder()
        .uri(redis.uri())
        .requestTimeout(Duration.ofSeconds(30))
        .connectTimeout(Duration.ofMinutes(2))
        .connect();
  }

  private static Object lock(LockClient client, String name) throws Throwable {
    Method lock = LockClient.class.getMethod("lock", String.class);
    return RefreshingLockProxy.invokeAndWrap(() -> client, lock, new Object[] {name}, name);
  }
}
