package io.holdfast.lock.command;

import io.holdfast.lock.redis.RedisLocks;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.SslOptions;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The servers that the command line and the environment name, and how to reach them.
 *
 * @param uris may contain passwords
 * @param credentials null if there are none, or if the URIs contain them
 * @param sentinelCredentials the login at the Sentinels themselves; null if there is none
 */
@SuppressWarnings("deprecation") // Lettuce 7.8 has only RedisCredentialsProvider.
record Servers(
    List<String> uris,
    SslOptions tls,
    @Nullable RedisCredentialsProvider credentials,
    @Nullable RedisCredentialsProvider sentinelCredentials,
    String keyPrefix) {

  private static final String PASSWORD_VARIABLE = "REDISCLI_AUTH";
  private static final String SENTINEL_VARIABLE = "HOLDFAST_SENTINEL_PASSWORD";
  private static final String URI_VARIABLE = "HOLDFAST_REDIS_URI";
  private static final int HIGHEST_PORT = 65_535;

  /** Only before a scheme, because the URI of Sentinels has commas too. */
  private static final Pattern BETWEEN_URIS = Pattern.compile("(?i)[\\s,]+(?=rediss?://)");

  /**
   * Reads the options of the connection, and asks for the password if they say so.
   *
   * @throws CommandException if they are invalid
   */
  static Servers of(Arguments arguments, Map<String, String> environment) {
    if (arguments.has(Option.PASSWORD)) {
      throw CommandException.usage(
          "A password on the command line is visible to all users of this machine: set "
              + PASSWORD_VARIABLE
              + ", or use --askpass");
    }
    SslOptions tls = tls(arguments);
    List<String> uris =
        given(arguments, environment).stream()
            .flatMap(Servers::split)
            .map(uri -> arguments.has(Option.TLS) ? withTls(uri) : uri)
            .map(uri -> arguments.has(Option.INSECURE) ? withoutVerification(uri) : uri)
            .toList();
    return new Servers(
        uris,
        tls,
        containPassword(uris) ? null : credentials(arguments, environment),
        login(
            arguments,
            Option.SENTINEL_USER,
            environment.getOrDefault(SENTINEL_VARIABLE, ""),
            SENTINEL_VARIABLE),
        arguments.get(Option.KEY_PREFIX, RedisLocks.DEFAULT_KEY_PREFIX));
  }

  /** Ignores the commas that empty entries leave at both ends of a list. */
  private static Stream<String> split(String list) {
    return Stream.of(BETWEEN_URIS.split(list.replaceAll("^[\\s,]+|[\\s,]+$", ""), -1));
  }

  private static List<String> given(Arguments arguments, Map<String, String> environment) {
    boolean isServerGiven =
        arguments.has(Option.HOST) || arguments.has(Option.PORT) || arguments.has(Option.DATABASE);
    if (arguments.has(Option.URI)) {
      if (isServerGiven) {
        throw CommandException.usage("--uri includes host, port and database: omit -h, -p and -n");
      }
      return arguments.all(Option.URI);
    }
    String configured = environment.getOrDefault(URI_VARIABLE, "");
    if (!configured.isBlank() && !isServerGiven) {
      Arguments.requireReadable(URI_VARIABLE, configured);
      return List.of(configured);
    }
    String host = arguments.get(Option.HOST, "127.0.0.1");
    return List.of(
        "redis://%s:%s/%s"
            .formatted(
                host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host,
                arguments.number(Option.PORT, 6379, 1, HIGHEST_PORT),
                arguments.number(Option.DATABASE, 0, 0, Integer.MAX_VALUE)));
  }

  private static String withTls(String uri) {
    return uri.replaceFirst("(?i)^redis(?=(-sentinel)?://)", "rediss");
  }

  /** The query stands before the name of a Sentinel's master. */
  private static String withoutVerification(String uri) {
    int end = uri.contains("#") ? uri.indexOf('#') : uri.length();
    String start = uri.substring(0, end);
    return start + (start.contains("?") ? "&" : "?") + "verifyPeer=NONE" + uri.substring(end);
  }

  private static boolean containPassword(List<String> uris) {
    return uris.stream().anyMatch(uri -> uri.contains("@"));
  }

  private static @Nullable RedisCredentialsProvider credentials(
      Arguments arguments, Map<String, String> environment) {
    String password =
        arguments.has(Option.ASK_PASSWORD)
            ? askPassword()
            : environment.getOrDefault(PASSWORD_VARIABLE, "");
    return login(arguments, Option.USER, password, PASSWORD_VARIABLE + ", or use --askpass");
  }

  private static @Nullable RedisCredentialsProvider login(
      Arguments arguments, Option user, String password, String passwordSource) {
    if (password.isEmpty()) {
      if (arguments.has(user)) {
        throw CommandException.usage(user + " needs a password: set " + passwordSource);
      }
      return null;
    }
    Arguments.requireReadable("The password", password);
    RedisCredentials credentials =
        RedisCredentials.just(arguments.get(user), password.toCharArray());
    return RedisCredentialsProvider.from(() -> credentials);
  }

  private static String askPassword() {
    char[] password = Terminal.askPassword();
    if (password == null) {
      throw CommandException.usage("--askpass needs a terminal: set " + PASSWORD_VARIABLE);
    }
    return new String(password);
  }

  private static SslOptions tls(Arguments arguments) {
    SslOptions.Builder tls = SslOptions.builder().jdkSslProvider();
    if (arguments.has(Option.CA_CERTIFICATE)) {
      tls.trustManager(file(arguments, Option.CA_CERTIFICATE));
    }
    if (arguments.has(Option.CERTIFICATE) || arguments.has(Option.KEY)) {
      tls.keyManager(file(arguments, Option.CERTIFICATE), file(arguments, Option.KEY), null);
    }
    return tls.build();
  }

  private static File file(Arguments arguments, Option option) {
    String path = arguments.get(option);
    if (path == null) {
      throw CommandException.usage("--cert and --key belong together: " + option + " is missing");
    }
    File file = new File(path);
    if (!file.canRead()) {
      throw CommandException.usage(
          "%s: cannot read the file '%s'".formatted(option, Text.printable(path)));
    }
    return file;
  }

  boolean hasPassword() {
    return credentials != null || containPassword(uris);
  }

  boolean isEncrypted() {
    return uris.stream().allMatch(uri -> uri.matches("(?is)redis(s|\\+).*"));
  }

  boolean namesSentinels() {
    return uris.stream().anyMatch(uri -> uri.matches("(?is)rediss?-sentinel:.*"));
  }

  /**
   * Returns other servers with the database and options of the first one, and with TLS if that has.
   *
   * @param addresses each {@code scheme://host:port}
   */
  Servers at(List<String> addresses) {
    String options = uris.get(0).replaceFirst("^[^/]*//[^/?]*", "");
    List<String> others =
        addresses.stream().map(one -> (isEncrypted() ? withTls(one) : one) + options).toList();
    return new Servers(others, tls, credentials, sentinelCredentials, keyPrefix);
  }

  /** Omits the URIs. */
  @Override
  public String toString() {
    return uris.size() + " servers";
  }
}
