package io.holdfast.lock.redis.internal.address;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Looks up host names through the JVM, but past the JVM's cache.
 *
 * <p>That cache keeps an answer for 30 seconds, whatever its TTL, and a lease may expire sooner
 * after a failover. The cache has no API, and its settings apply to the whole application. But its
 * keys are case-sensitive, while DNS names are not (RFC 4343). So lookups cycle through spellings
 * of the name, such as {@code Redis} and {@code rEdis}, and a spelling returns only after its entry
 * has expired. A spelling is used for at least a second, which limits the queries of this JVM.
 *
 * <p>The JDK and musl search a hosts file case-sensitively, so another spelling would skip an entry
 * there. This class therefore reads the file first, as Netty's DNS resolver does.
 *
 * @param jvm the cached lookup
 * @param hostsFile need not exist
 * @param cacheTime how long the JVM keeps an answer; negative for forever, which is respected
 * @param nanoTime the monotonic clock
 */
record SystemNameService(
    JvmResolver.NameService jvm, Path hostsFile, Duration cacheTime, LongSupplier nanoTime)
    implements JvmResolver.NameService {

  private static final Duration DEFAULT_CACHE_TIME = Duration.ofSeconds(30);

  /** Limits the entries in the JVM's cache to 128 for each name. */
  private static final int MAX_VARIED_LETTERS = 7;

  /** Returns the name service for the settings of this JVM. */
  static SystemNameService ofThisJvm() {
    String seconds = Security.getProperty("networkaddress.cache.ttl");
    return new SystemNameService(
        InetAddress::getAllByName,
        Path.of(System.getProperty("jdk.net.hosts.file", "/etc/hosts")),
        cacheTime(seconds == null ? System.getProperty("sun.net.inetaddr.ttl", "") : seconds),
        System::nanoTime);
  }

  /**
   * Parses the setting. The JVM also ignores a value that is not a number. Zero counts as the
   * default, because the JVM reads the setting only once, and a bean may have changed it since.
   */
  static Duration cacheTime(String seconds) {
    try {
      int value = Integer.parseInt(seconds);
      return value == 0 ? DEFAULT_CACHE_TIME : Duration.ofSeconds(value);
    } catch (NumberFormatException e) {
      return DEFAULT_CACHE_TIME;
    }
  }

  @Override
  public InetAddress[] lookUp(String host) throws UnknownHostException {
    if (JvmResolver.isFixed(host) || cacheTime.isNegative()) {
      return jvm.lookUp(host);
    }
    List<InetAddress> listed = inHostsFile(host);
    if (!listed.isEmpty()) {
      return listed.toArray(InetAddress[]::new);
    }
    try {
      return jvm.lookUp(currentSpelling(host));
    } catch (UnknownHostException e) { // Another source of names may be case-sensitive.
      return jvm.lookUp(host);
    }
  }

  private List<InetAddress> inHostsFile(String host) throws UnknownHostException {
    List<String> lines;
    try {
      lines = Files.readAllLines(hostsFile, StandardCharsets.ISO_8859_1);
    } catch (IOException e) { // As on Windows, which ignores case in its own file.
      return List.of();
    }
    List<InetAddress> addresses = new ArrayList<>();
    for (String line : lines) {
      int comment = line.indexOf('#');
      String[] words = (comment < 0 ? line : line.substring(0, comment)).strip().split("\\s+", -1);
      if (Arrays.stream(words).skip(1).anyMatch(host::equalsIgnoreCase)) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(words[0]);
        if (address != null) {
          addresses.add(InetAddress.getByAddress(host, address));
        }
      }
    }
    return Collections.unmodifiableList(addresses);
  }

  /**
   * Numbers the time slots, and writes one letter in upper case for each set bit of that number.
   */
  private String currentSpelling(String host) {
    long slotNanos =
        Math.max(KnownAddresses.SECOND_NANOS, cacheTime.toNanos() / (spellings(host) - 1) + 1);
    long bits = Math.floorMod(Math.floorDiv(nanoTime.getAsLong(), slotNanos), spellings(host));
    char[] spelling = host.toCharArray();
    for (int i = 0; i < spelling.length; i++) {
      char c = spelling[i];
      if (isLetter(c)) {
        spelling[i] = bits % 2 == 0 ? Character.toLowerCase(c) : Character.toUpperCase(c);
        bits /= 2;
      }
    }
    return new String(spelling);
  }

  /** Returns the number of spellings in a cycle, at least two. */
  private static int spellings(String host) {
    long letters = host.chars().filter(SystemNameService::isLetter).count();
    return 1 << Math.max(1, Math.min(letters, MAX_VARIED_LETTERS));
  }

  private static boolean isLetter(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }
}
