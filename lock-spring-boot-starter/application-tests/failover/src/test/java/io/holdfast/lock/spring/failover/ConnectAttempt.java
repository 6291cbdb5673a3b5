package io.holdfast.lock.spring.failover;

import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redlock.RedLocks;
import io.holdfast.lock.spring.failover.SecuredRedis.Kind;
import io.lettuce.core.SslOptions;
import io.lettuce.core.StaticCredentialsProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The settings of a first connection, which a test changes before it starts an application. */
@SuppressWarnings("deprecation") // Lettuce 7.8 has only RedisCredentialsProvider.
final class ConnectAttempt {

  /** Where an application writes its settings. */
  enum Style {
    BUILDER,
    HOLDFAST_PROPERTIES,
    SPRING_DATA_PROPERTIES;

    boolean supports(Kind kind) {
      return this != SPRING_DATA_PROPERTIES || kind != Kind.QUORUM;
    }
  }

  /** A file with the trusted certificates: a PEM file, or a key store if it has a password. */
  record Trust(Path file, @Nullable String password) {}

  private static final String LOCK = "holdfast.lock.";
  private static final String DATA = "spring.data.redis.";

  final Kind kind;
  List<Integer> ports;
  String user = "";
  String password = SecuredRedis.PASSWORD;
  String sentinelPassword = SecuredRedis.PASSWORD;
  String masterName = "main";
  int database;
  boolean failFast = true;
  Duration connectTimeout = Duration.ofMinutes(10);

  /** Null to connect without TLS. */
  @Nullable Trust trust;

  ConnectAttempt(Kind kind, List<Integer> ports) {
    this.kind = kind;
    this.ports = ports;
  }

  /** Starts an application with these settings, and stops it again. */
  void run(Style style) {
    switch (style) {
      case BUILDER -> runBuilder();
      case HOLDFAST_PROPERTIES -> runSpring(holdfastProperties());
      case SPRING_DATA_PROPERTIES -> runSpring(springDataProperties());
    }
  }

  private void runBuilder() {
    if (kind == Kind.QUORUM) {
      RedLocks.builder()
          .uris(uris())
          .tls(tls())
          .failFast(failFast)
          .connectTimeout(connectTimeout)
          .connect()
          .close();
      return;
    }
    RedisLocks.Builder builder =
        RedisLocks.builder()
            .tls(tls())
            .failFast(failFast)
            .hazards(HazardPolicy.OFF)
            .requestTimeout(Duration.ofSeconds(20))
            .connectTimeout(connectTimeout);
    uris().forEach(builder::uri);
    if (kind == Kind.CLUSTER) {
      builder.cluster();
    }
    if (!sentinelPassword.isEmpty()) {
      builder.sentinelCredentials(
          new StaticCredentialsProvider(null, sentinelPassword.toCharArray()));
    }
    builder.connect().close();
  }

  private SslOptions tls() {
    if (trust == null) {
      return SslOptions.create();
    }
    return trust.password == null
        ? SslOptions.builder().trustManager(trust.file.toFile()).build()
        : SslOptions.builder().truststore(trust.file.toFile(), trust.password).build();
  }

  private List<String> uris() {
    String scheme = trust == null ? "redis" : "rediss";
    String login = password.isEmpty() ? "" : user + ":" + password + "@";
    return kind == Kind.SENTINEL
        ? List.of(
            "%s-sentinel://%s%s/%s#%s".formatted(scheme, login, nodes(), database, masterName))
        : ports.stream()
            .map(port -> "%s://%s127.0.0.1:%s/%s".formatted(scheme, login, port, database))
            .toList();
  }

  private String nodes() {
    return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  private Map<String, Object> holdfastProperties() {
    Map<String, Object> properties = new HashMap<>();
    String group = LOCK + (kind == Kind.QUORUM ? "redlock." : "redis.");
    String address =
        switch (kind) {
          case ONE_REDIS, SENTINEL -> "uri";
          case CLUSTER -> "cluster-nodes";
          case QUORUM -> "nodes";
        };
    properties.put(group + address, String.join(",", uris()));
    if (kind == Kind.SENTINEL) {
      properties.put(group + "sentinel.password", sentinelPassword);
    }
    if (trust != null) {
      properties.put(group + "ssl.bundle", "redis");
    }
    return properties;
  }

  private Map<String, Object> springDataProperties() {
    Map<String, Object> properties = new HashMap<>();
    switch (kind) {
      case SENTINEL -> {
        properties.put(DATA + "sentinel.nodes", nodes());
        properties.put(DATA + "sentinel.master", masterName);
        properties.put(DATA + "sentinel.password", sentinelPassword);
      }
      case CLUSTER -> properties.put(DATA + "cluster.nodes", nodes());
      default -> properties.putAll(Map.of(DATA + "host", "127.0.0.1", DATA + "port", ports.get(0)));
    }
    properties.put(DATA + "username", user);
    properties.put(DATA + "password", password);
    properties.put(DATA + "database", database);
    if (trust != null) {
      properties.put(DATA + "ssl.bundle", "redis");
    }
    properties.values().removeIf(""::equals);
    return properties;
  }

  private void runSpring(Map<String, Object> properties) {
    properties.put(LOCK + "fail-fast", failFast);
    if (kind == Kind.QUORUM) {
      properties.put(LOCK + "redlock.connect-timeout", connectTimeout.toString());
    } else {
      properties.put(LOCK + "redis.connect-timeout", connectTimeout.toString());
      properties.put(LOCK + "redis.request-timeout", "20s");
      properties.put(LOCK + "redis.hazards", "off");
    }
    if (trust != null && trust.password == null) {
      properties.put("spring.ssl.bundle.pem.redis.truststore.certificate", "file:" + trust.file);
    } else if (trust != null) {
      properties.put("spring.ssl.bundle.jks.redis.truststore.location", "file:" + trust.file);
      properties.put("spring.ssl.bundle.jks.redis.truststore.password", trust.password);
    }
    SpringWay.context(properties).close();
  }
}
