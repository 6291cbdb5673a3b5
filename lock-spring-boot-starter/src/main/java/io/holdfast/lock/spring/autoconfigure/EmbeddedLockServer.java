package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.server.embedded.InMemoryRedis;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The embedded server. Only this class and its conditional configuration depend on the server's
 * classes.
 *
 * @param redis closed with the application
 */
record EmbeddedLockServer(InMemoryRedis redis) implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedLockServer.class);

  static EmbeddedLockServer start() {
    return new EmbeddedLockServer(InMemoryRedis.start());
  }

  void warnOfItsLimits() {
    LOG.warn(
        "LOCKS ARE EMBEDDED (holdfast.lock.embedded=true): the server at {} runs inside this"
            + " process, so locks do not exclude other processes. For development and tests only.",
        uri());
  }

  String uri() {
    return redis.uri();
  }

  @Override
  public void close() {
    redis.close();
  }
}
