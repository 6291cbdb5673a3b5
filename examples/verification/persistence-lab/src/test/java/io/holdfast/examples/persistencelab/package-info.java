/** Tests of the persistence lab. */
@NullMarked
package io.holdfast.examples.persistencelab;

import org.jspecify.annotations.NullMarked;
