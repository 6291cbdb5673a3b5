package io.holdfast.lock.redis.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.internal.address.HostName;
import io.holdfast.lock.redis.internal.address.HostNames;
import io.holdfast.lock.redis.internal.connection.FailureListener;
import io.holdfast.lock.redis.internal.failover.SentinelRoute.MasterAddress;
import io.holdfast.lock.testkit.VirtualRuntime;
import io.lettuce.core.RedisURI;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a client costs in a minute: while idle, in an outage and in a flood of events.
 *
 * <p>The classes that decide when to connect, to query and to look up run in virtual time. They are
 * joined as {@link Master} and {@link Sentinel} join them. The master and its three Sentinels each
 * have a host name.
 */
class QuietClientTest {

  private static final Duration ROUND_TRIP = Duration.ofMillis(2);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** HELLO, and the five questions of {@link Sentinel}. */
  private static final int COMMANDS_OF_A_QUERY = 6;

  private final VirtualRuntime time = new VirtualRuntime();
  private final HostNames names = new HostNames();
  private final Server master = new Server("master");
  private final List<Server> sentinels =
      List.of(new Server("s1"), new Server("s2"), new Server("s3"));
  private final Reconnector<Connection> reconnector =
      new Reconnector<>(
          new Client(),
          time,
          Master.MAX_BACKOFF,
          Master.attemptInterval(
              RedisLocks.DEFAULT_CONNECT_TIMEOUT, RedisLocks.DEFAULT_REQUEST_TIMEOUT));
  private MasterAddress reported = new MasterAddress("master", 6379, 1, "first");
  private Runnable onEvent;
  private SentinelRoute route;
  private int connections;
  private int commands;

  /** The totals of all servers, except for the lookups, which are those of the busiest name. */
  private record Cost(int connections, int commands, int lookups) {}

  private final class Server {

    private final HostName name;
    private boolean isUp = true;
    private boolean dropsPackets;
    private int lookups;

    Server(String host) {
      name = new HostName(InetSocketAddress.createUnresolved(host, 1), names, this::lookUp, time);
    }

    private CompletionStage<List<InetSocketAddress>> lookUp() {
      lookups++;
      return CompletableFuture.completedStage(
          List.of(new InetSocketAddress(NetUtil.LOCALHOST4, 1)));
    }

    <T> CompletionStage<T> connect(int requests, Supplier<T> reply) {
      return name.connect(address -> {
        connections++;
        commands += isUp ? requests : 0;
        CompletableFuture<T> result = new CompletableFuture<>();
        boolean isDropped = dropsPackets && !isUp;
        time.schedule(
            isDropped ? RedisLocks.DEFAULT_CONNECT_TIMEOUT : ROUND_TRIP,
            () -> {
              if (isUp && !isDropped) {
                result.complete(reply.get());
              } else {
                result.completeExceptionally(BackendException.transientFailure("refused", null));
              }
            });
        return result;
      });
    }
  }

  private final class Group implements SentinelRoute.Sentinels {
    @Override
    public void start(Runnable listener) {
      onEvent = listener;
    }

    @Override
    public List<CompletionStage<MasterAddress>> query() {
      return sentinels.stream()
          .map(one -> one.connect(COMMANDS_OF_A_QUERY, () -> reported))
          .toList();
    }

    @Override
    public void close() {}
  }

  private final class Connection implements Reconnector.Connection, HostWatch.Connection {
    @Override
    public boolean hasAnsweredSince(long nanoTime) {
      return master.isUp;
    }

    @Override
    public CompletionStage<Void> end() {
      return CompletableFuture.completedStage(null);
    }

    @Override
    public boolean isInUse() {
      return reconnector.current() == this;
    }

    @Override
    public CompletionStage<List<InetSocketAddress>> lookUp() {
      return master.name.lookUpAgain();
    }

    @Override
    public CompletionStage<HostWatch.Probe> probe(InetSocketAddress address) {
      return master.connect(1, () -> new HostWatch.Probe(address, Session.Identity.SAME));
    }

    @Override
    public CompletionStage<Boolean> isHealthy() {
      return CompletableFuture.completedStage(master.isUp);
    }

    @Override
    public void moveTo(InetSocketAddress other) {
      throw new AssertionError("the name does not move");
    }
  }

  private final class Client implements Reconnector.Owner<Connection> {
    @Override
    public CompletionStage<Void> attempt(Reconnector.Attempt<Connection> attempt) {
      return route
          .find()
          .thenCompose(found -> attempt.open(() -> master.connect(1, Connection::new)));
    }

    @Override
    public void opened(Connection opened) {
      new HostWatch(opened, new InetSocketAddress(NetUtil.LOCALHOST4, 1), time, null).start();
    }

    @Override
    public void kept(Connection connection) {}

    @Override
    public void failed(Throwable cause) {}
  }

