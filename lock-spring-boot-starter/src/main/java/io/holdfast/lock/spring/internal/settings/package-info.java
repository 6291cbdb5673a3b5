/**
 * The properties that switch parts of the starter off, and the condition that the
 * auto-configurations use for them. Also has the base class of configurations that declare
 * post-processors, and the locks that a test has chosen. Uses no other internal package.
 */
@NullMarked
package io.holdfast.lock.spring.internal.settings;

import org.jspecify.annotations.NullMarked;
