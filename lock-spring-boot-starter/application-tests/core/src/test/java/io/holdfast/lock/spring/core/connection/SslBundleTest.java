package io.holdfast.lock.spring.core.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redlock.RedLockClient;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.jks.JksSslStoreBundle;
import org.springframework.boot.ssl.jks.JksSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Locks over TLS, with self-signed certificates on both sides. */
@Tag("ci")
class SslBundleTest extends LockFixture {

  private static final String BUNDLE = "holdfast.lock.redis.ssl.bundle=locks";

  @TempDir private static Path dir;
  private static Path store;
  private static Path otherStore;
  private static TlsFront front;

  @BeforeAll
  static void startFront() throws Exception {
    store = TlsFront.newStore(dir);
    otherStore = TlsFront.newStore(Files.createDirectory(dir.resolve("other")));
    front = TlsFront.start(store, redis().port());
  }

  @AfterAll
  static void stopFront() throws Exception {
    front.close();
  }

  /**
   * Returns an application with an SSL bundle that uses the key store for its own certificate and
   * the trusted ones.
   */
  private static ApplicationContextRunner withBundle(Path keys) {
    String bundle = "spring.ssl.bundle.jks.locks.";
    return bare()
        .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
        .withPropertyValues(
            bundle + "keystore.location=file:" + keys,
            bundle + "keystore.password=" + TlsFront.PASSWORD,
            bundle + "truststore.location=file:" + keys,
            bundle + "truststore.password=" + TlsFront.PASSWORD);
  }

  @Test
  void redisUri_usesItsBundle() {
    withBundle(store)
        .withPropertyValues("holdfast.lock.redis.uri=" + front.uri(), BUNDLE)
        .run(context -> {
          try (Lease lease = context.getBean(LockClient.class).lock("tls").acquire()) {
            assertThat(lease.isHeld()).isTrue();
            assertThat(isFree("tls")).isFalse();
          }
        });
  }

  @Test
  void previousSideOfAMove_usesItsBundle() {
    withBundle(store)
        .withPropertyValues(
            "holdfast.lock.redis.uri=" + redis().uri(),
            "holdfast.lock.key-prefix=shop",
            "holdfast.lock.previous.key-prefix=holdfast",
            "holdfast.lock.previous.redis.uri=" + front.uri(),
            "holdfast.lock.previous.redis.request-timeout=30s",
            "holdfast.lock.previous.redis.connect-timeout=2m",
            "holdfast.lock.previous.redis.ssl.bundle=locks")
        .run(context -> {
          try (Lease lease = context.getBean(LockClient.class).lock("moving").acquire()) {
            assertThat(isFree(lease.lockName())).isFalse();
          }
        });
  }

  @Test
  void jedisFactory_givesLocksItsBundle() {
    withRedisOfBoot(withBundle(store), URI.create(front.uri()).getPort())
        .withPropertyValues(
            "spring.data.redis.client-type=jedis", "spring.data.redis.ssl.bundle=locks")
        .run(context -> {
          try (Lease lease = context.getBean(LockClient.class).lock("jedis").acquire()) {
            assertThat(isFree(lease.lockName())).isFalse();
          }
        });
  }

  @Test
  @Tag("slow")
  void untrustedCertificate_isRejected() {
    withBundle(otherStore)
        .withPropertyValues("holdfast.lock.redis.uri=" + front.uri(), BUNDLE)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("not signed by an authority that this client trusts"));
  }

  @Test
  void redisUri_usesAReloadedBundle() throws Exception {
    try (TlsFront own = TlsFront.start(store, redis().port())) {
      withBundle(store)
          .withPropertyValues("holdfast.lock.redis.uri=" + own.uri(), BUNDLE)
          .run(context -> assertLocksAfterRotation(context, own));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"lettuce", "jedis"})
  void factoryOfBoot_givesLocksAReloadedBundle(String library) throws Exception {
    try (TlsFront own = TlsFront.start(store, redis().port())) {
      withRedisOfBoot(withBundle(store), URI.create(own.uri()).getPort())
          .withPropertyValues(
              "spring.data.redis.client-type=" + library, "spring.data.redis.ssl.bundle=locks")
          .run(context -> assertLocksAfterRotation(context, own));
    }
  }

  /** Updates the bundle as Spring Boot does when its files have changed. */
  private static void assertLocksAfterRotation(ApplicationContext context, TlsFront... fronts)
      throws Exception {
    JksSslStoreDetails keys =
        JksSslStoreDetails.forLocation("file:" + otherStore).withPassword(TlsFront.PASSWORD);
    context
        .getBean(SslBundleRegistry.class)
        .updateBundle("locks", SslBundle.of(new JksSslStoreBundle(keys, keys)));
    for (TlsFront one : fronts) {
      one.rotateTo(otherStore);
    }

    try (Lease lease = context.getBean(LockClient.class).lock("rotated").acquire()) {
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void quorum_usesItsBundle_alsoAfterAReload() throws Exception {
    try (InMemoryRedis first = InMemoryRedis.start();
        InMemoryRedis second = InMemoryRedis.start();
        InMemoryRedis third = InMemoryRedis.start();
        TlsFront firstFront = TlsFront.start(store, first.port());
        TlsFront secondFront = TlsFront.start(store, second.port());
        TlsFront thirdFront = TlsFront.start(store, third.port())) {
      withBundle(store)
          .withPropertyValues(
              "holdfast.lock.redlock.nodes=%s,%s,%s"
                  .formatted(firstFront.uri(), secondFront.uri(), thirdFront.uri()),
              "holdfast.lock.redlock.ssl.bundle=locks",
              "holdfast.lock.redlock.delayed-restart=no-node")
          .run(context -> {
            assertThat(context.getBean(RedLockClient.class).status().isServing()).isTrue();
            assertLocksAfterRotation(context, firstFront, secondFront, thirdFront);
          });
    }
  }

  @Test
  void unknownBundle_isRejected() {
    withBundle(store)
        .withPropertyValues(
            "holdfast.lock.redis.uri=" + front.uri(), "holdfast.lock.redis.ssl.bundle=ghost")
        .run(context -> assertRejected(context, "SSL bundle 'ghost'", "spring.ssl.bundle"));
  }

  @Test
  void bundleForAnAddressWithoutTls_isRejected() {
    withBundle(store)
        .withPropertyValues("holdfast.lock.redis.uri=" + redis().uri(), BUNDLE)
        .run(context -> assertRejected(context, "does not use TLS", "Write rediss://"));
  }
}
