/**
 * The rules of the Lua scripts, one request at a time. Each check of an owner, a capacity, an
 * order, an expiry or the fencing counter has a test here that fails without it. The tests know
 * what is stored and published, but not the arguments of the scripts. Start with {@code
 * ScriptFixture}.
 */
@NullMarked
package io.holdfast.lock.redis.lua;

import org.jspecify.annotations.NullMarked;
