/**
 * One open Lettuce connection: sends commands, times them out, and explains failures. It reports
 * when it may have to be replaced, to a {@code FailureListener}; the package {@code failover} does
 * that. Uses only {@code script}.
 *
 * <p>Begin with {@code CommandConnection}, which is a {@code ServerConnection} or a {@code
 * ClusterConnection}. The other classes each do one thing for it:
 *
 * <ul>
 *   <li>{@code ScriptCommand} is the EVALSHA that Lettuce sends, and the future of its reply.
 *       {@code PendingReplies} fails it after the request timeout, or when the connection is lost.
 *   <li>{@code ServerState} refuses requests that Lettuce would keep for the length of an outage.
 *   <li>{@code ClientTracking} reports changed keys, and {@code KeepAlive} a silent connection.
 *   <li>{@code Sockets} resets a connection that is replaced, so that no request arrives later.
 *   <li>{@code FetchedCredentials} calls the credentials provider before the handshake.
 *   <li>{@code ServerCheck} asks what kind of server it is, and lists all such questions.
 *   <li>{@code Failures} and {@code ConnectFailure} turn error replies and exceptions into
 *       transient or permanent failures, with advice for the operator.
 * </ul>
 *
 * <p>{@code RedisAddress} parses the URIs that users type, and describes them without passwords.
 */
@NullMarked
package io.holdfast.lock.redis.internal.connection;

import org.jspecify.annotations.NullMarked;
