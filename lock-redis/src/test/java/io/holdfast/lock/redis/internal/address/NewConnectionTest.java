package io.holdfast.lock.redis.internal.address;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.engine.runtime.RunningTime;
import io.holdfast.lock.testkit.VirtualRuntime;
import io.lettuce.core.protocol.RedisHandshakeHandler;
import io.lettuce.core.resource.ClientResources;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits for the connections of a cluster client to a host name with six addresses. */
class NewConnectionTest {

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STEP = Duration.ofMillis(100);

  private final ClientResources resources = ClientResources.create();
  private final VirtualRuntime time = new VirtualRuntime();
  private final RunningTime runningTime = new RunningTime(time, STEP, STEP, Runnable::run);
  private final List<EmbeddedChannel> sockets = new ArrayList<>();
  private final HostNames names = new HostNames();
  private final KnownAddresses name = names.get(InetSocketAddress.createUnresolved("locks", 1));

  @BeforeEach
  void lookUp() {
    lookUpSixFrom(1);
  }

  private void lookUpSixFrom(int firstPort) {
    List<InetSocketAddress> six =
        IntStream.range(firstPort, firstPort + 6)
            .mapToObj(
                port -> new InetSocketAddress(JvmResolver.named("locks", NetUtil.LOCALHOST4), port))
            .toList();
    name.lookUpSoon(time.nanoTime(), () -> CompletableFuture.completedStage(six));
  }

  @AfterEach
  void endTheThreads() {
    resources.shutdown(0, 0, SECONDS).awaitUninterruptibly();
  }

  /** Connects to the first address, and sends a request. */
  private EmbeddedChannel connect() {
    return connect(name.addresses().get(0));
  }

  private EmbeddedChannel connect(InetSocketAddress address) {
    // Its remote address is not the server's, as behind a proxy.
    EmbeddedChannel socket = new EmbeddedChannel();
    socket
        .pipeline()
        .addLast(
            new RedisHandshakeHandler(any -> new CompletableFuture<>(), resources, Duration.ZERO));
    NewConnection.watch(socket, names, runningTime, CONNECT_TIMEOUT);
    var _ = socket.connect(address);
    socket.writeOutbound("HELLO");
    sockets.add(socket);
    return socket;
  }

  private long secondsUntil(BooleanSupplier condition) {
    long began = time.nanoTime();
    for (int step = 0; step < 600 && !condition.getAsBoolean(); step++) {
      time.advance(STEP);
      sockets.forEach(EmbeddedChannel::runPendingTasks);
    }
    return Duration.ofNanos(time.nanoTime() - began).toSeconds();
  }

  private long secondsUntilGivenUp(EmbeddedChannel socket) {
    RedisHandshakeHandler lettuce = socket.pipeline().get(RedisHandshakeHandler.class);
    return secondsUntil(lettuce.channelInitialized().toCompletableFuture()::isDone);
  }

  private static void reply(EmbeddedChannel socket) {
    socket.writeInbound(Unpooled.wrappedBuffer("%7".getBytes(US_ASCII)));
  }

  @Test
  void serverThatHasBegunToReply_getsTheWholeConnectTimeout() {
    EmbeddedChannel socket = connect();

    reply(socket);

    assertThat(secondsUntilGivenUp(socket)).isEqualTo(CONNECT_TIMEOUT.toSeconds());
    assertThat(socket.isOpen()).isFalse();
  }

  @Test
  void connectionByIpAddress_getsTheWholeConnectTimeout_althoughANameListsThatAddress()
      throws Exception {
    EmbeddedChannel socket =
        connect(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 1));

