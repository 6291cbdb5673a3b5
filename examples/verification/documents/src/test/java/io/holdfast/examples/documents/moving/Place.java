package io.holdfast.examples.documents.moving;

import io.holdfast.server.embedded.TlsCertificate;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RealRedisCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Real servers, and the settings with which an application keeps its locks there.
 *
 * @param settings the properties below {@code holdfast.lock}
 * @param other the properties with another prefix
 */
record Place(List<RealRedis> servers, List<String> settings, List<String> other)
    implements AutoCloseable {

  static final String PASSWORD = "not-for-the-log";

  private static final String PREFIX = "key-prefix=shop";

  /** Where the locks of one Redis can move. */
  enum Target {
    REDIS_WITH_TLS,
    SENTINEL,
    CLUSTER,
    QUORUM,
    ANOTHER_PREFIX
  }

  static Place oneRedis() {
    RealRedis server = RealRedis.start("--requirepass", PASSWORD);
    return new Place(
        List.of(server), List.of(PREFIX, "redis.uri=" + login(server.uri())), List.of());
  }

  private static String login(String uri) {
    return uri.replace("://", "://:" + PASSWORD + "@");
  }

  /** Starts the place to which the locks of this place move. */
  Place start(Target target) {
    return switch (target) {
      case REDIS_WITH_TLS -> withTls();
      case SENTINEL -> {
        RealRedis master = RealRedis.start();
        RealRedis sentinel = RealRedis.startSentinel(master.port());
        yield of(
            List.of(master, sentinel),
            "redis.uri=redis-sentinel://127.0.0.1:" + sentinel.port() + "#main");
      }
      case CLUSTER -> {
        RealRedisCluster cluster = RealRedisCluster.start(3);
        yield of(cluster.nodes(), "redis.cluster-nodes=" + String.join(",", cluster.uris()));
      }
      case QUORUM -> {
        List<RealRedis> masters = Stream.generate(RealRedis::start).limit(3).toList();
        List<String> uris = masters.stream().map(RealRedis::uri).toList();
        yield of(masters, "redlock.nodes=" + String.join(",", uris));
      }
      case ANOTHER_PREFIX ->
          new Place(servers, List.of("key-prefix=store", settings.get(1)), other);
    };
  }

  private static Place of(List<RealRedis> servers, String address) {
    return new Place(servers, List.of(PREFIX, address), List.of());
  }

  private static Place withTls() {
    TlsCertificate certificate = TlsCertificate.selfSigned("127.0.0.1");
    int port = FreePort.next();
    List<String> arguments = new ArrayList<>(List.of("--requirepass", PASSWORD));
    arguments.addAll(List.of("--tls-port", "" + port, "--tls-auth-clients", "no"));
    arguments.addAll(List.of("--tls-cert-file", certificate.file().toString()));
    arguments.addAll(List.of("--tls-key-file", certificate.keyFile().toString()));
    return new Place(
        List.of(RealRedis.start(arguments.toArray(String[]::new))),
        List.of(
            PREFIX, "redis.uri=" + login("rediss://127.0.0.1:" + port), "redis.ssl.bundle=locks"),
        List.of("spring.ssl.bundle.pem.locks.truststore.certificate=file:" + certificate.file()));
  }

  /** Returns the properties of an instance that uses only this place. */
  List<String> alone() {
    return below("holdfast.lock.");
  }

  /** Returns the properties of an instance that moves its locks from that place to this place. */
  List<String> movingFrom(Place previous) {
    return Stream.concat(alone().stream(), previous.below("holdfast.lock.previous.").stream())
        .toList();
  }

  private List<String> below(String prefix) {
    return Stream.concat(settings.stream().map(prefix::concat), other.stream()).toList();
  }

  @Override
  public void close() {
    servers.forEach(RealRedis::close);
  }
}
