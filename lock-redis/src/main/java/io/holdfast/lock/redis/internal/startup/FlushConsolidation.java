package io.holdfast.lock.redis.internal.startup;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.concurrent.SingleThreadEventExecutor;

/**
 * Sends commands that are written close together with one system call. Lettuce uses one for each
 * command, which under load costs client and server more than the rest of a lock request. A single
 * command is sent immediately.
 */
final class FlushConsolidation extends FlushConsolidationHandler {

  /**
   * With more, the server waits while the client still encodes, and then the client waits. Fewer
   * gain little behind a network, and lose more than that with 128 threads or 1,000 requests in
   * flight. {@code examples/run benchmarks --delay 1} measures both.
   */
  private static final int MAX_CONSOLIDATED_FLUSHES = 16;

  FlushConsolidation() {
    super(MAX_CONSOLIDATED_FLUSHES, true);
  }

  @Override
  public void flush(ChannelHandlerContext context) throws Exception {
    if (context.executor() instanceof SingleThreadEventExecutor loop && loop.pendingTasks() == 0) {
      context.flush();
    } else {
      super.flush(context);
    }
  }
}
