/**
 * Looks up host names, and chooses among their addresses. Uses {@code connection}, and knows
 * nothing of masters or Sentinels.
 *
 * <p>Begin with {@code KnownAddresses}. A lock client has one for each name, in its {@code
 * HostNames}. That object orders the addresses, remembers the last answer, and limits the lookups.
 * {@code HostName} joins it with the resolver and the timer of a Lettuce client. Each connection
 * reports its success or failure:
 *
 * <ul>
 *   <li>The client opens the connections to a master or a Sentinel itself. {@code AddressRace}
 *       tries the addresses in their order, through a {@code PinningClient}. After a lost session,
 *       {@code AddressChooser} tries the address of that session first.
 *   <li>Lettuce opens the connections of a cluster, and repeats an attempt that fails. {@code
 *       ClusterResolver} gives Lettuce the first address, and {@code NewConnection} ends an attempt
 *       at a silent address.
 * </ul>
 *
 * <p>An address says nothing about the server behind it. The package {@code failover} checks that.
 *
 * <p>{@code HostLookup} asks Netty's resolver. If that is the JVM's, {@code JvmResolver} keeps it
 * from blocking, and {@code SystemNameService} bypasses its cache.
 */
@NullMarked
package io.holdfast.lock.redis.internal.address;

import org.jspecify.annotations.NullMarked;
