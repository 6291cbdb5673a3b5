package io.holdfast.lock.spring.internal.method;

import io.holdfast.lock.LockOptions;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The options of a locked method. They are resolved at their first use, because they include the
 * defaults of the client, whose bean must not be created while annotations are parsed. Thread-safe.
 */
final class MethodOptions implements Supplier<LockOptions> {

  private final Supplier<LockOptions> resolver;
  private volatile @Nullable LockOptions resolved;

  MethodOptions(Supplier<LockOptions> resolver) {
    this.resolver = resolver;
  }

  /** Takes no lock, because the resolver may create a bean. So it may run more than once. */
  @Override
  public LockOptions get() {
    LockOptions options = resolved;
    if (options == null) {
      options = resolver.get();
      resolved = options;
    }
    return options;
  }
}
