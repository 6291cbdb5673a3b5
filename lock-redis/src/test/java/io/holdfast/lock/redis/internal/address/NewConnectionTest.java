package io.holdfast.lock.redis.internal.address;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.engine.runtime.RunningTime;
import io.holdfast.lock.testkit.VirtualRuntime;
import io.lettuce.core.protocol.RedisHandshakeHandler;
import io.lettuce.core.resource.ClientResources;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The limits for the connections of a cluster client to a host name with six addresses. */
class NewConnectionTest {

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STEP = Duration.ofMillis(100);

  private final ClientResources resources = ClientResources.create();
  private final VirtualRuntime time = new VirtualRuntime();
  private final RunningTime runningTime = new RunningTime(time, STEP, STEP, Runnable::run);
  private final HostNames names = new HostNames();
  private final KnownAddresses name = names.get(InetSocketAddress.createUnresolved("locks", 1));

  @BeforeEach
  void lookUp() {
    List<InetSocketAddress> six =
        IntStream.rangeClosed(1, 6)
            .mapToObj(port -> new InetSocketAddress(NetUtil.LOCALHOST4, port))
            .toList();
    name.lookUp(time.nanoTime(), () -> CompletableFuture.completedStage(six));
  }

  @AfterEach
  void endTheThreads() {
    resources.shutdown(0, 0, SECONDS).awaitUninterruptibly();
  }

  /** Connects to the first address, and sends a request. */
  private EmbeddedChannel connect() {
    InetSocketAddress address = name.addresses().get(0);
    EmbeddedChannel socket =
        new EmbeddedChannel() {
          @Override
          protected InetSocketAddress remoteAddress0() {
            return address;
          }
        };
    socket
        .pipeline()
        .addLast(
            new RedisHandshakeHandler(any -> new CompletableFuture<>(), resources, Duration.ZERO));
    NewConnection.watch(socket, names, runningTime, CONNECT_TIMEOUT);
    var unused = socket.connect(address);
    socket.writeOutbound("HELLO");
    return socket;
  }

  private long secondsUntilClosed(EmbeddedChannel socket) {
    long began = time.nanoTime();
    for (int step = 0; step < 600 && socket.isOpen(); step++) {
      time.advance(STEP);
      socket.runPendingTasks();
    }
    return Duration.ofNanos(time.nanoTime() - began).toSeconds();
  }

  @Test
  void serverThatHasBegunToReply_getsTheWholeConnectTimeout() {
    EmbeddedChannel socket = connect();

    socket.writeInbound(Unpooled.wrappedBuffer("%7".getBytes(US_ASCII)));

    assertThat(secondsUntilClosed(socket)).isEqualTo(CONNECT_TIMEOUT.toSeconds());
  }

  @Test
  void limitForTheFirstReply_isLongerOnce_andEndsWhenEachAddressHasBeenSilent() {
    assertThat(IntStream.range(0, 7).mapToObj(any -> secondsUntilClosed(connect())))
        .containsExactly(1L, 3L, 1L, 1L, 1L, 1L, CONNECT_TIMEOUT.toSeconds());
  }

  @Test
  void limitForTheFirstReply_inAnOutageOfAServerThatHasReplied_isLongOnlyOnceInEachRound() {
    name.replied(0);

    assertThat(IntStream.range(0, 15).mapToObj(any -> secondsUntilClosed(connect())))
        .containsExactly(1L, 3L, 1L, 1L, 1L, 1L, 9L, 1L, 1L, 1L, 1L, 1L, 1L, 10L, 1L);
  }

  @Test
  void longLimit_inAnOutageOfAServerThatHasReplied_goesToEachAddressInTurn() {
    name.replied(0);
    List<InetSocketAddress> waitedFor = new ArrayList<>();

    for (int attempt = 0; attempt < 6 * 7; attempt++) {
      InetSocketAddress address = name.addresses().get(0);
      if (secondsUntilClosed(connect()) > 3) {
        waitedFor.add(address);
      }
    }

    assertThat(waitedFor).containsExactlyInAnyOrderElementsOf(name.addresses());
  }

  @Test
  void limitForTheFirstReply_staysShort_afterAnOutageWithRefusedConnections() {
    IntStream.range(0, 20).forEach(any -> tcpMillisOfAFailedConnection());

    assertThat(secondsUntilClosed(connect())).isEqualTo(1);
  }

  @Test
  void extraTimeOfAStart_coversTheShortAttempts_andEndsWithTheFirstLongOne() {
    long began = time.nanoTime();
    for (int address = 0; address < 6; address++) {
      secondsUntilClosed(connect());
      assertThat(names.extraNanos()).isGreaterThanOrEqualTo(time.nanoTime() - began);
    }

    secondsUntilClosed(connect());

    assertThat(names.extraNanos()).isZero();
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
    var unused = socket.close();
    return socket.config().getConnectTimeoutMillis();
  }
}
