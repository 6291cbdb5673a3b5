package io.holdfast.lock.spring.failover;

import static org.awaitility.Awaitility.await;

import io.holdfast.server.embedded.TlsCertificate;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A deployment of real servers that require a password, with or without TLS. */
final class SecuredRedis implements AutoCloseable {

  static final String PASSWORD = "secret";

  enum Kind {
    ONE_REDIS,
    SENTINEL,
    CLUSTER,
    QUORUM
  }

  /** A server, with the port for clients and other servers. The test uses its plain port. */
  private record Node(RealRedis server, int port) {

    String command(String... words) {
      try (RespClient client = server.client()) {
        client.command("AUTH", PASSWORD);
        return client.command(words);
      }
    }

    /** A Sentinel that promotes a replica closes all of its connections, also that of a poll. */
    void awaitReply(String part, String... words) {
      await()
          .ignoreException(UncheckedIOException.class)
          .until(() -> command(words), reply -> reply.contains(part));
    }
  }

  private final Kind kind;
  private final @Nullable TlsCertificate certificate;

  /** The master, its replica and the Sentinel, or the masters of a quorum. */
  private final List<Node> nodes = new ArrayList<>();

  private boolean requiresClientCertificates;

  SecuredRedis(Kind kind, @Nullable TlsCertificate certificate) {
    this.kind = kind;
    this.certificate = certificate;
  }

  SecuredRedis requiringClientCertificates() {
    requiresClientCertificates = true;
    return this;
  }

  /** Starts the servers, and returns the ports that an application has to know. */
  List<Integer> start() {
    return switch (kind) {
      case ONE_REDIS -> List.of(server().port);
      case SENTINEL -> List.of(sentinel(replicated()).port);
      case CLUSTER -> List.of(cluster().port);
      case QUORUM -> List.of(server().port, server().port, server().port);
    };
  }

  /** Starts a deployment that cannot fail over, which takes less time. */
  List<Integer> startWithoutReplica() {
    return switch (kind) {
      case SENTINEL -> List.of(sentinel(server()).port);
      case CLUSTER -> List.of(ready(masterOfAllSlots()).port);
      default -> start();
    };
  }

  /** Adds a user with the usual password to the first servers, but to no Sentinel. */
  void addUser(int servers, String name, String rules) {
    String[] command = "ACL SETUSER %s on >%s %s".formatted(name, PASSWORD, rules).split(" ");
    nodes.stream()
        .limit(kind == Kind.SENTINEL ? 1 : servers)
        .forEach(node -> node.awaitReply("+OK", command));
  }

  private List<String> config(int tlsPort, String... more) {
    List<String> lines = new ArrayList<>(List.of(more));
    lines.add("requirepass " + PASSWORD);
    if (certificate != null) {
      lines.add("tls-port " + tlsPort);
      lines.add("tls-cert-file " + certificate.file());
      lines.add("tls-ca-cert-file " + certificate.file());
      lines.add("tls-key-file " + certificate.keyFile());
      lines.add("tls-auth-clients " + (requiresClientCertificates ? "yes" : "no"));
      lines.addAll(List.of("tls-replication yes", "tls-cluster yes"));
    }
    return lines;
  }

  private Node add(RealRedis server, int tlsPort) {
    Node node = new Node(server, certificate == null ? server.port() : tlsPort);
    nodes.add(node);
    return node;
  }

  private Node server(String... more) {
    int tlsPort = FreePort.next();
    List<String> lines = config(tlsPort, more);
    lines.addAll(List.of("masterauth " + PASSWORD, "repl-diskless-sync-delay 0"));
    Stream<String> arguments =
        lines.stream().flatMap(line -> Stream.of(("--" + line).split(" ", 2)));
    return add(RealRedis.start(arguments.toArray(String[]::new)), tlsPort);
  }

  private Node replicated() {
    Node master = server();
    server().command("REPLICAOF", "127.0.0.1", Integer.toString(master.port));
    master.awaitReply("state=online", "INFO");
    return master;
  }

  private Node sentinel(Node master) {
    int tlsPort = FreePort.next();
    List<String> lines = config(tlsPort, "sentinel auth-pass main " + PASSWORD);
    return add(RealRedis.startSentinel(master.port, lines.toArray(String[]::new)), tlsPort);
  }

  private Node masterOfAllSlots() {
    Node master = server("cluster-enabled yes");
    Stream<String> slots = IntStream.range(0, 16_384).mapToObj(Integer::toString);
    master.command(Stream.concat(Stream.of("CLUSTER", "ADDSLOTS"), slots).toArray(String[]::new));
    return master;
  }

  private Node cluster() {
    Node master = masterOfAllSlots();
    Node replica = server("cluster-enabled yes");
    replica.command("CLUSTER", "MEET", "127.0.0.1", Integer.toString(master.port));
    String id = master.command("CLUSTER", "MYID").lines().toList().get(1);
    replica.awaitReply("+OK", "CLUSTER", "REPLICATE", id);
    master.awaitReply("state=online", "INFO");
    master.awaitReply("slave", "CLUSTER", "NODES");
    return ready(master);
  }

  private static Node ready(Node master) {
    master.awaitReply("cluster_state:ok", "CLUSTER", "INFO");
    return master;
  }

  void dropConnections() {
    for (Node node : nodes) {
      node.command("CLIENT", "KILL", "TYPE", "normal");
      node.command("CLIENT", "KILL", "TYPE", "pubsub");
    }
  }

  /** Stops the first master, after its replica has taken over. One Redis has no failover. */
  void failOver() {
    if (kind == Kind.SENTINEL) {
      nodes.get(2).awaitReply("+OK", "SENTINEL", "FAILOVER", "main");
      nodes.get(1).awaitReply("master", "ROLE");
    } else if (kind == Kind.CLUSTER) {
      nodes.get(1).command("CLUSTER", "FAILOVER", "TAKEOVER");
    }
    if (kind != Kind.ONE_REDIS) {
      nodes.get(0).server.stop();
    }
  }

  /** Needs a thread of the common pool, as {@link Process#onExit} does. */
  @Override
  public void close() {
    nodes.forEach(node -> node.server.close());
  }
}
