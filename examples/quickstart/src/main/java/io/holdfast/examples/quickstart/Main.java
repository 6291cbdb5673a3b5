package io.holdfast.examples.quickstart;

import io.holdfast.examples.launch.ExitStatus;
import java.io.PrintStream;
import java.time.Duration;

/** The quickstart's command line. */
final class Main {

  /** The code of {@link Worker}, without its options and its messages to the demo. */
  static final String LOCKING_CODE =
      """
      LockClient locks = RedisLocks.builder().uri(uri).connect();
      DistributedLock lock = locks.lock("ledger");

      try (Lease lease = lock.acquire()) {
        Page page = ledger.read();
        lease.ensureHeld();
        ledger.write(page.plusOne());
      }
      """;

  private final PrintStream out;
  private final PrintStream err;

  Main(PrintStream out, PrintStream err) {
    this.out = out;
    this.err = err;
  }

  /** Runs the demo and exits with its status; see {@link Arguments#USAGE}. */
  public static void main(String[] args) {
    System.exit(new Main(System.out, System.err).run(args));
  }

  int run(String... args) {
    return ExitStatus.of(
        "quickstart",
        err,
        DemoFailedException.class,
        () -> {
          Arguments arguments = Arguments.parse(args);
          if (arguments.help()) {
            out.print(Arguments.USAGE);
            return ExitStatus.SUCCESS;
          }
          try (RedisServer redis = RedisServer.open(arguments.redisUri())) {
            return demo(Plan.ofWorkers(arguments.workers()), redis);
          }
        });
  }

  private int demo(Plan plan, RedisServer redis) throws InterruptedException {
    long startedAt = System.nanoTime();
    Progress progress = new Progress(err, Boolean.getBoolean("examples.terminal"));
    try (WorkerPool pool = WorkerPool.create(redis.uri(), plan.timeLimit())) {
      // Ctrl-C also ends the workers and removes their files.
      Runtime.getRuntime().addShutdownHook(new Thread(pool::close, "worker-pool-closer"));
      Demo demo = new Demo(new DemoContext(plan, pool, progress));
      demo.run();
      Duration took = Duration.ofNanos(System.nanoTime() - startedAt);
      out.println();
      out.print(demo.table());
      out.println();
      out.printf(
          "%s of %s scenarios passed, with %s processes on %s, in %s.%n",
          demo.passed(), demo.scenarios(), plan.workers(), redis.description(), Seconds.of(took));
      out.printf("%nThe workers took the lock like this (see Worker.java):%n%n");
      out.print(LOCKING_CODE.indent(4));
      return demo.passed() == demo.scenarios() ? ExitStatus.SUCCESS : ExitStatus.FAILURE;
    } finally {
      progress.clear();
    }
  }
}
