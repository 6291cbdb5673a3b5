/**
 * Finds the master of a deployment, notices when it is lost, and connects to the next one. Uses
 * {@code address}, {@code connection} and {@code script}, and knows nothing of locks.
 *
 * <h2>One master</h2>
 *
 * <p>Begin with {@code Master}, which sends each request through the {@code Session} in use. A
 * session is the pair of connections to one server, for commands and for messages. It is never
 * repaired, only replaced, and Lettuce's own reconnect is off: the next master may be another
 * server, and both connections must lead to it. A {@code Route} says where the master is now, and
 * the {@code Reconnector} searches for a new session. These are all states:
 *
 * <pre>
 * state         session  search  requests  left by
 * connecting    none     yes     fail      a new session (1)
 * connected     in use   no      are sent  a failure, see below
 * unresponsive  in use   yes     are sent  a new session, a reply, or another failure
 * incomplete    in use   yes     are sent  a new session, or a failure that leads to lost
 * lost          none     yes     fail      a new session
 * closed        none     no      fail      nothing; close() leads here from every state
 * (1) connect() gives up after a permanent failure or the connect timeout, and after
 *     one attempt if the address always leads to the same server
 *
 * failure                                                  leads to
 * the connection for commands is closed                    lost
 * the server replies that it is a replica                  lost
 * the route reports another master                         lost
 * the host name has moved to another master                lost
 * the session is still unresponsive after a minute         lost
 * the periodic check finds that the server is a replica    lost
 * the connection for messages is closed or ignores PING    incomplete
 * a subscription fails                                     incomplete
 * no reply within the request timeout, or none to PING     unresponsive
 * </pre>
 *
 * <p>The three differ in what is safe. A lost session is closed immediately, because the new master
 * would not know what the old one still grants. The other two stay in use until there is a better
 * one, so leases are still renewed: a slow server is usually still the master. Without a session,
 * requests fail immediately and without an effect. None is queued or sent twice; the engine repeats
 * them with the same token. The socket of a replaced session is reset, so that the kernel does not
 * deliver its requests after those of the next session.
 *
 * <p>A search is a series of attempts with a growing backoff. They overlap, because one that hangs
 * on a vanished host must not delay the next. The first that completes all these steps wins:
 *
 * <ol>
 *   <li>The route looks up the address, and the session connects to it. For a host name, {@code
 *       AddressChooser} tries the last good address and all addresses of a lookup.
 *   <li>The server is no replica. Only the first session may lead to one, if the server may be
 *       promoted later or can name the masters of its cluster.
 *   <li>The server runs a script, which it does not while its writes are paused for a failover, and
 *       it splits keys into slots as the first server did.
 *   <li>The subscription is active, on the same server. A master hands a lock over only to a client
 *       that it counts as its own subscriber.
 * </ol>
 *
 * <p>The new master may lack the last writes of the old one, and messages may have been missed. So
 * after each change of the session the {@code KeyListener} is notified that all keys may have
 * changed, and the {@code Inbox} that it is subscribed. The protocol then verifies its leases,
 * repeats its recent releases, ends its retentions, and sends the requests of its waiters again.
 *
 * <p>The monitor of the reconnector guards the session in use and the search. Nothing is called
 * back while it is held, and a failure of a session that is no longer in use is ignored. So any
 * number of threads may report the same failure, and one search starts.
 *
 * <h2>Routes</h2>
 *
 * <p>{@code Route.to} leads to one address, behind which DNS or a load balancer may change the
 * server. {@code Route.through} uses the application's own Lettuce client. Neither reports a
 * change, so a {@code HostWatch} looks up the host name of the session at intervals, and confirms a
 * move before it leaves a healthy master. {@code SentinelRoute} asks each {@code Sentinel} of its
 * {@code SentinelGroup}, uses the reply with the highest epoch, and reports a new master while the
 * old one still accepts writes.
 *
 * <p>A new kind of route implements {@code Route}, and is chosen in {@code Connector.toMaster} of
 * the package {@code startup}. {@code Master} and {@code Session} need no change. If users name it
 * in the URI, {@code RedisAddress} in {@code connection} parses and describes that. An option of
 * its own goes from {@code RedisLocks.Builder} to {@code Target} in {@code startup}.
 *
 * <p>Two other places tell URIs apart. {@code IndependentServers} in {@code startup} refuses those
 * that do not name one server. The command {@code holdfast} recognizes schemes in {@code Servers},
 * and chooses by them in {@code Connection}.
 *
 * <h2>A cluster</h2>
 *
 * <p>A cluster has none of these objects. Lettuce keeps a connection to each master, opens it
 * again, and follows redirects. Three classes add what it lacks. After a failure of a connection
 * for commands, {@code TopologyRefresher} asks all nodes for the masters, and uses the first reply
 * with a later failover instead of waiting for the node that is down. When a node replies that the
 * cluster is down, it starts Lettuce's own refresh. Any change of the masters counts as a change of
 * all keys. {@code ClusterInbox} subscribes at any node, because nodes forward messages to each
 * other, and replaces a connection that is silent or whose node has left. {@code ClusterResolver}
 * in {@code address} gives Lettuce a working address of each host name.
 *
 * <p>Each master of a cluster still follows the rules above as far as Lettuce allows. {@code
 * ClusterConnection} resets a silent connection when its node replies on a new one, and {@code
 * ServerState} refuses the requests for a node that has been lost for a request timeout.
 */
@NullMarked
package io.holdfast.lock.redis.internal.failover;

import org.jspecify.annotations.NullMarked;
