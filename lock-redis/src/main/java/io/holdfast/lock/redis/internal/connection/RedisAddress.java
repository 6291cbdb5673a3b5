package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.internal.PropertyPrefix;
import io.lettuce.core.RedisURI;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the URIs by which users name their Redis servers, and describes them for messages.
 *
 * <p>Blanks around a URI, upper case in its scheme, underscores in host names (as Docker gives
 * them) and an {@code @} in the password are accepted. The exception names any other error. Neither
 * its message nor its cause repeats any part of the text, because any part of a malformed URI may
 * be the password.
 */
public final class RedisAddress {

  private static final Set<String> SERVER_SCHEMES =
      Set.of("redis", "rediss", "redis+ssl", "redis+tls");
  private static final Set<String> SENTINEL_SCHEMES = Set.of("redis-sentinel", "rediss-sentinel");

  private static final String FORMS =
      "uri must be redis://host, rediss://host or redis-sentinel://host#masterName, with"
          + " [user:password@] before the host and [:port] after it: ";
  private static final String FORM_OF_OTHER_CLIENTS =
      "this is the 'host:port,password=...,ssl=True' form of other clients; write"
          + " rediss://:password@host:port";
  private static final String SEVERAL_SERVERS =
      "it lists several servers; pass them one by one to RedLocks for a quorum or to cluster() for"
          + " a cluster, or set %1$s.redlock.nodes or %1$s.redis.cluster-nodes";

  /** The format of StackExchange.Redis, which the Azure portal shows. */
  private static final Pattern CONNECTION_STRING = Pattern.compile("(?is).*,\\s*\\w+\\s*=.*");

  /** What follows the first scheme in a list of URIs. */
  private static final Pattern URI_LIST =
      Pattern.compile("(?i)[^/?#]*(/\\d*)?[,;\\s]\\s*rediss?://");

  /** Spring leaves a placeholder in the text if its variable is not set. */
  private static final Pattern UNRESOLVED_VARIABLE = Pattern.compile("^\\$|\\$\\{.*}");

  /** A properties file and Docker's env file keep the quotes and brackets around a value. */
  private static final Pattern QUOTED = Pattern.compile("(?i)[\"']|\\[\\s*[\"']?redis");

  private static final Pattern MASTER_NAME = Pattern.compile("(?i)#.|[?&;]sentinelMasterId=.");
  private static final Pattern BROKEN_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
  private static final Pattern PATH_AND_QUERY = Pattern.compile("([^?#]*)(\\?[^#]*)");

  /** An option of the query, with its value. */
  private static final Pattern OPTION = Pattern.compile("[?&;][^?&;=@]+=[^&]*");

  /** An authority that looks like a server, and unlike the beginning of a password. */
  private static final Pattern EVIDENT_SERVER =
      Pattern.compile(
          String.join(
              "|",
              "(.*@)?(localhost|[a-z\\d._-]{2,}\\.[a-z]{2,})(:\\d+)?", // A domain name.
              "(.*@)?(\\d+(\\.\\d+){3}|\\[[\\p{XDigit}:]{3,}])(:\\d+)?", // An IP address.
              ".+[@.].+:\\d{4,5}", // A port after a login or a dotted name.
              ".+:2?6379"));

  private static final int HIGHEST_PORT = 65_535;

  private RedisAddress() {}

  /**
   * Returns the parsed URI of one server, or of the Sentinels that know its master.
   *
   * @throws IllegalArgumentException if the text is no such URI; the message says why
   */
  public static RedisURI parse(String text) {
    return parse(text, PropertyPrefix.DEFAULT);
  }

  /** Parses a URI in the same way, and names the properties under this prefix in its advice. */
  public static RedisURI parse(String text, String propertyPrefix) {
    String uri = text.strip();
    if (QUOTED.matcher(uri).lookingAt()) {
      throw refused("quotes or brackets are part of the value; remove them");
    }
    if (UNRESOLVED_VARIABLE.matcher(uri).find()) {
      throw refused("it contains a variable, such as ${NAME}, that was not replaced; set it");
    }
    int colon = uri.indexOf("://");
    if (colon < 0) {
      throw refused(
          CONNECTION_STRING.matcher(uri).matches()
              ? FORM_OF_OTHER_CLIENTS
              : "there is no scheme, such as redis://, at its beginning");
    }
    String scheme = uri.substring(0, colon).toLowerCase(Locale.ROOT);
    String rest = uri.substring(colon + "://".length());
    if (SENTINEL_SCHEMES.contains(scheme)) {
      return sentinels(scheme, rest);
    }
    if (SERVER_SCHEMES.contains(scheme)) {
      return server(scheme, rest, propertyPrefix);
    }
    throw refused("its scheme is another one");
  }

  /** Returns the addresses without user names and passwords. */
  public static String describe(List<RedisURI> uris) {
    return String.join(",", uris.stream().map(RedisAddress::describe).toList());
  }

  /** Adds the number of the database to an address for messages, unless that number is zero. */
  public static String withDatabase(String address, int database) {
    return database == 0 ? address : "%s (database %s)".formatted(address, database);
  }

