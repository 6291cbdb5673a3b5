package io.holdfast.server.testing;

import static org.awaitility.Awaitility.await;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.TlsCertificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** An embedded or a real server, with a client. */
public final class EitherServer implements AutoCloseable {

  /** The kind of a server. */
  public enum Kind {
    EMBEDDED,
    REAL;

    /** Returns the other kind. */
    public Kind other() {
      return this == REAL ? EMBEDDED : REAL;
    }
  }

  private final Kind kind;
  private final int port;
  private final AutoCloseable server;
  private RespClient client;

  private EitherServer(Kind kind, int port, AutoCloseable server) {
    this.kind = kind;
    this.port = port;
    this.server = server;
    this.client = RespClient.connect(port);
  }

  /** Starts a server with the given directives: name, value, name, value. */
  public static EitherServer start(Kind kind, String... directives) {
    List<String> all = new ArrayList<>();
    all.addAll(List.of("enable-debug-command", "yes", "repl-diskless-sync-delay", "0"));
    all.addAll(List.of(directives));
    if (kind == Kind.REAL) {
      for (int i = 0; i < all.size(); i += 2) {
        all.set(i, "--" + all.get(i));
      }
      RealRedis real = RealRedis.start(all.toArray(String[]::new));
      return new EitherServer(kind, real.port(), real);
    }
    InMemoryRedis.Builder builder = InMemoryRedis.builder();
    for (int i = 0; i < all.size(); i += 2) {
      builder.config(all.get(i), all.get(i + 1));
    }
    InMemoryRedis embedded = builder.start();
    return new EitherServer(kind, embedded.port(), embedded);
  }

  /**
   * Starts a server that also accepts TLS on the given port, and uses the certificate for all
   * purposes.
   */
  public static EitherServer start(
      Kind kind, int tlsPort, TlsCertificate certificate, String... directives) {
    List<String> all = new ArrayList<>(List.of("tls-port", Integer.toString(tlsPort)));
    all.addAll(directives(certificate));
    all.addAll(List.of(directives));
    return start(kind, all.toArray(String[]::new));
  }

  /** Returns the directives, with their values, that use and trust the certificate. */
  public static List<String> directives(TlsCertificate certificate) {
    String file = certificate.file().toString();
    String key = certificate.keyFile().toString();
    return List.of("tls-cert-file", file, "tls-key-file", key, "tls-ca-cert-file", file);
  }

  /** Returns the kind of this server. */
  public Kind kind() {
    return kind;
  }

  /** Returns the loopback port. */
  public int port() {
    return port;
  }

  /** Sends a command whose arguments are separated by spaces; returns the reply. */
  public String line(String command) {
    return client.command(command.split(" "));
  }

  /** Returns a field of INFO, or an empty text. */
  public String info(String field) {
    for (String line : line("INFO everything").split("\r\n", -1)) {
      if (line.startsWith(field + ":")) {
        return line.substring(field.length() + 1);
      }
    }
    return "";
  }

  /** Makes this server a replica of the given master and waits until it is connected. */
  public void follow(EitherServer master) {
    follow(master.port());
  }

  /**
   * Makes this server a replica of the master on the given port and waits until it is connected.
   */
  public void follow(int masterPort) {
    line("REPLICAOF 127.0.0.1 " + masterPort);
    awaitConnected();
  }

  /** Waits until this replica is connected to its master. */
  public void awaitConnected() {
    eventually(() -> info("master_link_status").equals("up"));
  }

  /** Waits until this replica has reached the master's offset. */
  public void awaitAllOf(EitherServer master) {
    eventually(() -> info("master_repl_offset").equals(master.info("master_repl_offset")));
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(20)).until(condition);
  }

  /** Returns a digest of the dataset. */
  public String digest() {
    return line("DEBUG DIGEST");
  }

  /** Suspends the server: connections stay open, but nothing is answered. */
  public void stop() {
    if (server instanceof RealRedis real) {
      real.stop();
    } else if (server instanceof InMemoryRedis embedded) {
      embedded.stop();
    }
  }

  /** Resumes the server after {@link #stop()}. */
  public void resume() {
    if (server instanceof RealRedis real) {
      real.resume();
    } else if (server instanceof InMemoryRedis embedded) {
      embedded.resume();
    }
    client.close();
    client = RespClient.connect(port);
  }

  @Override
  public void close() {
    client.close();
    try {
      server.close();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
