package io.holdfast.lock.spring.internal.fencing;

import java.util.function.Supplier;

/**
 * What a library reads without a statement. With a cache that outlasts a session, the claim cannot
 * wait for the first statement:
 *
 * <pre>
 * older holder (7)   claim 7, read 100 ........... write 110, commit
 * newer holder (8)                      cached 100 ..................... claim 8, write 101
 * </pre>
 *
 * <p>Only used if the application has spring-tx.
 */
interface Caches {

  /** Claims the method's database if it has a cache, and warns of what no claim protects. */
  void beforeCall(Caller caller, Supplier<MethodDatabase> own);
}
