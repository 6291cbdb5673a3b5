package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.spring.internal.connection.SslBundleConverter;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Creates connection details from {@code holdfast.lock.*}. */
final class PropertiesConnectionDetails {

  private PropertiesConnectionDetails() {}

  /** Creates the details from {@code holdfast.lock.redis}. */
  static LockRedisConnectionDetails redis(
      LockProperties.Redis redis, @Nullable SslBundles bundles) {
    Supplier<@Nullable SslBundle> bundle = current(redis.ssl(), bundles);
    String uri = redis.uri();
    if (uri == null || uri.isBlank()) {
      return new Redis(redis.clusterNodes(), true, bundle);
    }
    if (!redis.clusterNodes().isEmpty()) {
      throw new LockSetupException(
          "Both holdfast.lock.redis.uri and holdfast.lock.redis.cluster-nodes are set.",
          "Keep one of them.");
    }
    return new Redis(List.of(uri), false, bundle);
  }

  /** Creates the details from {@code holdfast.lock.redlock}. */
  static RedLockConnectionDetails quorum(
      LockProperties.RedLock redlock, @Nullable SslBundles bundles) {
    return new Quorum(redlock.nodes(), current(redlock.ssl(), bundles));
  }

  private static Supplier<@Nullable SslBundle> current(
      LockProperties.Ssl ssl, @Nullable SslBundles bundles) {
    SslBundleConverter.named(ssl.bundle(), bundles); // So that an unknown name fails at startup.
    return () -> SslBundleConverter.named(ssl.bundle(), bundles);
  }

  private record Redis(List<String> uris, boolean isCluster, Supplier<@Nullable SslBundle> bundle)
      implements LockRedisConnectionDetails {
    @Override
    public @Nullable SslBundle sslBundle() {
      return bundle.get();
    }
  }

  private record Quorum(List<String> nodes, Supplier<@Nullable SslBundle> bundle)
      implements RedLockConnectionDetails {
    @Override
    public @Nullable SslBundle sslBundle() {
      return bundle.get();
    }
  }
}
