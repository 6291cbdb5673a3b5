package io.holdfast.examples.orderservice;

import java.io.PrintStream;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs customers against both processes, and checks the database at the end. */
final class Demo {

  private static final int CUSTOMERS = 8;
  private static final int SERVE_CUSTOMERS = 2;
  private static final Duration SERVE_PAUSE = Duration.ofMillis(300);

  /** How much longer a slow machine may take to sell out. */
  private static final Duration OVERTIME = Duration.ofMinutes(5);

  private static final Duration STOCK_CHECK = Duration.ofMillis(100);

  /** A report must be written within this time, or it counts as missing. */
  private static final Duration WRITTEN_WITHIN = Duration.ofSeconds(3);

  private final Arguments arguments;
  private final PrintStream err;
  private final Clock clock = Clock.systemUTC();

  Demo(Arguments arguments, PrintStream err) {
    this.arguments = arguments;
    this.err = err;
  }

  /** Runs the demo. */
  Count run() throws InterruptedException {
    err.println("Starting two processes of the service ...");
    try (Deployment deployment = Deployment.open(arguments.redisUri(), arguments.locks())) {
      // On Ctrl-C, release the locks and stop the processes.
      Runtime.getRuntime().addShutdownHook(new Thread(deployment::close, "town-closer"));
      for (URI uri : deployment.uris()) {
        err.println("  " + uri + "/");
      }
      return arguments.serve() ? serve(deployment) : sell(deployment);
    }
  }

  private Count serve(Deployment deployment) throws InterruptedException {
    err.println("Open one of the addresses in a browser. Ctrl-C stops the demo.");
    new Customers(deployment.uris(), SERVE_PAUSE, true).start(SERVE_CUSTOMERS);
    new CountDownLatch(1).await();
    throw new IllegalStateException("the latch was never counted down");
  }

  private Count sell(Deployment deployment) throws InterruptedException {
    err.printf(
        "%d customers place orders for at least %d s, until all is sold out%s ...%n",
        CUSTOMERS, arguments.time().toSeconds(), arguments.locks() ? "" : ", without locks");
    long firstTick = Report.tickAt(clock.millis()) + 1;
    Customers customers = new Customers(deployment.uris(), Duration.ZERO, false);
    customers.start(CUSTOMERS);
    // The latch is never counted down; this waits for the given time.
    new CountDownLatch(1).await(arguments.time().toMillis(), TimeUnit.MILLISECONDS);
    awaitSoldOut(deployment.warehouse(), customers);
    customers.stop();
    long lastTick = clock.millis() - WRITTEN_WITHIN.toMillis();
    return Count.of(
        deployment.warehouse(), customers, firstTick, lastTick / Report.TICK.toMillis());
  }

  /** Waits until nothing is left, an order has failed, or the overtime has passed. */
  static void awaitSoldOut(Warehouse warehouse, Customers customers) throws InterruptedException {
    long startedAt = System.nanoTime();
    while (!warehouse.isSoldOut()
        && customers.failed() == 0
        && System.nanoTime() - startedAt < OVERTIME.toNanos()) {
      new CountDownLatch(1).await(STOCK_CHECK.toMillis(), TimeUnit.MILLISECONDS);
    }
  }
}
