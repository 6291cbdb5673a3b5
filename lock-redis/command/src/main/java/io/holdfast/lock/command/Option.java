package io.holdfast.lock.command;

import static io.holdfast.lock.command.Subcommand.LS;
import static io.holdfast.lock.command.Subcommand.RELEASE;
import static io.holdfast.lock.command.Subcommand.RUN;
import static io.holdfast.lock.command.Subcommand.SHOW;
import static io.holdfast.lock.command.Subcommand.WATCH;

import java.util.List;

/** The options, in the order of the help. Those of the connection are named as in redis-cli. */
@SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
enum Option {
  WAIT(
      "-w --wait",
      "DURATION",
      "Wait for the lock: 0, 10 (seconds), 500ms, 5m, 1h. Default: without limit; 0 with"
          + " --min-hold.",
      RUN),
  CONFLICT_STATUS(
      "-E --conflict-exit-code",
      "N",
      "The exit status if another client holds the lock. Default: 1.",
      RUN),
  MIN_HOLD(
      "--min-hold",
      "DURATION",
      "Keep the lock at least this long, so that another host does not repeat a short job.",
      RUN),
  TTL("--ttl", "DURATION", "After a crash the lock is free within this time. Default: 30s.", RUN),
  GRACE("--grace", "DURATION", "The time from SIGTERM to SIGKILL. Default: 5s.", RUN),
  LONGEST_LEASE_TIME(
      "--longest-lease-time",
      "DURATION",
      "On a quorum: that of all its clients. Default: that of the connected ones, or 30s.",
      RUN),

  JSON("--json", "", "Write JSON, with durations in milliseconds.", LS, SHOW, RELEASE, WATCH),
  LIMIT("--limit", "N", "List at most N locks. Default: 1000.", LS, WATCH),
  INTERVAL("-i --interval", "DURATION", "The time between two lists. Default: 2s.", WATCH),
  TYPE("-t --type", "TYPE", "One of ${COMPLETION-CANDIDATES}.", SHOW, RELEASE),
  OWNER("--owner", "OWNER", "Release only what this owner holds.", RELEASE),

  HOST("-h --host", "HOST", "Default: 127.0.0.1."),
  PORT("-p --port", "PORT", "Default: 6379."),
  DATABASE("-n --db", "DATABASE", "Default: 0."),
  URI(
      "-u --uri",
      "URI",
      "redis://[user:password@]host[:port][/database], rediss:// with TLS, or"
          + " redis-sentinel://host[:port],host...#master. Once for each master of a quorum,"
          + " or for each known node of a cluster."
          + " Default without -h, -p and -n: HOLDFAST_REDIS_URI."),
  CLUSTER("-c --cluster", "", "The address is a node of a cluster. Usually detected."),
  USER("--user", "NAME", "The user. Its password is in REDISCLI_AUTH."),
  SENTINEL_USER(
      "--sentinel-user",
      "NAME",
      "The user at the Sentinels. Its password is in HOLDFAST_SENTINEL_PASSWORD."),
  ASK_PASSWORD("--askpass", "", "Ask for the password."),
  /** Exists only to be refused with the reason. */
  PASSWORD("-a --pass", "PASSWORD", ""),
  TLS("--tls", "", "Connect with TLS."),
  CA_CERTIFICATE("--cacert", "FILE", "The certificate authority to trust."),
  CERTIFICATE("--cert", "FILE", "The certificate of this client."),
  KEY("--key", "FILE", "The private key of that certificate."),
  INSECURE("--insecure", "", "Do not verify the certificate of the server."),
  KEY_PREFIX("--key-prefix", "TEXT", "The prefix that your services use. Default: holdfast."),
  HELP("--help", "", "Show the help."),
  VERSION("--version", "", "Show the version.");

  private final List<String> names;
  private final String valueLabel;
  private final String description;
  private final List<Subcommand> commands;

  /**
   * Creates an option.
   *
   * @param names separated by a blank, the long one last
   * @param valueLabel empty if it has no value
   * @param description empty to omit it from the help
   * @param commands the commands that it applies to; none for all
   */
  Option(String names, String valueLabel, String description, Subcommand... commands) {
    this.names = List.of(names.split(" ", -1));
    this.valueLabel = valueLabel;
    this.description = description;
    this.commands = List.of(commands);
  }

  List<String> names() {
    return names;
  }

  String valueLabel() {
    return valueLabel;
  }

  String description() {
    return description;
  }

  /** Returns the commands that it applies to, or none if it applies to all. */
  List<Subcommand> commands() {
    return commands;
  }

  boolean appliesTo(Subcommand command) {
    return commands.isEmpty() || commands.contains(command);
  }

  @Override
  public String toString() {
    return names.get(names.size() - 1);
  }
}
