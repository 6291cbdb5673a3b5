/** Entities with bytecode enhancement. No application scans this package. */
@NullMarked
package io.holdfast.lock.spring.enhanced;

import org.jspecify.annotations.NullMarked;
