package io.holdfast.lock.redis.internal.failover;

import io.lettuce.core.resource.Transports;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A short connection that finds out whether a server is alive. Any reply to {@code PING} counts,
 * also a request for a password. With TLS, the probe sends nothing, and an accepted connection
 * counts. Runs on one I/O thread.
 */
final class AddressProbe extends SimpleChannelInboundHandler<Object> {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final CompletableFuture<Void> alive = new CompletableFuture<>();
  private final boolean isTls;

  private AddressProbe(boolean isTls) {
    this.isTls = isTls;
  }

  /** Completes with the address if its server is alive, and fails otherwise. */
  static CompletionStage<InetSocketAddress> start(
      EventLoop ioThread, InetSocketAddress address, boolean isTls) {
    if (ioThread.isShuttingDown()) {
      return CompletableFuture.failedStage(new ClosedChannelException());
    }
    AddressProbe probe = new AddressProbe(isTls);
    ChannelFuture opening =
        new Bootstrap()
            .group(ioThread)
            .channel(Transports.socketChannelClass())
            .handler(probe)
            .connect(address);
    Future<?> timeout = ioThread.schedule(probe::fail, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    var unused = opening.channel().closeFuture().addListener(closed -> probe.fail());
    return probe
        .alive
        .whenComplete(
            (replied, failure) -> {
              timeout.cancel(false);
              var unusedClose = opening.channel().close();
            })
        .thenApply(replied -> address);
  }

  private void fail() {
    alive.completeExceptionally(new ClosedChannelException());
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (isTls) {
      alive.complete(null);
    } else {
      var unused =
          context.writeAndFlush(
              Unpooled.copiedBuffer("*1\r\n$4\r\nPING\r\n", StandardCharsets.US_ASCII));
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Object reply) {
    alive.complete(null);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    alive.completeExceptionally(failure);
  }
}
