package io.holdfast.examples.quickstart;

import io.holdfast.server.embedded.InMemoryRedis;
import org.jspecify.annotations.Nullable;

/** The Redis of the demo: an existing one, or one embedded in this JVM until this is closed. */
final class RedisServer implements AutoCloseable {

  private final String uri;
  private final String description;
  private final @Nullable InMemoryRedis embedded;

  private RedisServer(String uri, String description, @Nullable InMemoryRedis embedded) {
    this.uri = uri;
    this.description = description;
    this.embedded = embedded;
  }

  /** Uses the Redis at that URI, or starts an embedded one if the URI is null. */
  static RedisServer open(@Nullable String uri) {
    if (uri == null) {
      InMemoryRedis embedded = InMemoryRedis.start();
      return new RedisServer(embedded.uri(), "an embedded Redis server", embedded);
    }
    return new RedisServer(uri, uri.replaceFirst("//.*@", "//"), null);
  }

  /** The URI, including the password. */
  String uri() {
    return uri;
  }

  /** A description without the password. */
  String description() {
    return description;
  }

  @Override
  public void close() {
    if (embedded != null) {
      embedded.close();
    }
  }
}
