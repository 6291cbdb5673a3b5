package io.holdfast.lock.engine.moving;

import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockBackend;
import java.util.concurrent.CompletionStage;

/** A backend that can grant some locks while it fails others, as a cluster without one master. */
public interface ShardedBackend {

  /** Does what {@link LockBackend#checkHealth} does, but only for the shard of the key's lock. */
  CompletionStage<Void> checkHealthOfShard(LeaseKey key);
}
