/** Locked code sees the current rows, although its web request has loaded them before. */
@NullMarked
package io.holdfast.lock.spring.entities;

import org.jspecify.annotations.NullMarked;
