package io.holdfast.lock.redis.internal.connection;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TestServer.OnReal;
import io.lettuce.core.RedisClient;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lettuce adds its listener to a socket after it has started to connect. If its thread is paused in
 * between, the socket may be closed already, and Lettuce no longer finds why the handshake failed.
 */
@DisplayName("[real]")
@Tag("ci")
class LostHandshakeFailureIT extends ServerFixture implements OnReal {

  /** Closes the socket at the first reply, and only then tells Lettuce that it was connected. */
  private static final class ClosedUnnoticed extends ChannelDuplexHandler {
    private final CompletableFuture<Void> removed = new CompletableFuture<>();

    @Override
    public void connect(
        ChannelHandlerContext context,
        SocketAddress address,
        SocketAddress local,
        ChannelPromise connected) {
      var unusedResult = removed.thenRun(connected::setSuccess);
      var _ = context.connect(address, local);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object reply) {
      ReferenceCountUtil.release(reply);
      var _ = context.close();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      removed.complete(null);
    }
  }

  private RedisLocks.Builder losingFirstSockets(int count, String uri) {
    AtomicInteger sockets = new AtomicInteger();
    NettyCustomizer closing =
        new NettyCustomizer() {
          @Override
          public void afterChannelInitialized(Channel socket) {
            if (sockets.incrementAndGet() <= count) {
              socket.pipeline().addFirst(new ClosedUnnoticed());
            }
          }
        };
    ClientResources resources = ClientResources.builder().nettyCustomizer(closing).build();
    closed(() -> resources.shutdown(0, 0, SECONDS).get());
    RedisClient own = RedisClient.create(resources, uri);
    closed(own::shutdown);
    return RedisLocks.builder().client(own).connectTimeout(Duration.ofMinutes(1));
  }

  @Test
  void connect_whileFirstSocketsAreClosed_triesAgain() throws InterruptedException {
    LockClient client = connect(losingFirstSockets(4, server.uri()));

    assertThat(closed(acquire(client, NAME)).isHeld()).isTrue();
  }

  @Test
  void wrongPassword_isReportedByALaterAttempt() {
    RedisLocks.Builder builder = losingFirstSockets(4, server.uri().replace("//", "//app:wrong@"));

    assertThatThrownBy(builder::connect).hasMessageContaining("WRONGPASS");
  }

  @Test
  void connect_ifAllSocketsAreClosed_reportsTheClose() {
    RedisLocks.Builder builder =
        losingFirstSockets(Integer.MAX_VALUE, server.uri()).connectTimeout(Duration.ofSeconds(2));

    assertThatThrownBy(builder::connect)
        .hasMessageContaining("it closed the connection in reply to HELLO")
        .hasRootCauseMessage("RedisHandshakeHandler not registered");
  }
}
