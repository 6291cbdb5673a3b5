package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.spring.internal.connection.SslBundleConverter;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Creates connection details from {@code holdfast.lock.*}. */
final class PropertiesConnectionDetails {

  /** Only before a scheme, so that a blank in a password is reported as that. */
  private static final Pattern BETWEEN_URIS = Pattern.compile("(?i)[\\s,]+(?=rediss?://)");

  private PropertiesConnectionDetails() {}

  /** Creates the details from the properties {@code redis.*} of a group. */
  static LockRedisConnectionDetails redis(
      PropertyGroup group, LockProperties.Redis redis, @Nullable SslBundles bundles) {
    Supplier<@Nullable SslBundle> bundle = current(redis.ssl(), bundles);
    String uri = redis.uri();
    if (uri == null || uri.isBlank()) {
      return new Redis(addresses(redis.clusterNodes()), true, bundle);
    }
    if (!redis.clusterNodes().isEmpty()) {
      throw new LockSetupException(
          "Both %s and %s are set."
              .formatted(group.name("redis.uri"), group.name("redis.cluster-nodes")),
          "Keep one of them. " + LockSetupException.howToUnset(group.name("redis.uri")));
    }
    return new Redis(List.of(uri), false, bundle);
  }

  /** Creates the details from {@code holdfast.lock.redlock}. */
  static RedLockConnectionDetails quorum(
      LockProperties.RedLock redlock, @Nullable SslBundles bundles) {
    return new Quorum(addresses(redlock.nodes()), current(redlock.ssl(), bundles));
  }

  /** Also splits at blanks, as the {@code holdfast} command does, and ignores empty entries. */
  private static List<String> addresses(List<String> entries) {
    return entries.stream()
        .flatMap(BETWEEN_URIS::splitAsStream)
        .filter(address -> !address.isBlank())
        .toList();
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
