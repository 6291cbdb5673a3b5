package io.holdfast.lock.redis.internal.address;

import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.connection.Timeouts;
import io.holdfast.lock.spi.TimeSource;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.resolver.AbstractAddressResolver;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the address of a host name for a cluster client. Lettuce opens the connections of a
 * cluster itself, tries only the one address that its resolver returns, and repeats an attempt that
 * has failed.
 *
 * <pre>
 * event                                  result
 * a lookup succeeds                      the preferred address if the answer has it, else the first
 * a lookup fails, or takes too long      the same, from the previous answer
 * a connection has no reply for a second all addresses are probed, beginning with this one
 * a connection ends before Redis has     all addresses are probed, ending with this one
 *   accepted a command
 * another address answers a probe first  it becomes the preferred address, and the connection is
 *                                          closed, so that Lettuce tries again
 * </pre>
 *
 * <p>A server that replies in time is not probed, because it may count each probe as an error. An
 * address may answer probes and still be useless, as with a wrong certificate, so one that has
 * failed goes to the end of the list. Thread-safe.
 */
public final class ClusterResolver extends AddressResolverGroup<InetSocketAddress> {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.holdfast.lock.redis.internal.failover.ClusterResolver");

  /** The time after which RFC 8767 recommends the use of an expired answer. */
  private static final Duration LOOKUP_TIMEOUT = Duration.ofMillis(1800);

  private static final Duration PROBE_DELAY = Duration.ofSeconds(1);

  private final AddressResolverGroup<?> resolvers;

  /** The last answer for each name, with the preferred address first. */
  private final Map<InetSocketAddress, List<InetSocketAddress>> answers = new ConcurrentHashMap<>();

  /**
   * Creates a resolver.
   *
   * @param resolvers look up the names, without blocking
   */
  public ClusterResolver(AddressResolverGroup<?> resolvers) {
    this.resolvers = resolvers;
  }

  /**
   * Watches a new connection until it works. Call this after the application has added its
   * handlers, so that a connection through a proxy shows the proxy's address, and causes no probes.
   */
  public void watch(Channel connection) {
    connection.pipeline().addFirst(new NewConnection(connection));
  }

  @Override
  protected AddressResolver<InetSocketAddress> newResolver(EventExecutor ioThread) {
    return new Resolver(ioThread);
  }

  private static List<InetSocketAddress> startingWith(
      InetSocketAddress first, List<InetSocketAddress> addresses) {
    return addresses.stream().sorted(Comparator.comparing(next -> !next.equals(first))).toList();
  }

  private static List<InetSocketAddress> endingWith(
      InetSocketAddress last, List<InetSocketAddress> addresses) {
    return addresses.stream().sorted(Comparator.comparing(last::equals)).toList();
  }

  private static List<InetSocketAddress> merge(
      List<InetSocketAddress> previous, List<InetSocketAddress> answer) {
    return Set.copyOf(previous).equals(Set.copyOf(answer))
        ? previous
        : startingWith(previous.get(0), answer);
  }

  private final class Resolver extends AbstractAddressResolver<InetSocketAddress> {

    private final AddressResolver<?> names;

    Resolver(EventExecutor ioThread) {
      super(ioThread, InetSocketAddress.class);
      this.names = resolvers.getResolver(ioThread);
    }

    /** An application's resolver may leave the lookup to a proxy. */
    @Override
    protected boolean doIsResolved(InetSocketAddress address) {
      return !names.isSupported(address) || names.isResolved(address);
    }

    @Override
    protected void doResolve(InetSocketAddress name, Promise<InetSocketAddress> result) {
      complete(
          result,
          JvmResolver.isFixed(name.getHostString())
              ? HostLookup.stageOf(names.resolve(name)).thenApply(InetSocketAddress.class::cast)
              : lookUp(name).thenApply(answer -> answer.get(0)));
    }

    @Override
    protected void doResolveAll(InetSocketAddress name, Promise<List<InetSocketAddress>> result) {
      complete(result, lookUp(name));
    }

    /** A late answer is kept for the next connection. */
    private CompletionStage<List<InetSocketAddress>> lookUp(InetSocketAddress name) {
      List<InetSocketAddress> previous = answers.get(name);
      CompletionStage<List<InetSocketAddress>> lookup =
          HostLookup.lookUp(resolvers, executor(), name)
              .thenApply(answer -> answers.merge(name, answer, ClusterResolver::merge));
      if (previous == null) {
        return lookup;
      }
      TimeSource time = new IoThreadTime(executor());
      return Timeouts.copy(lookup, time, LOOKUP_TIMEOUT, late -> late.complete(previous))
          .exceptionally(
              failure -> {
                LOG.debug("Cannot look up {}; using its previous addresses", name, failure);
                return previous;
              });
    }

