/**
 * The interfaces that a lock backend implements or uses. Internal: they can change in any release.
 * Waiting, retries and lease state belong to the engine.
 */
@NullMarked
package io.holdfast.lock.spi;

import org.jspecify.annotations.NullMarked;
