package io.holdfast.server.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.TlsCertificate;
import java.io.InputStream;
import java.nio.file.Files;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** Jedis over TLS with host name verification. */
@Tag("slow")
class JedisTlsIT {

  private static final TlsCertificate CERTIFICATE = TlsCertificate.selfSigned("localhost");

  @SuppressWarnings("deprecation") // The replacement, SslOptions, does not take an SSLContext.
  private static Jedis connect(InMemoryRedis server, String host, SSLContext context) {
    SSLParameters parameters = new SSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    return new Jedis(
        new HostAndPort(host, server.tlsPort()),
        DefaultJedisClientConfig.builder()
            .timeoutMillis(60_000) // The default would not outlast a pause.
            .ssl(true)
            .sslSocketFactory(context.getSocketFactory())
            .sslParameters(parameters)
            .build());
  }

  /** Returns a context that trusts the server and sends no certificate. */
  private static SSLContext withoutCertificate() throws Exception {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    try (InputStream file = Files.newInputStream(CERTIFICATE.file())) {
      trusted.setCertificateEntry(
          "server", CertificateFactory.getInstance("X.509").generateCertificate(file));
    }
    TrustManagerFactory managers =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, managers.getTrustManagers(), null);
    return context;
  }

  @Test
  void largeValue_isReturnedCompletely() throws Exception {
    String value = "0123456789".repeat(300_000);
    try (InMemoryRedis server = InMemoryRedis.builder().tls(CERTIFICATE).start();
        Jedis jedis = connect(server, "localhost", withoutCertificate())) {
      assertThat(jedis.set("k", value)).isEqualTo("OK");

      assertThat(jedis.get("k")).isEqualTo(value);
    }
  }

  @Test
  void serverWithAnotherHostName_isNotTrusted() {
    try (InMemoryRedis server = InMemoryRedis.builder().tls(CERTIFICATE).start()) {
      assertThatThrownBy(() -> connect(server, "127.0.0.1", CERTIFICATE.clientContext()).ping())
          .isInstanceOf(JedisConnectionException.class);
    }
  }

  @Test
  void serverThatRequiresCertificates_acceptsOnlyClientsWithOne() {
    try (InMemoryRedis server =
            InMemoryRedis.builder().tls(CERTIFICATE).config("tls-auth-clients", "yes").start();
        Jedis known = connect(server, "localhost", CERTIFICATE.clientContext())) {
      assertThat(known.ping()).isEqualTo("PONG");
      assertThatThrownBy(() -> connect(server, "localhost", withoutCertificate()).ping())
          .isInstanceOf(JedisConnectionException.class);
    }
  }
}
