/**
 * Connects a client: creates Lettuce's client and threads, finds out what kind of deployment it is,
 * checks the server, and joins the connections to the lock protocol. May use all other packages.
 *
 * <p>Begin with {@code BackendFactory}, which has the steps of {@code
 * RedisLocks.Builder.connect()}:
 *
 * <ol>
 *   <li>{@code Target} has the addresses and credentials, or the application's own Lettuce client.
 *   <li>{@code Connector} chooses between a cluster and a single master, and the {@code Route} to
 *       that master. It gets its Lettuce client from a {@code ClientProvider}: {@code NewClients}
 *       creates one with {@code ConnectionOptions} and {@code ClientThreads}, and {@code
 *       ApplicationClient} uses the application's client or its {@code ClientSettings}. {@code
 *       TlsStores} first checks that the files for TLS can be read.
 *   <li>{@code ServerProbe} finds out what scripts may do on the server, and {@code RightsCheck}
 *       judges the user's permissions.
 *   <li>{@code HazardRules} checks settings that endanger locks: {@code DeploymentProbe} reads
 *       them, and {@code DeploymentCheck} judges them.
 *   <li>If that fails and the client must not fail fast, {@code ConnectingBackend} repeats it in
 *       the background. The starter's client takes all steps there, beside the application's start.
 * </ol>
 *
 * <p>{@code IndependentServers} opens the connections of a quorum instead. Once a client is
 * connected, {@code failover} keeps it so.
 */
@NullMarked
package io.holdfast.lock.redis.internal.startup;

import org.jspecify.annotations.NullMarked;
