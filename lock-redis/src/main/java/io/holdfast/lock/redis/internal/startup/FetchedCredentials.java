package io.holdfast.lock.redis.internal.startup;

import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.BlockingWait;
import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import io.lettuce.core.Subscription;
import io.lettuce.core.protocol.RedisHandshakeHandler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;

/**
 * Fetches the credentials of each new connection, and only then starts Lettuce's handshake. Lettuce
 * itself sees an immediate provider, which returns the latest result.
 *
 * <p>With any other provider, the handshake needs a thread of the common pool, which the
 * application may keep busy. Lettuce 7 also waits for the provider in {@code RedisURI.toString},
 * without a timeout, on the I/O or timer thread that connects. Since that version, even the
 * provider of a plain password is not immediate.
 */
@SuppressWarnings("deprecation") // Lettuce 6 has only RedisCredentialsProvider.
final class FetchedCredentials
    implements RedisCredentialsProvider.ImmediateRedisCredentialsProvider {

  private static final Logger LOG = LoggerFactory.getLogger(FetchedCredentials.class);
  private static final AttributeKey<RedisCredentialsProvider> PROVIDER =
      AttributeKey.valueOf("holdfast.credentials");

  private final RedisCredentialsProvider source;
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private volatile RedisCredentials latest = RedisCredentials.just(null, (char[]) null);

  private FetchedCredentials(RedisCredentialsProvider source) {
    this.source = source;
  }

  /** Returns the URI and its Sentinels, except for those with an immediate provider. */
  static Stream<RedisURI> neededBy(RedisURI uri) {
    return Stream.concat(Stream.of(uri), uri.getSentinels().stream())
        .filter(
            one -> !(one.getCredentialsProvider() instanceof ImmediateRedisCredentialsProvider));
  }

  /**
   * Replaces the providers of the URIs, and waits up to a minute for their first results. The first
   * call of a provider can take longer than a handshake may. It runs on the calling thread, because
   * it may need a lock of that thread, such as the lock under which Spring creates beans.
   */
  static void install(List<RedisURI> uris) {
    List<CompletableFuture<?>> results = new ArrayList<>();
    for (RedisURI uri : uris.stream().flatMap(FetchedCredentials::neededBy).toList()) {
      FetchedCredentials provider = new FetchedCredentials(uri.getCredentialsProvider());
      uri.setCredentialsProvider(provider);
      results.add(provider.fetch().thenAccept(provider::use).toCompletableFuture());
    }
    try {
      BlockingWait.get(Stages.allOf(results.stream()), RedisURI.DEFAULT_TIMEOUT_DURATION);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      // The first connection calls the provider again, and reports a failure.
    }
  }

  /** Marks the sockets of a connection with its provider, including those of later reconnects. */
  static void attach(ConnectionBuilder connection, RedisURI uri) {
    connection.bootstrap().attr(PROVIDER, uri.getCredentialsProvider());
  }

  /**
   * Delays the handshake of a new socket until its credentials have arrived.
   *
   * @param threads call the provider, which may block
   * @param retryInterval the time without a result after which the provider is called again. The
   *     handshake of an application's client may time out only after its leases have expired
   */
  static void beforeHandshake(Channel socket, Executor threads, Duration retryInterval) {
    if (socket.attr(PROVIDER).get() instanceof FetchedCredentials provider) {
      String lettuce = socket.pipeline().context(RedisHandshakeHandler.class).name();
      socket.pipeline().addBefore(lettuce, null, provider.new Gate(threads, retryInterval));
    }
  }

  /** The call is never cancelled, because a provider may share one future among its callers. */
  private CompletionStage<RedisCredentials> fetch() {
    return Engine.invoke(() -> source.resolveCredentials().single().toFuture());
  }

  private void use(RedisCredentials credentials) {
    latest = credentials;
    hasWarned.set(false);
  }

  @Override
  public RedisCredentials resolveCredentialsNow() {
    return latest;
  }

  @Override
  public boolean supportsStreaming() {
    return source.supportsStreaming();
  }

  @Override
  public Flux<RedisCredentials> credentials() {
    return source.credentials();
  }

  @Override
  public Subscription subscribeToCredentials(
      Consumer<RedisCredentials> onNext, Consumer<Throwable> onError) {
    return source.subscribeToCredentials(onNext, onError);
  }

  /** Holds back the event that starts the handshake. Lettuce's timeout still closes the socket. */
  private final class Gate extends ChannelInboundHandlerAdapter {

    private final CompletableFuture<RedisCredentials> result = new CompletableFuture<>();
    private final Executor threads;
    private final long retryMillis;

    Gate(Executor threads, Duration retryInterval) {
      this.threads = threads;
      this.retryMillis = retryInterval.toMillis();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      var handshake = context.pipeline().get(RedisHandshakeHandler.class).channelInitialized();
      var unused =
          result.whenCompleteAsync(
              (credentials, failure) -> {
                if (failure != null) {
                  handshake.toCompletableFuture().completeExceptionally(failure);
                  var unusedClose = context.close();
                } else if (context.channel().isActive()) {
                  use(credentials);
                  context.fireChannelActive();
                }
              },
              context.executor());
      request(context.channel());
    }

    private void request(Channel socket) {
      threads.execute(
          () -> {
            if (socket.isActive()) {
              fetch().whenComplete((value, failure) -> Stages.complete(result, value, failure));
            }
          });
      var unused =
          socket.eventLoop().schedule(() -> retry(socket), retryMillis, TimeUnit.MILLISECONDS);
    }

    private void retry(Channel socket) {
      if (!result.isDone() && socket.isActive()) {
        if (!hasWarned.getAndSet(true)) {
          LOG.warn(
              "No credentials for {} after {} ms; calling the credentials provider again",
              socket.remoteAddress(),
              retryMillis);
        }
        request(socket);
      }
    }
  }
}
