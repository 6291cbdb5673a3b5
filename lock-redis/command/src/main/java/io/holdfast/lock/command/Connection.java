package io.holdfast.lock.command;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.command.QuorumProbe.Announcement;
import io.holdfast.lock.command.QuorumProbe.Reply;
import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.RedisIdentity;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redlock.DelayedRestart;
import io.holdfast.lock.redlock.RedLocks;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what the given servers are, and connects a client for that:
 *
 * <pre>
 * one address          a server, Sentinels or a cluster; but if the clients of a quorum announce
 *                      themselves there, that quorum, because a lock on one master is not enough
 * several addresses    a quorum if they are standalone servers, and otherwise a cluster
 * </pre>
 *
 * <p>Only replies decide. Without one, a command that would change a lock fails.
 */
final class Connection {

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * A client.
   *
   * @param longestLeaseTime the limit of a quorum; null for other deployments
   */
  record Opened(LockClient client, @Nullable Duration longestLeaseTime) {}

  private final Arguments arguments;
  private final Map<String, String> environment;
  private final Output output;

  Connection(Arguments arguments, Map<String, String> environment, Output output) {
    this.arguments = arguments;
    this.environment = environment;
    this.output = output;
  }

  /** Connects a client as {@link #connect} does, for a command that acquires no lock. */
  LockClient open(@Nullable String owner, Duration requestTimeout) {
    return connect(owner, requestTimeout).client();
  }

  /**
   * Connects a client. It does not warn of server settings that endanger locks: the services do,
   * and a cron job that writes something sends mail.
   *
   * @param owner the owner name of its locks; null for host name and process id
   * @param requestTimeout how long to wait for each reply
   */
  Opened connect(@Nullable String owner, Duration requestTimeout) {
    // Checked here, because it is read only if the servers turn out to be a quorum.
    LockOptions.builder()
        .leaseTime(arguments.duration(Option.LONGEST_LEASE_TIME, LockOptions.DEFAULT_LEASE_TIME));
    Servers servers = Servers.of(arguments, environment);
    warnOfClearText(servers);
    String name = owner == null ? RedisIdentity.ofThisProcess().owner() : owner;
    if (arguments.has(Option.CLUSTER) || servers.namesSentinels()) {
      return new Opened(toRedis(servers, name, requestTimeout), null);
    }
    if (servers.uris().size() == 1) {
      return toServerOrItsQuorum(servers, name, requestTimeout);
    }
    QuorumProbe.Result probe =
        QuorumProbe.ask(
            servers,
            CONNECT_TIMEOUT,
            some -> some.size() > servers.uris().size() / 2 || !areStandalone(some));
    List<Reply> replies = probe.replies();
    if (replies.isEmpty() && probe.failures().stream().noneMatch(Connection::isFromCluster)) {
      throw BackendException.transientFailure(
          "Cannot connect the lock client: " + String.join("; ", probe.failures()), null);
    }
    return !replies.isEmpty() && areStandalone(replies)
        ? toQuorum(servers, replies, name, requestTimeout)
        : new Opened(toRedis(servers, name, requestTimeout), null);
  }

  /** Returns whether a node of a cluster has refused the database that its URI names. */
  private static boolean isFromCluster(String failure) {
    return failure.contains("SELECT is not allowed in cluster mode");
  }

  private boolean changesLock() {
    return arguments.command() == Subcommand.RUN || arguments.command() == Subcommand.RELEASE;
  }

  private static boolean areStandalone(List<Reply> replies) {
    return replies.stream().allMatch(Reply::isStandalone);
  }

  private void warnOfClearText(Servers servers) {
    if (!servers.isEncrypted()
        && Stream.of(Option.CA_CERTIFICATE, Option.CERTIFICATE).anyMatch(arguments::has)) {
      output.report("Connecting in clear text: certificates are used only with --tls or rediss://");
    }
  }