  @BeforeEach
  void connect() {
    route =
        new SentinelRoute(
            RedisURI.create("redis://any"),
            "the Sentinels",
            uri ->
                new Route.Destination(
                    uri.getHost(), CompletableFuture::new, CompletableFuture::new),
            new Group(),
            time);
    reconnector.start();
    time.advance(MINUTE);
    assertThat(reconnector.current()).isNotNull();
  }

  private List<Server> servers() {
    return Stream.concat(Stream.of(master), sentinels.stream()).toList();
  }

  private Cost costOfAMinute(Duration betweenEvents) {
    connections = 0;
    commands = 0;
    servers().forEach(server -> server.lookups = 0);
    for (long i = 0; i < MINUTE.dividedBy(betweenEvents); i++) {
      onEvent.run();
      time.advance(betweenEvents);
    }
    return cost();
  }

  private Cost costOfAMinute() {
    connections = 0;
    commands = 0;
    servers().forEach(server -> server.lookups = 0);
    time.advance(MINUTE);
    return cost();
  }

  private Cost cost() {
    int lookups = servers().stream().mapToInt(server -> server.lookups).max().orElseThrow();
    return new Cost(connections, commands, lookups);
  }

  private static void assertAtMost(Cost cost, int connections, int commands, int lookups) {
    assertThat(cost.connections()).as("connections").isLessThanOrEqualTo(connections);
    assertThat(cost.commands()).as("commands").isLessThanOrEqualTo(commands);
    assertThat(cost.lookups()).as("lookups").isLessThanOrEqualTo(lookups);
  }

  private void stopTheMaster() {
    master.isUp = false;
    reconnector.replace(reconnector.current(), FailureListener.Reason.LOST);
  }

  /** The pings of {@code KeepAliveTest} and the checks of the role come in addition. */
  @Test
  void idleClient_onlyLooksUpTheNameOfItsMaster() {
    assertThat(costOfAMinute()).isEqualTo(new Cost(0, 0, 20));
  }

  @Test
  void outageOfTheMaster_hasTheIdleRateOfLookupsAfterItsStart() {
    stopTheMaster();

    assertAtMost(costOfAMinute(), 700, 3_000, 25);
    assertAtMost(costOfAMinute(), 700, 3_000, 20);
    assertThat(sentinels).allMatch(sentinel -> sentinel.lookups <= 6);
  }

  /** The manual promises that calls succeed within two seconds. */
  @ParameterizedTest
  @CsvSource({"false, 600", "true, 1100"})
  void master_afterAnOutageOfAnyLength_isConnectedInTime(boolean dropsPackets, long millis) {
    master.dropsPackets = dropsPackets;
    for (long outageMillis = 10; outageMillis < 100_000; outageMillis += outageMillis / 3) {
      stopTheMaster();
      time.advance(Duration.ofMillis(outageMillis));

      master.isUp = true;
      time.advance(Duration.ofMillis(millis));

      assertThat(reconnector.current()).as("after an outage of %s ms", outageMillis).isNotNull();
    }
  }

  @Test
  void outageOfAllServers_hasTheIdleRateOfLookupsAfterItsStart() {
    sentinels.forEach(sentinel -> sentinel.isUp = false);
    stopTheMaster();
    onEvent.run();

    assertAtMost(costOfAMinute(), 700, 0, 25);
    assertAtMost(costOfAMinute(), 700, 0, 20);
  }

  @Test
  void outageOfTheMasterAndOneSentinel_withEvents_hasOnePendingRetry() {
    sentinels.get(0).isUp = false;
    stopTheMaster();

    assertAtMost(costOfAMinute(Duration.ofSeconds(5)), 1_100, 3_600, 25);
  }

  @Test
  void outageOfOneSentinel_withEvents_causesTwoQueriesASecond() {
    sentinels.get(0).isUp = false;

    assertAtMost(costOfAMinute(Duration.ofSeconds(5)), 400, 1_600, 25);
  }

  @Test
  void floodOfEvents_causesTwoQueriesASecondAfterItsStart() {
    assertAtMost(costOfAMinute(Duration.ofMillis(1)), 450, 2_700, 20);
    assertAtMost(costOfAMinute(Duration.ofMillis(1)), 360, 2_160, 20);
  }

  @Test
  void lastEventOfAFailover_isFollowedAtOnce() {
    for (int i = 0; i < 20; i++) {
      onEvent.run();
      time.advance(Duration.ofMillis(10));
    }
    reported = new MasterAddress("replica", 6379, 2, "second");

    onEvent.run();
    time.advance(ROUND_TRIP);

    assertThat(route.leadsTo("master")).isFalse();
  }

  @Test
  void failoverInAFloodOfEvents_isFollowedWithinASecond() {
    costOfAMinute(Duration.ofMillis(10));
    reported = new MasterAddress("replica", 6379, 2, "second");

    onEvent.run();
    time.advance(Duration.ofSeconds(1));

    assertThat(route.leadsTo("master")).isFalse();
  }

  @Test
  void close_whileAQueryWaitsForItsTurn_endsTheQueries() {
    costOfAMinute(Duration.ofMillis(10));

    route.close();

    assertThat(costOfAMinute().connections()).isZero();
  }
}
