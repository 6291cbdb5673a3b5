/** Separate processes follow the manual's steps for moving locks, on real servers. */
@NullMarked
package io.holdfast.examples.documents.moving;

import org.jspecify.annotations.NullMarked;
