package io.holdfast.server.tcp.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.server.embedded.TlsCertificate;
import io.holdfast.server.testing.EitherServer;
import io.holdfast.server.testing.EitherServer.Kind;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** TLS connections, as clients see them. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class TlsIT {

  private static final TlsCertificate CERTIFICATE = TlsCertificate.selfSigned();
  private static final SSLContext TRUSTING = CERTIFICATE.clientContext();

  @TempDir private Path dir;
  private final int port = FreePort.next();
  private EitherServer server;

  @AfterEach
  void close() {
    server.close();
  }

  private void start(Kind kind, String... directives) {
    server = EitherServer.start(kind, port, CERTIFICATE, directives);
  }

  /** Returns a context that trusts any server and sends no certificate. */
  private static SSLContext withoutCertificate() throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new TrustAnyCertificate()}, null);
    return context;
  }

  /** Returns whether the server accepts commands over this context. */
  private boolean serves(SSLContext context) {
    try (RespClient client = RespClient.connect(port, context)) {
      return client.command("PING").equals("+PONG\r\n");
    } catch (UncheckedIOException rejected) {
      return false;
    }
  }

  @ParameterizedTest
  @EnumSource
  void client_withTrustedCertificate_isServed(Kind kind) {
    start(kind);

    try (RespClient client = RespClient.connect(port, TRUSTING)) {
      assertThat(client.command("SET", "k", "v")).isEqualTo("+OK\r\n");
      assertThat(client.command("GET", "k")).isEqualTo("$1\r\nv\r\n");
      assertThat(client.command("CLIENT", "LIST")).contains("laddr=127.0.0.1:" + port);
    }
  }

  @ParameterizedTest
  @EnumSource
  void plainTextClient_isDisconnectedWithoutReply(Kind kind) {
    start(kind);

    try (RespClient client = RespClient.connect(port)) {
      assertThat(client.command("PING")).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void clientWithoutCertificate_isServedUnlessOneIsRequired(Kind kind) throws Exception {
    start(kind, "tls-auth-clients", "optional");
    assertThat(serves(withoutCertificate())).isTrue();

    assertThat(server.line("CONFIG SET tls-auth-clients yes")).isEqualTo("+OK\r\n");
    assertThat(serves(withoutCertificate())).isFalse();
    assertThat(serves(TRUSTING)).isTrue();

    assertThat(server.line("CONFIG SET tls-auth-clients no")).isEqualTo("+OK\r\n");
    assertThat(serves(withoutCertificate())).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void clientWithUntrustedCertificate_isRejected(Kind kind) throws Exception {
    start(kind, "tls-auth-clients", "optional");
    TlsCertificate other = TlsCertificate.selfSigned();
    SSLContext untrusted = SSLContext.getInstance("TLS");
    untrusted.init(
        KeyStores.keys(
            new TlsSettings.KeyFiles(other.file().toString(), other.keyFile().toString(), "")),
        new TrustManager[] {new TrustAnyCertificate()},
        null);

    assertThat(serves(untrusted)).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void pipeline_ofManyLargeRequests_receivesAllReplies(Kind kind) throws Exception {
    start(kind);
    String value = "v".repeat(50_000);
    int count = 200; // 10 MB each way, more than socket buffers hold.

    try (RespClient client = RespClient.connect(port, TRUSTING)) {
      CompletableFuture<Void> requests =
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < count; i++) {
              client.request(latin1("ECHO"), latin1(i + value));
            }
          });
      for (int i = 0; i < count; i++) {
        assertThat(client.reply()).endsWith("\r\n" + i + value + "\r\n");
      }
      requests.get(1, TimeUnit.MINUTES);
    }
  }

  private static byte[] latin1(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  @ParameterizedTest
  @EnumSource
  void client_closesItsOutput_stillReceivesItsReplies(Kind kind) {
    start(kind);

    try (RespClient client = RespClient.connect(port, TRUSTING)) {
      client.request(latin1("SET"), latin1("k"), latin1("v"));
      client.request(latin1("GET"), latin1("k"));
      client.endRequests();

      assertThat(client.reply()).isEqualTo("+OK\r\n");
      assertThat(client.reply()).isEqualTo("$1\r\nv\r\n");
      assertThat(client.reply()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void client_withUnsupportedProtocol_isRejected(Kind kind) throws Exception {
    start(kind, "tls-protocols", "TLSv1.3");
    SSLContext old = SSLContext.getInstance("TLSv1.2");
    old.init(null, new TrustManager[] {new TrustAnyCertificate()}, null);

    assertThat(serves(old)).isFalse();
    assertThat(serves(TRUSTING)).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void client_withoutCommonCipher_isRejected(Kind kind) {
    start(kind, "tls-protocols", "TLSv1.2");
    assertThat(server.line("CONFIG SET tls-ciphers DEFAULT:-SHA1")).isEqualTo("+OK\r\n");
    assertThat(serves(TRUSTING)).isTrue();

    assertThat(server.line("CONFIG SET tls-ciphers DEFAULT:!ECDSA")).isEqualTo("+OK\r\n");
    assertThat(serves(TRUSTING)).isFalse();

    assertThat(server.line("CONFIG SET tls-ciphers NOSUCH")).contains("Unable to update TLS");
  }

  @ParameterizedTest
  @EnumSource
  void setCertificate_isUsedForNewConnections(Kind kind) {
    start(kind, "tls-auth-clients", "no");
    TlsCertificate next = TlsCertificate.selfSigned();
    try (RespClient before = RespClient.connect(port, TRUSTING)) {
      assertThat(before.command("PING")).isEqualTo("+PONG\r\n");

      assertThat(
              server.line(
                  "CONFIG SET tls-cert-file %s tls-key-file %s"
                      .formatted(next.file(), next.keyFile())))
          .isEqualTo("+OK\r\n");

      assertThat(serves(next.clientContext())).isTrue();
      assertThat(serves(TRUSTING)).isFalse();
      assertThat(before.command("PING")).isEqualTo("+PONG\r\n");
    }
  }

  @ParameterizedTest
  @EnumSource
  void setCertificate_invalidFile_isRejectedAndKeepsTheOldOne(Kind kind) throws IOException {
    start(kind);
    Path none = Files.writeString(dir.resolve("none"), "no certificate");

    assertThat(server.line("CONFIG SET tls-cert-file " + none))
        .isEqualTo(
            "-ERR CONFIG SET failed (possibly related to argument 'tls-cert-file') - Unable to"
                + " update TLS configuration. Check server logs.\r\n");

    assertThat(serves(TRUSTING)).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void setPort_movesTheListener(Kind kind) {
    start(kind);
    int next = FreePort.next();

    assertThat(server.line("CONFIG SET tls-port " + next)).isEqualTo("+OK\r\n");

    try (RespClient client = RespClient.connect(next, TRUSTING)) {
      assertThat(client.command("PING")).isEqualTo("+PONG\r\n");
    }
    assertThatThrownBy(() -> RespClient.connect(port, TRUSTING))
        .isInstanceOf(UncheckedIOException.class);
  }

  @ParameterizedTest
  @EnumSource
  void redisCli_isServed(Kind kind) throws Exception {
    start(kind);
    String cli =
        "redis-cli --tls -h localhost -p %d --cacert %s --cert %s --key %s PING"
            .formatted(port, CERTIFICATE.file(), CERTIFICATE.file(), CERTIFICATE.keyFile());

    Process process = new ProcessBuilder(cli.split(" ")).redirectErrorStream(true).start();

    assertThat(process.getInputStream().readAllBytes()).asString().isEqualTo("PONG\n");
  }
}
