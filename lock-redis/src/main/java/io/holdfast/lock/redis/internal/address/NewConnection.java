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
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.local.LocalAddress;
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
 * limits are then short if the name has another address, until the server begins to reply.
 *
 * <p>A slow server looks like a silent one. So when a short limit ends the attempt, the socket
 * stays open until the connect timeout, while Lettuce tries the other addresses. A late reply then
 * tells the host name how long to wait for that server. Runs on the connection's I/O thread.
 */
public final class NewConnection extends ChannelOutboundHandlerAdapter {

  private final CompletableFuture<Void> handshake;
  private final HostNames allNames;
  private final RunningTime time;
  private final long connectTimeoutNanos;
  private long limitNanos;
  private List<KnownAddresses> names = List.of();

  /** The address that Lettuce has asked for. The socket's own may be that of a proxy. */
  private SocketAddress address = LocalAddress.ANY;

  private long sentAt;
  private boolean hasTimedOut;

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
    connection.pipeline().addLast(new HandshakeCommands(handshake));
  }

  @Override
  public void connect(
      ChannelHandlerContext context,
      SocketAddress address,
      SocketAddress local,
      ChannelPromise connected) {
    this.address = address;
    names = allNames.withAddress(address);
    limitNanos = patienceNanos();
    long tcpNanos = connectTimeoutNanos;
    for (KnownAddresses name : names) {
      if (name.addresses().size() > 1) {
        tcpNanos = Math.min(tcpNanos, name.tcpPatienceNanos());
      }
      var unusedSuccess = handshake.thenRun(() -> name.succeeded(address));
      var _ = context.channel().closeFuture().addListener(closed -> onClosed(name));
    }
    ChannelConfig settings = context.channel().config();
    int tcpMillis = (int) TimeUnit.NANOSECONDS.toMillis(tcpNanos);
    int givenMillis = settings.getConnectTimeoutMillis(); // Zero means no limit.
    settings.setConnectTimeoutMillis(
        givenMillis == 0 ? tcpMillis : Math.min(givenMillis, tcpMillis));
    var _ = context.connect(address, local, connected);
  }

  private long patienceNanos() {
    return names.stream()
        .filter(name -> !name.addresses().equals(List.of(address)))
        .mapToLong(name -> name.patienceNanos(address))
        .reduce(connectTimeoutNanos, Math::min);
  }

  private void onClosed(KnownAddresses name) {
    if (!hasTimedOut && (!handshake.isDone() || handshake.isCompletedExceptionally())) {
      name.failed(address, time.nanoTime());
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object request, ChannelPromise written) {
    sentAt = time.runningNanos();
    timeOutAt(context.channel(), limitNanos, 0);
    timeOutAt(context.channel(), connectTimeoutNanos, 0);
    var _ = handshake.thenRun(() -> names.forEach(name -> name.replied(address, waitedNanos())));
    var unusedWrite = context.write(request, written);
    context.pipeline().remove(this);
  }

  private long waitedNanos() {
    return time.runningNanos() - sentAt;
  }

  private void timeOutAt(Channel socket, long nanos, long elapsedNanos) {
    TimeSource.Cancellable timer =
        time.schedule(
            Duration.ofNanos(nanos - elapsedNanos),
            () -> socket.eventLoop().execute(() -> timeOut(socket, nanos)));
    var _ = handshake.whenComplete((done, failure) -> timer.cancel());
  }

  private void timeOut(Channel socket, long afterNanos) {
    if (handshake.isDone() || afterNanos < limitNanos) {
      return;
    }
    // An earlier socket may have shown in the meantime that this server is only slow.
    limitNanos = patienceNanos();
    if (afterNanos < limitNanos) {
      timeOutAt(socket, limitNanos, afterNanos);
      return;
    }
    hasTimedOut = true;
    names.forEach(name -> name.failed(address, time.nanoTime()));
    // Before any close, which TLS would report as a failure of its own handshake.
    handshake.completeExceptionally(
        new RedisCommandTimeoutException("Connection initialization timed out"));
    if (afterNanos == connectTimeoutNanos) {
      close(socket);
      return;
    }
    socket.pipeline().addFirst(new LateReply());
    TimeSource.Cancellable timer =
        time.schedule(Duration.ofNanos(connectTimeoutNanos - afterNanos), () -> close(socket));
    var _ = socket.closeFuture().addListener(closed -> timer.cancel());
  }

  private static void close(Channel socket) {
    var _ = socket.close();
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

  /**
   * Waits for the first byte on a socket that Lettuce has given up. Hides that socket's events,
   * because Lettuce would apply them to the connection that it has opened since.
   */
  private final class LateReply extends SimpleChannelInboundHandler<Object> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, Object reply) {
      names.forEach(name -> name.repliedLate(address, waitedNanos()));
      var _ = context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      var _ = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {}
  }
}
