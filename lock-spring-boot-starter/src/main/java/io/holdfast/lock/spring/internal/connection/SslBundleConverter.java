package io.holdfast.lock.spring.internal.connection;

import io.holdfast.lock.spring.autoconfigure.LockSetupException;
import io.lettuce.core.SslOptions;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;

/** Converts an application's SSL bundles to Lettuce's TLS options. */
public final class SslBundleConverter {

  private SslBundleConverter() {}

  /**
   * Returns the bundle with the given name; null if there is no name.
   *
   * @throws LockSetupException if there is no such bundle
   */
  public static @Nullable SslBundle named(@Nullable String name, @Nullable SslBundles bundles) {
    if (name == null || name.isBlank()) {
      return null;
    }
    try {
      if (bundles != null) {
        return bundles.getBundle(name);
      }
    } catch (NoSuchSslBundleException e) {
      // Reported below, as is an application without any bundles.
    }
    throw new LockSetupException(
        "The Redis for locks is configured with SSL bundle '%s', which does not exist."
            .formatted(name),
        "Define spring.ssl.bundle.pem.%s.* or spring.ssl.bundle.jks.%s.*.".formatted(name, name));
  }

  /**
   * Returns the TLS options for connections to the given addresses.
   *
   * @param current returns the bundle, or null to use the JVM's trust store. Called for each
   *     connection, because Spring Boot replaces a bundle when it reloads its files
   * @throws LockSetupException if the bundle cannot be read, or an address does not use TLS
   */
  public static SslOptions options(Supplier<@Nullable SslBundle> current, List<String> uris) {
    SslBundle first = current.get();
    if (first == null) {
      return SslOptions.create();
    }
    // An address with any other beginning uses TLS, or is rejected later with its own cause.
    if (uris.stream().anyMatch(uri -> uri.matches("(?is)\\s*redis(-sentinel)?://.*"))) {
      throw new LockSetupException(
          "The Redis for locks has an SSL bundle, but one of its addresses does not use TLS.",
          "Write rediss://host:port instead of redis://host:port, or remove the bundle.");
    }
    requireReadable(first);
    return SslOptions.builder()
        .jdkSslProvider()
        .sslContext(context -> apply(Objects.requireNonNullElse(current.get(), first), context))
        .build();
  }

  /**
   * Returns what makes the options of Spring Boot's Lettuce connection factory follow its bundle.
   * The factory reads the bundle only once. Its options, which the application may have customized,
   * stay as they are until the first reload.
   */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  public static UnaryOperator<SslOptions> reloadsOfFactory(
      ConfigurableListableBeanFactory beans, Environment environment) {
    String name =
        Binder.get(environment).bind("spring.data.redis.ssl.bundle", String.class).orElse("");
    SslBundles bundles = beans.getBeanProvider(SslBundles.class).getIfUnique();
    if (name.isEmpty() || bundles == null || !BootRedisDetails.hasFactoryOf("Lettuce", beans)) {
      return UnaryOperator.identity();
    }
    SslBundle first;
    try {
      first = bundles.getBundle(name);
    } catch (NoSuchSslBundleException _) {
      return UnaryOperator.identity(); // The factory has not read it either: TLS is switched off.
    }
    return options ->
        new SslOptions(options) {
          @Override
          public SslContextBuilder createSslContextBuilder()
              throws IOException, GeneralSecurityException {
            SslContextBuilder context = options.createSslContextBuilder();
            SslBundle current = bundles.getBundle(name);
            if (current != first) {
              apply(current, context);
            }
            return context;
          }
        };
  }

  private static void requireReadable(SslBundle bundle) {
    try {
      apply(bundle, SslContextBuilder.forClient());
    } catch (IllegalStateException e) {
      throw new LockSetupException(
          "The SSL bundle of the Redis for locks cannot be read: %s.".formatted(e.getMessage()),
          "Check its files and passwords. A PEM file belongs under spring.ssl.bundle.pem, and a"
              + " PKCS12 or JKS file under spring.ssl.bundle.jks.",
          e);
    }
  }

  private static void apply(SslBundle bundle, SslContextBuilder context) {
    context
        .keyManager(bundle.getManagers().getKeyManagerFactory())
        .trustManager(bundle.getManagers().getTrustManagerFactory());
    String[] ciphers = bundle.getOptions().getCiphers();
    if (ciphers != null && ciphers.length > 0) {
      context.ciphers(List.of(ciphers));
    }
    String[] protocols = bundle.getOptions().getEnabledProtocols();
    if (protocols != null && protocols.length > 0) {
      context.protocols(protocols);
    }
  }
}
