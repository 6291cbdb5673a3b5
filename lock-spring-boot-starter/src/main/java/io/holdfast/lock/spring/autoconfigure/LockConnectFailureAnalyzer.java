package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.internal.UnsafeServerException;
import io.holdfast.lock.spring.internal.lifecycle.PreviousSideException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Explains a startup that failed because Redis was unavailable. */
final class LockConnectFailureAnalyzer extends AbstractFailureAnalyzer<BackendException> {

  private static final Pattern ABOUT_TLS = Pattern.compile("TLS|tls\\(|certificate");

  /** The client's message names a URI's scheme or a builder's method, which properties may lack. */
  private static final String TLS_SETTINGS =
      "With spring.data.redis.*, the property ssl.enabled switches TLS on. Certificates belong in"
          + " an SSL bundle, which holdfast.lock.redis.ssl.bundle, holdfast.lock.redlock.ssl.bundle"
          + " or spring.data.redis.ssl.bundle names.\n";

  @Override
  protected @Nullable FailureAnalysis analyze(Throwable rootFailure, BackendException cause) {
    if (findCause(rootFailure, LockSetupException.class) != null) {
      return null; // That exception has explained this one, and has its own analyzer.
    }
    String message =
        String.valueOf(cause.getMessage()).replace("Cannot connect the lock client: ", "");
    PropertyGroup group =
        findCause(cause, PreviousSideException.class) == null
            ? PropertyGroup.CURRENT
            : PropertyGroup.PREVIOUS;
    if (findCause(cause, UnsafeServerException.class) != null) {
      return new FailureAnalysis(
          message,
          "Change these settings of Redis, or only log them: %s=warn."
              .formatted(group.name("redis.hazards")),
          cause);
    }
    if (group == PropertyGroup.PREVIOUS) {
      return new FailureAnalysis(
          message,
          "Start that Redis, or correct holdfast.lock.previous.*. Remove these properties only when"
              + " no instance uses the previous side alone.",
          cause);
    }
    return new FailureAnalysis(
        "The lock client could not connect to Redis: " + message,
        (ABOUT_TLS.matcher(message).find() ? TLS_SETTINGS : "")
            + "Start Redis, or configure its address and credentials: holdfast.lock.redis.uri,"
            + " holdfast.lock.redlock.nodes, or the application's own spring.data.redis.*."
            + " For development without Redis set holdfast.lock.embedded=true, and annotate tests"
            + " with @AutoConfigureInMemoryLocks.",
        cause);
  }
}
