package io.holdfast.lock.engine.moving;

import io.holdfast.lock.spi.LeaseKey;
import java.util.concurrent.CompletionStage;

/**
 * A backend that needs a request of its own to check a lease before it raises the fencing counter.
 * A move omits that check, because the same request of the engine has just confirmed the lease.
 */
public interface FencingCounter {

  /** Makes all later fencing tokens of the key's lock greater than the given one. */
  CompletionStage<Void> raiseCounter(LeaseKey key, long token);
}
