package io.holdfast.lock.redis.internal.address;

import io.lettuce.core.protocol.RedisCommand;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.concurrent.CompletableFuture;

/**
 * Fails the commands of a handshake that has failed. When Lettuce reconnects, it would otherwise
 * keep them, each with its closed socket, and send them all when the server is back.
 */
final class HandshakeCommands extends ChannelOutboundHandlerAdapter {

  private final CompletableFuture<Void> handshake;

  HandshakeCommands(CompletableFuture<Void> handshake) {
    this.handshake = handshake;
  }

  @Override
  public void write(ChannelHandlerContext context, Object request, ChannelPromise written) {
    if (request instanceof RedisCommand<?, ?, ?> command) {
      var _ =
          handshake.whenComplete((done, failure) -> {
            if (failure != null) {
              command.completeExceptionally(failure);
            }
          });
    }
    if (handshake.isDone()) {
      context.pipeline().remove(this);
    }
    var _ = context.write(request, written);
  }
}