  /** Returns the address without user name and password. */
  public static String describe(RedisURI uri) {
    String scheme = uri.isSsl() ? "rediss" : "redis";
    if (!uri.getSentinels().isEmpty()) {
      return "%s-sentinel://%s/%s"
          .formatted(
              scheme,
              String.join(
                  ",",
                  uri.getSentinels().stream()
                      .map(sentinel -> sentinel.getHost() + ":" + sentinel.getPort())
                      .toList()),
              uri.getSentinelMasterId());
    }
    return "%s://%s:%s".formatted(scheme, uri.getHost(), uri.getPort());
  }

  private static RedisURI sentinels(String scheme, String rest) {
    // The text after '#' is the master's name, which may contain '@', unless another name follows.
    int hash = rest.indexOf('#');
    boolean endsWithName = hash >= 0 && !MASTER_NAME.matcher(rest).find(hash + 1);
    requireWholePassword(endsWithName ? rest.substring(0, hash) : rest);
    if (!MASTER_NAME.matcher(rest).find()) {
      throw refused("the name of the master is missing; write #masterName at the end");
    }
    return create(scheme, rest);
  }

  private static RedisURI server(String scheme, String rest, String propertyPrefix) {
    if (URI_LIST.matcher(rest).lookingAt()) {
      throw refused(SEVERAL_SERVERS.formatted(propertyPrefix));
    }
    requireWholePassword(rest);
    int end = endOfAuthority(rest);
    int hostStart = rest.lastIndexOf('@', end) + 1;
    String address = rest.substring(hostStart, end);
    if (address.contains(",")) {
      throw refused(
          CONNECTION_STRING.matcher(address).matches()
              ? FORM_OF_OTHER_CLIENTS
              : SEVERAL_SERVERS.formatted(propertyPrefix));
    }
    int colon = address.indexOf(':', address.indexOf(']') + 1);
    String host = colon < 0 ? address : address.substring(0, colon);
    String port = colon < 0 ? "" : address.substring(colon + 1);
    if (port.indexOf(':') >= 0) {
      throw refused(
          "there is more than one ':' in the host; a password must be followed by '@', and an IPv6"
              + " address must stand in brackets, as in redis://[::1]:6379");
    }
    if (host.isBlank()) {
      throw refused("there is no host");
    }
    // The JDK accepts only one '@' before an IPv6 address.
    String login = rest.substring(0, hostStart).replaceAll("@(?=.)", "%40");
    // Without the port: if the host name has an underscore, Lettuce would parse the port as part of
    // it.
    RedisURI parsed = create(scheme, login + host + rest.substring(end));
    if (!port.isEmpty()) {
      parsed.setPort(port(port, rest, end));
    }
    return parsed;
  }

  /**
   * A '/', '?' or '#' in a password ends the authority, so the text before it would be printed and
   * resolved as the host. A later '@' reveals that, unless it evidently has another purpose.
   */
  private static void requireWholePassword(String rest) {
    int end = endOfAuthority(rest);
    if (withoutOptions(rest.substring(end)).matches("(?s).*@.+")
        && !EVIDENT_SERVER.matcher(rest.substring(0, end)).matches()) {
      throw refused(unescapedSeparator());
    }
  }

  private static String withoutOptions(String tail) {
    Matcher parts = PATH_AND_QUERY.matcher(tail);
    return parts.lookingAt()
        ? parts.group(1)
            + OPTION.matcher(parts.group(2)).replaceAll("")
            + tail.substring(parts.end())
        : tail;
  }

  private static int endOfAuthority(String rest) {
    for (int i = 0; i < rest.length(); i++) {
      if ("/?#".indexOf(rest.charAt(i)) >= 0) {
        return i;
      }
    }
    return rest.length();
  }

  private static int port(String port, String rest, int end) {
    if (port.matches("\\d{1,5}")) {
      int number = Integer.parseInt(port);
      if (number >= 1 && number <= HIGHEST_PORT) {
        return number;
      }
    }
    throw refused(
        rest.indexOf('@', end) >= 0
            ? unescapedSeparator()
            : "the port must be a number from 1 to " + HIGHEST_PORT);
  }

  private static RedisURI create(String scheme, String rest) {
    try {
      return RedisURI.create(scheme + "://" + rest);
    } catch (RuntimeException e) { // Not set as the cause, because it repeats the text.
      throw refused(reason(rest));
    }
  }

  /** Returns why Lettuce or the JDK could not parse the URI. */
  private static String reason(String rest) {
    if (BROKEN_ESCAPE.matcher(rest).find()) {
      return "a '%' in the password must be written as %25";
    }
    if (rest.indexOf('@', endOfAuthority(rest)) >= 0) {
      return unescapedSeparator();
    }
    if (rest.chars().anyMatch(c -> c <= ' ' || "\"<>\\^`{|}".indexOf(c) >= 0)
        || rest.matches(".*[\\[\\]].*@.*")) {
      return "a blank, a control character or one of \"<>\\^`{|}[] must be percent-encoded, a blank"
          + " as %20";
    }
    return "the part behind the host must be /database, a number, or an option that Lettuce knows";
  }

  private static String unescapedSeparator() {
    return "a '/', '?' or '#' in the password must be written as %2F, %3F or %23, and an '@' after"
        + " the host as %40";
  }

  private static IllegalArgumentException refused(String reason) {
    return new IllegalArgumentException(FORMS + reason);
  }
}
