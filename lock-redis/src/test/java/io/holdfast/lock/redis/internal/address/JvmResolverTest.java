package io.holdfast.lock.redis.internal.address;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.redis.testing.UnknownHosts;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.DefaultAddressResolverGroup;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JvmResolverTest {

  private static final InetSocketAddress NAME = InetSocketAddress.createUnresolved("locks.test", 1);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final EventExecutor ioThread = new DefaultEventExecutor();

  @AfterEach
  void stop() {
    var _ = ioThread.shutdownGracefully(0, 0, SECONDS);
  }

  @Test
  void slowLookup_doesNotBlockTheIoThread() throws Exception {
    CompletableFuture<InetAddress[]> answer = new CompletableFuture<>();
    AddressResolver<InetSocketAddress> resolver =
        new JvmResolver(host -> answer.join()).getResolver(ioThread);

    Promise<InetSocketAddress> found = ioThread.newPromise();
    ioThread
        .submit(() -> {
          var _ = resolver.resolve(NAME, found);
        })
        .get(1, MINUTES);
    answer.complete(new InetAddress[] {LOOPBACK});

    assertThat(found.get(1, MINUTES)).isEqualTo(new InetSocketAddress(LOOPBACK, 1));
  }

  @Test
  void unknownHost_failsTheLookup() {
    JvmResolver resolvers =
        new JvmResolver(host -> {
          throw new UnknownHostException(host);
        });

    assertThatThrownBy(() -> resolvers.getResolver(ioThread).resolveAll(NAME).get(1, MINUTES))
        .hasCauseInstanceOf(UnknownHostException.class);
  }

  @Test
  void ipAddress_needsNoThread() throws Exception {
    List<Thread> threads = new CopyOnWriteArrayList<>();
    JvmResolver resolvers =
        new JvmResolver(host -> {
          threads.add(Thread.currentThread());
          return InetAddress.getAllByName(host);
        });

    resolvers
        .getResolver(ioThread)
        .resolve(InetSocketAddress.createUnresolved("127.0.0.1", 1))
        .get(1, MINUTES);

    assertThat(threads).containsExactly(Thread.currentThread());
  }

  @ParameterizedTest
  @CsvSource({"localhost, true", "10.0.0.7, true", "fe80::1, true", "locks.test, false"})
  void isFixed_holdsForHostsThatNeedNoNameServer(String host, boolean expected) {
    assertThat(JvmResolver.isFixed(host)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.7", "2001:db8::1", "fe80::1%3"})
  void named_keepsTheAddressAndItsScope(String literal) throws UnknownHostException {
    InetAddress address = InetAddress.getByName(literal);

    assertThat(JvmResolver.named("locks.test", address))
        .hasToString("locks.test/" + address.getHostAddress());
  }

  @Test
  void ifBlocking_replacesOnlyTheDefaultOfNetty() {
    UnknownHosts own = new UnknownHosts();

    assertThat(JvmResolver.ifBlocking(DefaultAddressResolverGroup.INSTANCE))
        .isInstanceOf(JvmResolver.class);
    assertThat(JvmResolver.ifBlocking(own)).isSameAs(own);
  }
}
