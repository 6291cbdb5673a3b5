package io.holdfast.lock.fencing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A MariaDB server for a test. */
public final class MariaDbServer extends DatabaseProcess {

  private static final Path PROGRAM = Path.of("/usr/sbin/mariadbd");

  private MariaDbServer() {
    // The server has no certificate, and since version 4 the driver demands TLS by default.
    super("jdbc:mariadb://127.0.0.1:%s/mysql?user=root&sslMode=disable");
  }

  /** Returns whether MariaDB is installed where Debian's package installs it. */
  public static boolean isAvailable() {
    return Files.isExecutable(PROGRAM);
  }

  /** Starts a server, and waits until it accepts connections. */
  public static MariaDbServer start() {
    MariaDbServer server = new MariaDbServer();
    server.install(
        "mariadb-install-db",
        List.of(),
        "--auth-root-authentication-method=normal",
        "--skip-test-db");
    server.serve(PROGRAM.toString(), List.of());
    return server;
  }
}
