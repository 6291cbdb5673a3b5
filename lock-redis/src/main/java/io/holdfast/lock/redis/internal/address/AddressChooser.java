package io.holdfast.lock.redis.internal.address;

import io.holdfast.lock.redis.internal.connection.Timeouts;
import io.holdfast.lock.spi.TimeSource;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the addresses that an attempt to connect to a host name tries: first the last good
 * address, then all addresses of a new lookup.
 *
 * <p>The last good address does not wait for the lookup, so a reconnect needs no DNS. But it can
 * hold up the other addresses only for a {@linkplain AddressRace#HEAD_START head start}, because
 * its host may have vanished in a failover.
 */
public final class AddressChooser {

  private final TimeSource time;

  /** The last try of a last good address that did not wait for a lookup. */
  private final AtomicReference<@Nullable Try> lastEarlyTry = new AtomicReference<>();

  private record Try(InetSocketAddress address, CompletableFuture<?> ended) {}

  public AddressChooser(TimeSource time) {
    this.time = time;
  }

  /**
   * Completes with the first success. Fails if the lookup or all of its addresses fail, although
   * the last good address may still succeed afterwards.
   *
   * @param lastGood null if the name has never led to a server
   * @param answer the lookup, which is in progress
   * @param connect tries one address, and uses or closes the connection
   */
  public CompletionStage<Void> connect(
      @Nullable InetSocketAddress lastGood,
      CompletionStage<List<InetSocketAddress>> answer,
      Function<InetSocketAddress, CompletionStage<Void>> connect) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    if (lastGood == null || !claimEarlyTry(new Try(lastGood, ended))) {
      return answer.thenCompose(all -> AddressRace.run(all, connect, time));
    }
    CompletionStage<Void> early = CompletableFuture.completedStage(lastGood).thenCompose(connect);
    early.whenComplete((connected, failure) -> ended.complete(null));
    CompletableFuture<Void> result = new CompletableFuture<>();
    early.thenAccept(result::complete);
    CompletionStage<Void> headStart =
        Timeouts.copy(ended, time, AddressRace.HEAD_START, over -> over.complete(null));
    headStart
        .thenCompose(over -> answer)
        .thenCompose(all ->
            AddressRace.run(all, next -> next.equals(lastGood) ? early : connect.apply(next), time))
        .thenApply(result::complete)
        .exceptionally(result::completeExceptionally);
    return result;
  }

  /** Returns false while an earlier attempt still waits for the address. */
  private boolean claimEarlyTry(Try next) {
    Try last = lastEarlyTry.get();
    return (last == null || last.ended().isDone() || !last.address().equals(next.address()))
        && lastEarlyTry.compareAndSet(last, next);
  }
}
