package io.holdfast.lock.redis.internal.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.server.embedded.TlsCertificate;
import io.holdfast.server.testing.EitherServer;
import io.holdfast.server.testing.EitherServer.Kind;
import io.holdfast.server.testing.FreePort;
import io.lettuce.core.SslOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** TLS with a certificate that is generated for the test. */
@ExtendWith(RedisWarmUp.class)
@Tag("ci")
class TlsIT {

  /** The tests for both kinds of server. */
  abstract static class Contract {

    private final Kind kind;
    private final int tlsPort = FreePort.next();
    private EitherServer server;

    Contract(Kind kind) {
      this.kind = kind;
    }

    @AfterEach
    void stop() {
      server.close();
    }

    private TlsCertificate serverFor(String... hosts) {
      TlsCertificate certificate = TlsCertificate.selfSigned(hosts);
      server =
          EitherServer.start(
              kind,
              "tls-port",
              Integer.toString(tlsPort),
              "tls-cert-file",
              certificate.file().toString(),
              "tls-key-file",
              certificate.keyFile().toString(),
              "tls-auth-clients",
              "no");
      return certificate;
    }

    private static RedisLocks.Builder trusting(TlsCertificate certificate, int port) {
      return trusting(certificate, "rediss://127.0.0.1:" + port);
    }

    private static RedisLocks.Builder trusting(TlsCertificate certificate, String uri) {
      return RedisLocks.builder()
          .uri(uri)
          .connectTimeout(Duration.ofMinutes(1)) // The first handshake of a JVM loads many classes.
          .tls(
              SslOptions.builder()
                  .jdkSslProvider()
                  .trustManager(certificate.file().toFile())
                  .build());
    }

    @Test
    void connect_withTrustedCertificate_succeeds() throws Exception {
      TlsCertificate certificate = serverFor("127.0.0.1");

      try (LockClient client = trusting(certificate, tlsPort).connect();
          Lease lease = client.lock("job").acquire()) {
        assertThat(lease.isHeld()).isTrue();
      }
    }

    @Test
    void connect_whileASidecarIsStillWritingTheCertificate_waitsForIt() {
      TlsCertificate certificate = serverFor("127.0.0.1");
      AtomicInteger reads = new AtomicInteger();
      SslOptions.Resource late =
          () ->
              Files.newInputStream(
                  reads.incrementAndGet() <= 2 ? Path.of("missing.pem") : certificate.file());

      assertThatNoException()
          .isThrownBy(() ->
              trusting(certificate, tlsPort)
                  .tls(SslOptions.builder().trustManager(late).build())
                  .connect()
                  .close());
    }

    @Test
    void connect_withoutTls_ignoresAnUnreadableTrustStore() {
      TlsCertificate certificate = serverFor("127.0.0.1");

      assertThatNoException()
          .isThrownBy(() ->
              trusting(certificate, "redis://127.0.0.1:" + server.port())
                  .tls(SslOptions.builder().truststore(certificate.file().toFile()).build())
                  .connect()
                  .close());
    }

    @Test
    void connect_withUntrustedCertificate_reportsReasonAndFix() {
      serverFor("127.0.0.1");
      TlsCertificate another = TlsCertificate.selfSigned("127.0.0.1");

      assertThatThrownBy(() -> trusting(another, tlsPort).connect())
          .isInstanceOf(BackendException.class)
          .hasMessage(
              "Cannot connect the lock client: no connection to rediss://127.0.0.1:%d (its certificate is not"
                      .formatted(tlsPort)
                  + " signed by an authority that this client trusts); add its CA certificate to"
                  + " tls(...) or to the trust store of the JVM");
    }

    @Test
    void connect_withCertificateForAnotherHost_reportsReasonAndFix() {
      TlsCertificate certificate = serverFor("elsewhere.example");

      assertThatThrownBy(() -> trusting(certificate, tlsPort).connect())
          .isInstanceOf(BackendException.class)
          .hasMessage(
              "Cannot connect the lock client: no connection to rediss://127.0.0.1:%d (its certificate is for"
                      .formatted(tlsPort)
                  + " another host name); use a host name that the certificate names, or add this"
                  + " one to it");
    }

    /** The JDK has another message if the certificate has no host name at all. */
    @Test
    void connect_byNameWithCertificateForAnAddress_reportsReason() {
      TlsCertificate certificate = serverFor("127.0.0.1");

      assertThatThrownBy(() -> trusting(certificate, "rediss://localhost:" + tlsPort).connect())
          .isInstanceOf(BackendException.class)
          .hasMessageContaining("(its certificate is for another host name)");
    }

    @Test
    void connect_toPortWithoutTls_reportsTls() {
      TlsCertificate certificate = serverFor("127.0.0.1");
      int plainPort = server.port();

      assertThatThrownBy(() ->
              trusting(certificate, plainPort).connectTimeout(Duration.ofSeconds(3)).connect())
          .isInstanceOf(BackendException.class)
          .hasMessageStartingWith("Cannot connect the lock client: ")
          .hasMessageContaining("rediss://127.0.0.1:" + plainPort)
          .hasMessageContaining("TLS");
    }
  }

  @Nested
  @DisplayName("[embedded] TLS")
  class Embedded extends Contract {
    Embedded() {
      super(Kind.EMBEDDED);
    }
  }

  @Nested
  @DisplayName("[real] TLS")
  @EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
  class Real extends Contract {
    Real() {
      super(Kind.REAL);
    }
  }
}
