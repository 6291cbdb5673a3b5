package io.holdfast.examples.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.holdfast.examples.documents.AdviceIT.Leadership;
import io.holdfast.examples.documents.AdviceIT.Poller;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * The processes of {@link SigtermIT}. Each has a candidate in an election, and two threads that
 * increment a counter under a lock. They share files in their working directory.
 */
final class InstanceFixture {

  /** A lock that stays after a stop blocks the other process for longer than the test waits. */
  private static final LockOptions OPTIONS =
      LockOptions.builder().leaseTime(Duration.ofHours(1)).waitTime(Duration.ofHours(1)).build();

  private static final Duration BUSY = Duration.ofMinutes(1);

  /** How the process uses Holdfast. */
  enum Kind {
    PLAIN,
    BOOT,
    /** Unsafe: frees the lock while a request runs. */
    HOOK_THAT_FORCES,
    /** Unsafe: releases the term before the work has stopped. */
    BOOT_WITH_CAMPAIGN
  }

  private InstanceFixture() {}

  /** Takes the kind and the URI of Redis. */
  public static void main(String[] args) throws IOException {
    Kind kind = Kind.valueOf(args[0]);
    Callable<?> request =
        kind == Kind.PLAIN || kind == Kind.HOOK_THAT_FORCES
            ? plain(kind, args[1])
            : boot(kind, args[1]);
    for (int i = 0; i < 2; i++) {
      new Thread(() -> repeat(request)).start();
    }
    System.in.readAllBytes(); // Ends if the test is killed.
    System.exit(0);
  }

  private static Callable<?> plain(Kind kind, String uri) {
    LockClient locks =
        RedisLocks.builder()
            .uri(uri)
            .defaultOptions(OPTIONS)
            .requestTimeout(BUSY)
            .connectTimeout(BUSY)
            .connect();
    if (kind == Kind.PLAIN) {
      Runtime.getRuntime()
          .addShutdownHook(new Thread(() -> locks.shutdown(Duration.ofSeconds(20))));
    } else {
      Runnable stop =
          () -> {
            locks.admin().forceRelease("counter");
            locks.shutdown(Duration.ofSeconds(20));
          };
      Runtime.getRuntime().addShutdownHook(new Thread(stop));
    }
    new Leadership().polling(locks, new SlowPoller());
    return () -> locks.lock("counter").callWithLease(lease -> new Counter().increment());
  }

  private static Callable<?> boot(Kind kind, String uri) {
    ApplicationContext application =
        new SpringApplicationBuilder(Locks.class, Counter.class, SlowPoller.class)
            .sources(kind == Kind.BOOT ? Leadership.class : Campaign.class)
            .web(WebApplicationType.NONE)
            .run(
                "--holdfast.lock.redis.uri=" + uri,
                "--holdfast.lock.lease-time=1h",
                "--holdfast.lock.wait-time=1h",
                "--holdfast.lock.redis.request-timeout=1m",
                "--holdfast.lock.redis.connect-timeout=1m");
    Counter counter = application.getBean(Counter.class);
    return counter::increment;
  }

  private static void repeat(Callable<?> request) {
    try {
      while (true) {
        request.call();
      }
    } catch (Exception e) {
      System.out.println("A request was refused: " + e);
    }
  }

  @ImportAutoConfiguration({LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class})
  static class Locks {}

  static class Counter {
    @DistributedLock("counter")
    public long increment() throws IOException {
      enter("holder");
      try (RandomAccessFile counter = new RandomAccessFile("counter", "rw")) {
        long next = counter.length() + 1;
        work(Duration.ofMillis(50));
        counter.setLength(next);
        log("incremented by " + ProcessHandle.current().pid());
        return next;
      } finally {
        leave("holder");
      }
    }
  }

  /** Needs some time to stop. */
  static class SlowPoller extends Poller {
    @Override
    void awaitAndHandleNext() throws InterruptedException {
      enter("leader");
      try {
        log("led by " + ProcessHandle.current().pid());
        super.awaitAndHandleNext();
      } finally {
        work(Duration.ofMillis(300));
        leave("leader");
      }
    }
  }

  static class Campaign {
    @Bean
    Candidacy polling(LockClient locks, Poller poller) {
      ExecutorService executor = Executors.newCachedThreadPool();
      return locks
          .election("poller")
          .campaign(term -> {
            Future<?> work =
                executor.submit(() -> {
                  poller.awaitAndHandleNext();
                  return null;
                });
            term.ended().thenRun(() -> work.cancel(true));
          });
    }
  }

  private static void work(Duration time) {
    new CompletableFuture<Boolean>().completeOnTimeout(true, time.toMillis(), MILLISECONDS).join();
  }

  /** Also finds a predecessor that was cut off, because its folder stays. */
  private static void enter(String role) {
    if (!new File(role).mkdir()) {
      log("second " + role);
    }
  }

  private static void leave(String role) {
    if (!new File(role).delete()) {
      log("second " + role);
    }
  }

  private static void log(String event) {
    try (OutputStream events = new FileOutputStream("events", /* append= */ true)) {
      events.write((event + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
