package io.holdfast.lock.command;

import io.holdfast.server.embedded.InMemoryRedis;
import java.util.Map;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs the command until it succeeds, once in a JVM. The first run loads thousands of classes,
 * which on a busy machine takes longer than the command waits for a connection.
 */
final class CommandWarmUp implements BeforeAllCallback {

  private static boolean isDone;

  @Override
  public void beforeAll(ExtensionContext context) {
    warmUp();
  }

  private static synchronized void warmUp() {
    if (isDone) {
      return;
    }
    isDone = true;
    try (InMemoryRedis redis = InMemoryRedis.start()) {
      Command.eventually()
          .until(
              () -> Command.call(Map.of(), "-u", redis.uri(), "run", "job", "true").status() == 0);
    }
  }
}
