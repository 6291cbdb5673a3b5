package io.holdfast.lock.redis.internal.address;

import io.lettuce.core.RedisURI;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The host names of one lock client, with one {@link KnownAddresses} each. Thread-safe. */
public final class HostNames {

  private static final Map<Object, HostNames> OF_FAILED_ATTEMPTS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final Map<InetSocketAddress, KnownAddresses> names = new ConcurrentHashMap<>();

  /**
   * Makes one attempt to connect a lock client. If it fails, the next attempt continues with the
   * same names. Otherwise a client that waits for Redis would never leave the start of an outage.
   *
   * @param network is the same object for all attempts that use the same resolver
   */
  public static <T> T inAttempt(Object network, Function<HostNames, T> connect) {
    HostNames names =
        Objects.requireNonNullElseGet(OF_FAILED_ATTEMPTS.remove(network), HostNames::new);
    try {
      return connect.apply(names);
    } catch (RuntimeException e) {
      names.names.values().forEach(KnownAddresses::gaveUp);
      OF_FAILED_ATTEMPTS.put(network, names);
      throw e;
    }
  }

  KnownAddresses get(InetSocketAddress name) {
    return names.computeIfAbsent(name, any -> new KnownAddresses());
  }

  /** Returns the {@link KnownAddresses#lookupTimeout} of the URI's host. */
  public Duration lookupTimeout(RedisURI uri, Duration given) {
    KnownAddresses name =
        uri.getHost() == null
            ? null
            : names.get(InetSocketAddress.createUnresolved(uri.getHost(), uri.getPort()));
    return name == null ? given : name.lookupTimeout(given);
  }

  /** Returns the greatest {@link KnownAddresses#extraNanos}. */
  long extraNanos() {
    return names.values().stream().mapToLong(KnownAddresses::extraNanos).max().orElse(0);
  }

  /**
   * Returns the names whose last answer has this address. Returns none if the connection was
   * requested by IP address, because its next attempt cannot go to another address.
   */
  List<KnownAddresses> withAddress(SocketAddress address) {
    if (address instanceof InetSocketAddress ip
        && !ip.isUnresolved()
        && JvmResolver.isFixed(ip.getHostString())) {
      return List.of();
    }
    return names.values().stream().filter(name -> name.addresses().contains(address)).toList();
  }
}
