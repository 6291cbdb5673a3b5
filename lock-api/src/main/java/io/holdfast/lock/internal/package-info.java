/**
 * Helpers for the messages of all modules. This package is not part of the API, and uses no other
 * package of Holdfast.
 */
@NullMarked
package io.holdfast.lock.internal;

import org.jspecify.annotations.NullMarked;
