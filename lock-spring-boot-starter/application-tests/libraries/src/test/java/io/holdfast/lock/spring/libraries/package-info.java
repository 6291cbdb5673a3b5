/**
 * Locked methods with R2DBC and the frameworks of docs/frameworks.md, and classes of Groovy and
 * Scala.
 */
@NullMarked
package io.holdfast.lock.spring.libraries;

import org.jspecify.annotations.NullMarked;
