package io.holdfast.lock.redis.internal.startup;

import io.holdfast.lock.BackendException;
import io.lettuce.core.SslOptions;
import java.io.IOException;
import java.io.Serial;
import java.security.GeneralSecurityException;
import java.security.UnrecoverableKeyException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the trust store and the key store can be read. Lettuce reads them while it sets up a
 * socket, and often reports a failure only as a closed channel.
 */
final class TlsStores {

  /** The JDK's messages for a file that is neither PKCS12 nor JKS; it has no type for that. */
  private static final Pattern OTHER_FORMAT =
      Pattern.compile("rejects tag type|Invalid keystore format");

  private static final String FILE_TYPES =
      "truststore(...) and keystore(...) take a PKCS12 or JKS file, and a PEM file belongs in"
          + " trustManager(...) or keyManager(...)";

  /** The cause of a failure that may pass, because a sidecar may still be writing the file. */
  private static final class UnreadableFileException extends IOException {

    @Serial private static final long serialVersionUID = 1;

    UnreadableFileException(Exception cause) {
      super(cause);
    }
  }

  private final SslOptions tls;
  private volatile boolean wereRead;

  TlsStores(SslOptions tls) {
    this.tls = tls;
  }

  /**
   * Reads the stores, unless an earlier call has succeeded.
   *
   * @param address the address for messages
   * @throws BackendException if a store cannot be read
   */
  void requireReadable(String address) {
    if (wereRead) {
      return;
    }
    try {
      tls.createSslContextBuilder();
      wereRead = true;
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      throw explained(address, e);
    }
  }

  /** Returns whether the failure is about a file that is missing or incomplete. */
  static boolean isUnreadableFile(BackendException failure) {
    return failure.getCause() instanceof UnreadableFileException;
  }

  private static BackendException explained(String address, Exception failure) {
    for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnrecoverableKeyException) {
        return BackendException.permanentFailure(
            message(address, "its password is wrong", "correct that password in tls(...)"),
            failure);
      }
      if (OTHER_FORMAT.matcher(String.valueOf(cause.getMessage())).find()) {
        return BackendException.permanentFailure(
            message(address, "the file has another format", FILE_TYPES), failure);
      }
    }
    return BackendException.transientFailure(
        message(address, failure.toString(), "check the files in tls(...): " + FILE_TYPES),
        new UnreadableFileException(failure));
  }

  private static String message(String address, String reason, String advice) {
    return "no connection to %s (the trust store or key store cannot be read: %s); %s"
        .formatted(address, reason, advice);
  }
}