    private <T> void complete(Promise<T> result, CompletionStage<T> stage) {
      stage.whenComplete(
          (value, failure) -> {
            if (failure == null) {
              result.trySuccess(value);
            } else {
              result.tryFailure(Failures.root(failure));
            }
          });
    }
  }

  /** Searches for a better address if its connection does not work. Runs on that I/O thread. */
  private final class NewConnection extends ChannelDuplexHandler {

    private final Channel connection;
    private final boolean isTls;
    private boolean hasReply;
    private boolean hasWorked;

    NewConnection(Channel connection) {
      this.connection = connection;
      this.isTls = connection.pipeline().get(SslHandler.class) != null;
    }

    @Override
    public void connect(
        ChannelHandlerContext context,
        SocketAddress remote,
        SocketAddress local,
        ChannelPromise result) {
      if (remote instanceof InetSocketAddress address && !namesOf(address).isEmpty()) {
        ChannelHandlerContext decrypting =
            isTls ? context.pipeline().context(SslHandler.class) : context;
        context.pipeline().addAfter(decrypting.name(), null, new FirstSuccess());
        for (InetSocketAddress name : namesOf(address)) {
          searchLaterIfSilent(name, address);
          var unused =
              connection.closeFuture().addListener(closed -> searchIfFailed(name, address));
        }
      }
      var unused = context.connect(remote, local, result);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object reply) {
      hasReply = true;
      context.pipeline().remove(this);
      context.fireChannelRead(reply);
    }

    /** Returns the names that have this address and at least one more. */
    private List<InetSocketAddress> namesOf(InetSocketAddress address) {
      return answers.entrySet().stream()
          .filter(answer -> answer.getValue().size() > 1 && answer.getValue().contains(address))
          .map(Map.Entry::getKey)
          .toList();
    }

    private void searchLaterIfSilent(InetSocketAddress name, InetSocketAddress address) {
      new IoThreadTime(connection.eventLoop())
          .schedule(PROBE_DELAY, () -> searchIfSilent(name, address));
    }

    private void searchIfSilent(InetSocketAddress name, InetSocketAddress address) {
      if (hasReply || !connection.isOpen()) {
        return;
      }
      probe(name, startingWith(address, answerOf(name)))
          .whenComplete(
              (good, failure) -> {
                if (failure != null) {
                  searchLaterIfSilent(name, address);
                } else if (!hasReply && !good.equals(address)) {
                  prefer(name, good, address);
                  var unused = connection.close();
                }
              });
    }

    private void searchIfFailed(InetSocketAddress name, InetSocketAddress address) {
      List<InetSocketAddress> answer = answerOf(name);
      if (!hasWorked && answer.get(0).equals(address)) {
        probe(name, endingWith(address, answer)).thenAccept(good -> prefer(name, good, address));
      }
    }

    private List<InetSocketAddress> answerOf(InetSocketAddress name) {
      return Objects.requireNonNull(answers.get(name));
    }

    private CompletionStage<InetSocketAddress> probe(
        InetSocketAddress name, List<InetSocketAddress> addresses) {
      EventLoop ioThread = connection.eventLoop();
      String tlsHost = isTls ? name.getHostString() : null;
      return AddressRace.run(
          addresses,
          next -> AddressProbe.start(ioThread, next, tlsHost),
          new IoThreadTime(ioThread));
    }

    /** Has no effect if a quicker search has already replaced the failed address. */
    private void prefer(InetSocketAddress name, InetSocketAddress good, InetSocketAddress failed) {
      answers.computeIfPresent(
          name,
          (any, answer) ->
              answer.get(0).equals(failed)
                  ? startingWith(good, endingWith(failed, answer))
                  : answer);
    }

    /** Notes the first reply of Redis that is not an error. */
    private final class FirstSuccess extends ChannelInboundHandlerAdapter {
      @Override
      public void channelRead(ChannelHandlerContext context, Object reply) {
        if (!AddressProbe.startsWith(reply, "-")) {
          hasWorked = true;
          context.pipeline().remove(this);
        }
        context.fireChannelRead(reply);
      }
    }
  }

  /** Runs tasks on an I/O thread, and drops them when that thread shuts down. */
  private record IoThreadTime(EventExecutor ioThread) implements TimeSource {

    @Override
    public long nanoTime() {
      return System.nanoTime();
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
      Future<?> timer = ioThread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> timer.cancel(false);
    }
  }
}
