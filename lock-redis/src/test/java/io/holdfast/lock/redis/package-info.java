/**
 * Tests of the public types, and of the client as a whole. The tests of an internal package are in
 * that package. Those that span several are sorted by subject: {@code contract}, {@code blocking},
 * {@code compatibility}, {@code lua}, {@code simulation} and {@code states}. Shared fixtures are in
 * {@code testing}.
 */
@NullMarked
package io.holdfast.lock.redis;

import org.jspecify.annotations.NullMarked;
