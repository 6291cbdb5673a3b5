/** Chooses the address of a host name. Uses {@code connection}. */
@NullMarked
package io.holdfast.lock.redis.internal.address;

import org.jspecify.annotations.NullMarked;
