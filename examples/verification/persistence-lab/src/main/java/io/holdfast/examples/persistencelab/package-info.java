/**
 * The persistence lab: kills a server under load with each persistence policy and counts the lost
 * writes.
 */
@NullMarked
package io.holdfast.examples.persistencelab;

import org.jspecify.annotations.NullMarked;
