/**
 * The vocabulary that the lock protocol and the connections share. Uses no other internal package.
 *
 * <p>Begin with {@code ScriptExecutor}, which runs a script somewhere, and {@code Inbox}, which
 * receives the messages of a client. {@code protocol} and {@code admin} reach Redis only through
 * the interfaces of this package. {@code connection} and {@code failover} implement them with
 * Lettuce, and {@code RedisNodeAdapter} with a node that a program supplies, such as a simulated
 * one.
 *
 * <p>A request consists of one of the {@code Scripts}, keys from {@code RedisKeys}, and arguments
 * from {@code ScriptArguments}. A new script is a Lua file beside {@code RedisScript} and a
 * constant in {@code Scripts}. Keys and values are shared with clients of other versions, so their
 * form must not change; {@code StoredFormatIT} checks that.
 *
 * <p>{@code ServerProfile} says what scripts may do on a server. It decides which keys {@code
 * RedisKeys} declares, and whether {@code RestrictedExecutor} replaces TIME and PUBLISH. Scripts
 * run those two commands with {@code redis.call}, which is all that the replacements cover.
 */
@NullMarked
package io.holdfast.lock.redis.internal.script;

import org.jspecify.annotations.NullMarked;
