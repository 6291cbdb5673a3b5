/**
 * A service that the tests of this module run with {@code java -jar}, as users deploy theirs. Begin
 * with {@code Service}.
 *
 * <p>In an executable jar, the system class loader finds only Spring Boot's launcher. A thread with
 * that context class loader finds none of the application's classes and resources, which a test on
 * a plain class path cannot notice.
 */
@NullMarked
package io.holdfast.examples.executablejar;

import org.jspecify.annotations.NullMarked;
