package io.holdfast.lock.redis.internal.address;

import io.holdfast.lock.engine.runtime.RunningTime;
import io.holdfast.lock.spi.TimeSource;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.protocol.RedisHandshakeHandler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Limits the time for which a new connection waits for its server: for the TCP connection, and from
 * the first request to the end of Lettuce's handshake. Lettuce's own limit also counts the time for
 * the lookup and for the credentials, which says nothing about the server.
 *
 * <p>If Lettuce has chosen the address, this handler also reports the result to the host name. The
 * limits are then short if the name has another address, until the server begins to reply. Runs on
 * the connection's I/O thread.
 */
public final class NewConnection extends ChannelOutboundHandlerAdapter {

  private final CompletableFuture<Void> handshake;
  private final HostNames allNames;
  private final RunningTime time;
  private final long connectTimeoutNanos;
  private long limitNanos;
  private List<KnownAddresses> names = List.of();

  private NewConnection(
      CompletableFuture<Void> handshake, HostNames names, RunningTime time, Duration limit) {
    this.handshake = handshake;
    this.allNames = names;
    this.time = time;
    this.connectTimeoutNanos = limit.toNanos();
    this.limitNanos = connectTimeoutNanos;
  }

  /**
   * Watches a connection that is about to be opened.
   *
   * @param names receive the result; empty if the caller reports the result itself
   */
  public static void watch(
      Channel connection, HostNames names, RunningTime time, Duration connectTimeout) {
    ChannelHandlerContext lettuce = connection.pipeline().context(RedisHandshakeHandler.class);
    CompletableFuture<Void> handshake =
        ((RedisHandshakeHandler) lettuce.handler()).channelInitialized().toCompletableFuture();
    NewConnection limits = new NewConnection(handshake, names, time, connectTimeout);
    connection.pipeline().addBefore(lettuce.name(), null, limits).addFirst(limits.new FirstReply());
  }

  @Override
  public void connect(
      ChannelHandlerContext context,
      SocketAddress address,
      SocketAddress local,
      ChannelPromise connected) {
    names = allNames.withAddress(address);
    long tcpNanos = limitNanos;
    for (KnownAddresses name : names) {
      if (name.addresses().size() > 1) {
        limitNanos = Math.min(limitNanos, name.patienceNanos());
        tcpNanos = Math.min(tcpNanos, name.tcpPatienceNanos());
      }
      var unusedSuccess = handshake.thenRun(() -> name.succeeded(address));
      var unused = context.channel().closeFuture().addListener(closed -> onClosed(name, address));
    }
    ChannelConfig settings = context.channel().config();
    int tcpMillis = (int) TimeUnit.NANOSECONDS.toMillis(tcpNanos);
    int givenMillis = settings.getConnectTimeoutMillis(); // Zero means no limit.
    settings.setConnectTimeoutMillis(
        givenMillis == 0 ? tcpMillis : Math.min(givenMillis, tcpMillis));
    var unused = context.connect(address, local, connected);
  }

  private void onClosed(KnownAddresses name, SocketAddress address) {
    if (!handshake.isDone() || handshake.isCompletedExceptionally()) {
      name.failed(address, time.nanoTime());
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object request, ChannelPromise written) {
    long sentAt = time.runningNanos();
    timeOutAfter(context, limitNanos);
    timeOutAfter(context, connectTimeoutNanos);
    var unused =
        handshake.thenRun(() -> names.forEach(name -> name.replied(time.runningNanos() - sentAt)));
    var unusedWrite = context.write(request, written);
    context.pipeline().remove(this);
  }

  private void timeOutAfter(ChannelHandlerContext context, long nanos) {
    TimeSource.Cancellable timer =
        time.schedule(
            Duration.ofNanos(nanos),
            () -> context.executor().execute(() -> timeOut(context, nanos)));
    var unused = handshake.whenComplete((done, failure) -> timer.cancel());
  }

  private void timeOut(ChannelHandlerContext context, long waitedNanos) {
    if (handshake.isDone() || waitedNanos < limitNanos) {
      return;
    }
    names.forEach(name -> name.timedOut(context.channel().remoteAddress()));
    // Before the close, which TLS would report as a failure of its own handshake.
    handshake.completeExceptionally(
        new RedisCommandTimeoutException("Connection initialization timed out"));
    var unused = context.close();
  }

  /** Ends the short limit at the first byte from the server, which may belong to TLS. */
  private final class FirstReply extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object reply) {
      limitNanos = connectTimeoutNanos;
      context.pipeline().remove(this);
      context.fireChannelRead(reply);
    }
  }
}
