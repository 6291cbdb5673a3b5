/**
 * Spring Boot auto-configuration: the properties, the beans, and the explanations of a failed
 * start. Begin with {@link io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration}, whose
 * {@code LockClientConfiguration} imports one configuration for each source of the lock client, and
 * {@link io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration}, which applies the
 * annotations.
 *
 * <p>{@code LockClientFactory} turns the properties into a client. The address comes from the
 * package {@code internal.connection}, and {@code ConnectionWait} makes the start wait for the
 * connection. The package {@code internal.lifecycle} has the shutdown.
 *
 * <p>Three checks name the settings that lack their effect: {@code SwitchCheck}, {@code
 * PropertyCheck} for misspelt ones, and {@code UnusedPropertyCheck}.
 */
@NullMarked
package io.holdfast.lock.spring.autoconfigure;

import org.jspecify.annotations.NullMarked;
