/**
 * Interfaces to the environment of a server: clocks, timers, random numbers, files and connections.
 * The packages {@code tcp} and {@code simulation} implement them. Internal.
 */
@NullMarked
package io.holdfast.server.host;

import org.jspecify.annotations.NullMarked;