  private Opened toServerOrItsQuorum(Servers server, String owner, Duration requestTimeout) {
    LockClient client = toRedis(server, owner, requestTimeout); // First, for its error messages.
    boolean isUsed = false;
    try {
      List<Reply> replies = QuorumProbe.ask(server, CONNECT_TIMEOUT, any -> false).replies();
      if (replies.isEmpty()) {
        String message =
            "A second connection got no reply, so it is not known whether this Redis is one master"
                + " of a quorum";
        if (changesLock()) {
          throw BackendException.transientFailure(message, null);
        }
        output.report(message);
      }
      Servers masters = replies.isEmpty() ? null : quorumOf(server, replies.get(0));
      isUsed = masters == null;
      return masters == null
          ? new Opened(client, null)
          : toQuorum(masters, replies, owner, requestTimeout);
    } finally {
      if (!isUsed) {
        client.close();
      }
    }
  }

  /**
   * Returns the masters of the quorum that is announced on a server, or null to use that server.
   * Every client can announce any address, so none of them gets a password. An address may also
   * lead elsewhere from this machine, so the given server must be found among them.
   *
   * @throws CommandException if the quorum cannot be used, and the command would change a lock
   */
  private @Nullable Servers quorumOf(Servers server, Reply reply) {
    if (reply.announcements().isEmpty()) {
      return null;
    }
    if (!server.hasPassword()) {
      for (Announcement announcement : reply.announcements()) {
        Servers masters = server.at(announcement.addresses());
        if (includes(
            QuorumProbe.ask(masters, CONNECT_TIMEOUT, some -> includes(some, reply)).replies(),
            reply)) {
          return masters;
        }
      }
    }
    String message =
        "This Redis is one master of a quorum. Give all of them; its clients use -u "
            + String.join(" -u ", reply.announcements().get(0).addresses());
    if (changesLock()) {
      throw new CommandException(CommandException.USAGE, message);
    }
    output.report(message);
    return null;
  }

  private static boolean includes(List<Reply> replies, Reply server) {
    return replies.stream().anyMatch(server::isFromSameServerAs);
  }

  private LockClient toRedis(Servers servers, String owner, Duration requestTimeout) {
    RedisLocks.Builder builder =
        RedisLocks.builder()
            .connectTimeout(CONNECT_TIMEOUT)
            .requestTimeout(requestTimeout)
            .hazards(HazardPolicy.OFF)
            .tls(servers.tls())
            .keyPrefix(servers.keyPrefix())
            .owner(owner);
    servers.uris().forEach(builder::uri);
    if (arguments.has(Option.CLUSTER) || servers.uris().size() > 1) {
      builder.cluster();
    }
    if (servers.credentials() != null) {
      builder.credentials(servers.credentials());
    }
    if (servers.sentinelCredentials() != null) {
      builder.sentinelCredentials(servers.sentinelCredentials());
    }
    return builder.connect();
  }

  private Opened toQuorum(
      Servers masters, List<Reply> replies, String owner, Duration requestTimeout) {
    Duration announced =
        replies.stream()
            .flatMap(reply -> reply.announcements().stream())
            .map(Announcement::longestLeaseTime)
            .max(Comparator.naturalOrder())
            .orElse(LockOptions.DEFAULT_LEASE_TIME);
    Duration longest = arguments.duration(Option.LONGEST_LEASE_TIME, announced);
    RedLocks.Builder builder =
        RedLocks.builder()
            .uris(masters.uris())
            .connectTimeout(CONNECT_TIMEOUT)
            .longestLeaseTime(longest)
            .defaultOptions(LockOptions.builder().leaseTime(longest).build())
            // Only run asks for votes. The others are also needed right after a restart.
            .delayedRestart(
                arguments.command() == Subcommand.RUN
                    ? DelayedRestart.EVERY_NODE
                    : DelayedRestart.NO_NODE)
            .tls(masters.tls())
            .keyPrefix(masters.keyPrefix())
            .owner(owner);
    if (arguments.command() != Subcommand.RUN) { // A list needs longer than a vote.
      builder.nodeTimeout(
          Collections.min(List.of(requestTimeout.dividedBy(4), longest.dividedBy(10))));
    }
    if (masters.credentials() != null) {
      builder.credentials(masters.credentials());
    }
    return new Opened(builder.connect(), longest);
  }
}
