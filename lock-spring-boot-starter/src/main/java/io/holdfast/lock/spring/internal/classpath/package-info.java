/** Looks up the classes of libraries that an application may lack. Uses no other package. */
@NullMarked
package io.holdfast.lock.spring.internal.classpath;

import org.jspecify.annotations.NullMarked;
