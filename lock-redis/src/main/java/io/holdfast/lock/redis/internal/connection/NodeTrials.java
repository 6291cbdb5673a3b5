package io.holdfast.lock.redis.internal.connection;

import io.lettuce.core.RedisURI;
import java.util.concurrent.CompletionStage;

/** A cluster client that can reach one node beside the connections that Lettuce keeps. */
public interface NodeTrials {

  /**
   * Runs a script on a new connection to the node, and closes that connection. Fails after a few
   * seconds without a reply. May look up host names.
   */
  CompletionStage<?> tryNewConnection(RedisURI node);
}