    assertThat(socket.config().getConnectTimeoutMillis()).isEqualTo(CONNECT_TIMEOUT.toMillis());
    assertThat(secondsUntilGivenUp(socket)).isEqualTo(CONNECT_TIMEOUT.toSeconds());
  }

  @Test
  void silentAddress_costsOneSecond_howeverLongTheOutage() {
    assertThat(IntStream.range(0, 60).mapToObj(any -> secondsUntilGivenUp(connect())))
        .containsOnly(1L);
  }

  @Test
  void socketOfASilentAddress_isClosedAtTheConnectTimeout_withoutASecondFailure() {
    EmbeddedChannel socket = connect();
    InetSocketAddress address = name.addresses().get(0);
    secondsUntilGivenUp(socket);
    name.succeeded(address);

    assertThat(secondsUntil(() -> !socket.isOpen())).isEqualTo(CONNECT_TIMEOUT.toSeconds() - 1);
    assertThat(name.addresses()).startsWith(address);
  }

  @Test
  void lateReply_givesTheNextAttemptToItsAddress_withTwiceTheTime() {
    InetSocketAddress slow = name.addresses().get(0);
    EmbeddedChannel socket = connect();
    secondsUntilGivenUp(socket);
    IntStream.range(0, 3).forEach(any -> secondsUntilGivenUp(connect()));

    reply(socket);

    assertThat(socket.isOpen()).isFalse();
    assertThat(name.addresses()).startsWith(slow);
    assertThat(IntStream.range(0, 2).mapToObj(any -> secondsUntilGivenUp(connect())))
        .containsExactly(8L, 1L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lateReply_ofAnAddressThatLeavesTheAnswer_givesItsTimeToOneOther(boolean leavesFirst) {
    EmbeddedChannel socket = connect();
    secondsUntilGivenUp(socket);
    secondsUntilGivenUp(connect());

    if (leavesFirst) {
      lookUpSixFrom(7);
      reply(socket);
    } else {
      reply(socket);
      lookUpSixFrom(7);
    }

    assertThat(IntStream.range(0, 2).mapToObj(any -> secondsUntilGivenUp(connect())))
        .containsExactly(4L, 1L);
  }

  @Test
  void lateReply_duringAnotherAttemptAtItsAddress_extendsThatAttempt() {
    EmbeddedChannel socket = connect();
    secondsUntilGivenUp(socket);
    IntStream.range(0, 5).forEach(any -> secondsUntilGivenUp(connect()));
    EmbeddedChannel again = connect();

    reply(socket);

    assertThat(secondsUntilGivenUp(again)).isEqualTo(CONNECT_TIMEOUT.toSeconds());
    assertThat(again.isOpen()).isFalse();
  }

  @Test
  void attemptThatWasExtended_endsAfterTwiceTheTimeOfTheLateReply() {
    InetSocketAddress slow = name.addresses().get(0);
    EmbeddedChannel socket = connect();

    name.repliedLate(slow, SECONDS.toNanos(2));

    assertThat(secondsUntilGivenUp(socket)).isEqualTo(4);
  }

  @Test
  void lateReply_afterAnotherAddressHasWorked_changesNothing() {
    EmbeddedChannel socket = connect();
    secondsUntilGivenUp(socket);
    InetSocketAddress working = name.addresses().get(0);
    name.succeeded(working);

    reply(socket);

    assertThat(name.addresses()).startsWith(working);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void socketThatWasGivenUp_endsWithoutAnEventForLettuce(boolean hasReply) {
    EmbeddedChannel socket = connect();
    List<String> events = new ArrayList<>();
    socket
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelInactive(ChannelHandlerContext context) {
                events.add("inactive");
              }
            });
    secondsUntilGivenUp(socket);

    if (hasReply) {
      reply(socket);
    } else {
      socket.pipeline().fireExceptionCaught(new IOException("Connection reset"));
    }

    socket.runPendingTasks();
    socket.checkException();
    assertThat(socket.isOpen()).isFalse();
    assertThat(socket.inboundMessages()).isEmpty();
    assertThat(events).isEmpty();
  }

  @Test
  void extraTimeOfAStart_lastsUntilEachAddressHasBeenTried() {
    long began = time.nanoTime();
    for (int address = 0; address < 5; address++) {
      secondsUntilGivenUp(connect());
      assertThat(names.extraNanos()).isGreaterThanOrEqualTo(time.nanoTime() - began);
    }

    secondsUntilGivenUp(connect());

    assertThat(names.extraNanos()).isZero();
  }

  @Test
  void extraTimeOfAStart_allowsAnAttemptAfterALateReply() {
    EmbeddedChannel socket = connect();
    secondsUntilGivenUp(socket);
    IntStream.range(0, 8).forEach(any -> secondsUntilGivenUp(connect()));

    reply(socket);

    assertThat(Duration.ofNanos(names.extraNanos())).hasSeconds(9);
  }

  @Test
  void limitForTcp_isOneSecond_untilEachAddressHasFailed() {
    assertThat(IntStream.range(0, 7).mapToObj(any -> tcpMillisOfAFailedConnection()))
        .containsExactly(1000, 1000, 1000, 1000, 1000, 1000, 2000);

    name.succeeded(name.addresses().get(0));

    assertThat(tcpMillisOfAFailedConnection()).isEqualTo(1000);
  }

  private int tcpMillisOfAFailedConnection() {
    EmbeddedChannel socket = connect();
    var _ = socket.close();
    return socket.config().getConnectTimeoutMillis();
  }
}
