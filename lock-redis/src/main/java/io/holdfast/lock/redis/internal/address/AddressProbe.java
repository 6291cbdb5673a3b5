package io.holdfast.lock.redis.internal.address;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lettuce.core.resource.Transports;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A short connection that finds out whether a server accepts clients. It sends {@code PING}, and a
 * request for a password or a permission counts as success. With TLS it sends only the first
 * message of a handshake, which needs no certificates, and any reply counts. Runs on one I/O
 * thread.
 */
final class AddressProbe extends SimpleChannelInboundHandler<Object> {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final CompletableFuture<Void> alive = new CompletableFuture<>();
  private final @Nullable String tlsHost;

  private AddressProbe(@Nullable String tlsHost) {
    this.tlsHost = tlsHost;
  }

  /**
   * Completes with the address if its server accepts clients, and fails otherwise.
   *
   * @param tlsHost the name by which a proxy may route the connection; null without TLS
   */
  static CompletionStage<InetSocketAddress> start(
      EventLoop ioThread, InetSocketAddress address, @Nullable String tlsHost) {
    if (ioThread.isShuttingDown()) {
      return CompletableFuture.failedStage(new ClosedChannelException());
    }
    AddressProbe probe = new AddressProbe(tlsHost);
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

  /** Returns whether the bytes that were read begin with this text. Does not consume them. */
  static boolean startsWith(Object reply, String prefix) {
    return reply instanceof ByteBuf bytes
        && bytes.readableBytes() >= prefix.length()
        && bytes.toString(bytes.readerIndex(), prefix.length(), US_ASCII).equals(prefix);
  }

  private static ByteBuffer clientHello(String host) throws GeneralSecurityException, SSLException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[0], new TrustManager[0], null); // Reads no key store.
    SSLEngine engine = context.createSSLEngine(host, /* peerPort= */ -1);
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    return hello.flip();
  }

  @Override
  public void channelActive(ChannelHandlerContext context)
      throws GeneralSecurityException, SSLException {
    ByteBuffer request =
        tlsHost == null ? US_ASCII.encode("*1\r\n$4\r\nPING\r\n") : clientHello(tlsHost);
    var unused = context.writeAndFlush(Unpooled.wrappedBuffer(request));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Object reply) {
    if (!startsWith(reply, "-") || startsWith(reply, "-NOAUTH") || startsWith(reply, "-NOPERM")) {
      alive.complete(null);
    } else {
      fail();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    alive.completeExceptionally(failure);
  }
}
