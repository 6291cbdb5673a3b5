package io.holdfast.examples.documents;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.reactive.ReactiveLease;
import io.holdfast.lock.redis.RedisScript;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Code from documents that show no complete program: it must compile unchanged. */
@SuppressWarnings("UnusedVariable") // The samples end where the reader's own code continues.
final class PageCode {

  private PageCode() {}

  record Receipt(String order) {}

  record Row(String text) {}

  interface AsyncShop {
    CompletionStage<Receipt> save(String order, long fencingToken);
  }

  interface ReactiveShop {
    Mono<Receipt> save(String order, long fencingToken);
  }

  interface Report {
    Flux<Row> rows();
  }

  static CompletionStage<Receipt> async(LockClient locks, AsyncShop shop, String order) {
    CompletionStage<Receipt> receipt =
        locks.lock("order:42").withLeaseAsync(lease -> shop.save(order, lease.fencingToken()));
    return receipt;
  }

  static Flux<Object> reactive(LockClient locks, ReactiveShop shop, Report report, String order) {
    Mono<Receipt> receipt =
        ReactiveLease.mono(locks.lock("order:42"), lease -> shop.save(order, lease.fencingToken()));
    Flux<Row> rows = ReactiveLease.flux(locks.lock("report"), lease -> report.rows());
    return Flux.<Object>from(receipt).concatWith(rows);
  }

  static void guardedWrite(RedisCommands<String, String> redis, Lease lease) {
    String[] keys = {"{order:42}", "{order:42}:fence"}; // the data, and its last token
    String token = Long.toString(lease.fencingToken());
    String script = RedisScript.guardedWrite().text();

    List<Long> reply = redis.eval(script, ScriptOutputType.MULTI, keys, token, "shipped", "0");
    boolean written = reply.get(0) == 1;
  }

  static void job(LockClient locks, SpringCode.Reports reports) throws InterruptedException {
    Optional<Lease> turn = locks.lock("report").tryAcquire();
    if (turn.isPresent()) {
      try (Lease lease = turn.get()) {
        reports.send();
        lease.releaseAfter(Duration.ofHours(1)); // the lock stays held for another hour
      }
    }
  }
}
