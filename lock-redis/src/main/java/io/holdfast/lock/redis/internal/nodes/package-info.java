/**
 * What a quorum needs of this module: connections to independent servers, and queries over them.
 */
@NullMarked
package io.holdfast.lock.redis.internal.nodes;

import org.jspecify.annotations.NullMarked;
