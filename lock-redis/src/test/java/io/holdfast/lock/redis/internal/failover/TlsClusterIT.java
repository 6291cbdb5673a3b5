package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TestServer.OnReal;
import io.holdfast.server.embedded.TlsCertificate;
import io.holdfast.server.testing.FreePort;
import io.lettuce.core.SslOptions;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("[real] A cluster with TLS")
@Tag("ci")
class TlsClusterIT extends ServerFixture implements OnReal {

  private final TlsCertificate certificate = TlsCertificate.selfSigned("localhost", "127.0.0.1");
  private final int tlsPort = FreePort.next();

  @Override
  public String[] config() {
    return new String[] {
      "--cluster-enabled",
      "yes",
      "--cluster-announce-ip",
      "127.0.0.1",
      "--tls-cluster",
      "yes",
      "--tls-port",
      Integer.toString(tlsPort),
      "--tls-auth-clients",
      "no",
      "--tls-cert-file",
      certificate.file().toString(),
      "--tls-ca-cert-file",
      certificate.file().toString(),
      "--tls-key-file",
      certificate.keyFile().toString()
    };
  }

  /** The URI has another name than the node announces, so Lettuce discovers the node. */
  @Test
  void message_namesADiscoveredNodeWithTheSchemeOfTls() {
    command(
        Stream.concat(
                Stream.of("CLUSTER", "ADDSLOTS"),
                IntStream.range(0, 16_384).mapToObj(Integer::toString))
            .toArray(String[]::new));
    inTime().until(() -> command("CLUSTER", "INFO").contains("cluster_state:ok"));
    // Several, because each takes its topology from the given or the discovered node, at random.
    List<LockClient> clients = Stream.generate(this::connectWithTls).limit(8).toList();

    command("CONFIG", "SET", "maxmemory", "1");

    for (LockClient client : clients) {
      assertThatThrownBy(client.lock(NAME)::tryAcquire)
          .hasMessageContaining("rediss://127.0.0.1:" + tlsPort + " said OOM");
    }
  }

  private LockClient connectWithTls() {
    return connect(
        RedisContract.patient()
            .cluster()
            .uri("rediss://localhost:" + tlsPort)
            .tls(SslOptions.builder().trustManager(certificate.file().toFile()).build()));
  }
}
