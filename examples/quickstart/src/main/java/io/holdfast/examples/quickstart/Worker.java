package io.holdfast.examples.quickstart;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A worker process. Its standard input has the URI of the Redis in the first line and one {@link
 * Work} in each further line; it answers with {@link WorkerMessage}s. It exits when its input ends,
 * so it never outlives the demo. The URI is not an argument because command lines are visible to
 * all users of the machine.
 */
final class Worker {

  /** Many lease times: a worker that waits longer has lost its Redis. */
  private static final Duration WAIT_TIME = Duration.ofSeconds(20);

  /**
   * Longer than in a service: on a busy machine a JVM that has just started may be slow to connect,
   * and no scenario needs a request to time out early.
   */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  private final Path dir;
  private final BufferedReader in;
  private final PrintStream out;

  private Worker(Path dir, BufferedReader in, PrintStream out) {
    this.dir = dir;
    this.in = in;
    this.out = out;
  }

  /** Runs until its input ends; the only argument is the directory of the ledgers. */
  public static void main(String[] args) throws IOException, InterruptedException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    new Worker(Path.of(args[0]), in, out).serve();
  }

  private void serve() throws IOException, InterruptedException {
    String uri = in.readLine();
    if (uri == null) {
      return;
    }
    try (LockClient locks = connect(uri)) {
      send(WorkerMessage.Type.READY, "");
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        perform(locks, Work.parse(line));
      }
    } catch (RuntimeException e) {
      send(WorkerMessage.Type.FAILED, e.getMessage());
    }
  }

  private static LockClient connect(String uri) {
    return RedisLocks.builder()
        .uri(uri)
        .requestTimeout(REQUEST_TIMEOUT)
        .connectTimeout(Duration.ofMinutes(1))
        .connect();
  }

  private void perform(LockClient locks, Work work) throws IOException, InterruptedException {
    Ledger ledger = Ledger.at(dir.resolve(work.ledger()));
    DistributedLock lock =
        locks.lock(
            dir.getFileName() + ":" + work.ledger(),
            LockOptions.builder().leaseTime(work.leaseTime()).waitTime(WAIT_TIME).build());
    try {
      for (int round = 1; round <= work.rounds(); round++) {
        switch (work.protection()) {
          case NONE -> addOne(ledger);
          case LOCK -> addOneWithLock(ledger, lock);
          case LOCK_AND_FENCE -> addOneFenced(ledger, lock, round == work.pauseIn());
        }
      }
      send(WorkerMessage.Type.DONE, "");
    } catch (RuntimeException e) {
      send(WorkerMessage.Type.FAILED, e.getMessage());
    }
  }

  private void addOne(Ledger ledger) {
    Page page = ledger.read();
    ledger.write(page.plusOne());
    send(WorkerMessage.Type.WROTE, "0");
  }

  private void addOneWithLock(Ledger ledger, DistributedLock lock) throws InterruptedException {
    try (Lease lease = lock.acquire()) {
      Page page = ledger.read();
      lease.ensureHeld();
      ledger.write(page.plusOne());
      send(WorkerMessage.Type.WROTE, Long.toString(lease.fencingToken()));
    }
  }

  private void addOneFenced(Ledger ledger, DistributedLock lock, boolean pausing)
      throws IOException, InterruptedException {
    try (Lease lease = lock.acquire()) {
      long token = lease.fencingToken();
      long total = ledger.read(token);
      if (pausing) {
        pause(lease, ledger, total);
        return;
      }
      lease.ensureHeld();
      ledger.write(total + 1, token);
      send(WorkerMessage.Type.WROTE, Long.toString(token));
    } catch (LeaseLostException e) {
      // The machine was suspended for a lease time. Nothing was written, so nothing is counted.
      send(WorkerMessage.Type.LOST, e.reason().name());
    } catch (StaleTokenException e) {
      send(WorkerMessage.Type.REFUSED, e.token() + " " + e.highestToken());
    }
  }

  /** Waits in the middle of an update and reports the state of its lease when it continues. */
  private void pause(Lease lease, Ledger ledger, long total) throws IOException {
    long token = lease.fencingToken();
    send(WorkerMessage.Type.HOLDING, Long.toString(token));
    if (in.readLine() == null) {
      return;
    }
    try {
      lease.ensureHeld();
    } catch (LeaseLostException e) {
      send(WorkerMessage.Type.LOST, e.reason().name());
    }
    // It writes anyway, like a program that never checks its lease.
    try {
      ledger.write(total + 1, token);
      send(WorkerMessage.Type.WROTE, Long.toString(token));
    } catch (StaleTokenException e) {
      send(WorkerMessage.Type.REFUSED, e.token() + " " + e.highestToken());
    }
    send(WorkerMessage.Type.RELEASED, lease.release().name());
  }

  private void send(WorkerMessage.Type type, @Nullable String details) {
    out.println(new WorkerMessage(type, details == null ? "" : details).asLine());
    if (out.checkError()) {
      // Leaving by an exception releases the lock, so the other threads end here, too.
      throw new IllegalStateException("the demo has ended");
    }
  }
}
