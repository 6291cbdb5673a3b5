package io.holdfast.examples.benchmarks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Many keys are written and expire: the longest time that a client waits for an answer meanwhile.
 */
final class ServerPauses implements Case {

  private static final int BATCH_SIZE = 16;
  private static final Duration LIFE = Duration.ofSeconds(8);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  @Override
  public String title() {
    return "pauses while keys are written and expire";
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    int keys = lab.effort().keys;
    Series pauses =
        new Series("%,d keys are written, and expire: longest pause".formatted(keys), "ms");
    ServerProcess real = lab.real();
    double millis;
    try (ServerProcess ours = ServerProcess.embedded()) {
      millis = longestPause(ours, keys) / 1e6;
      pauses.add(ours.kind(), millis);
      pauses.add(real.kind(), longestPause(real, keys) / 1e6);
    }
    report.add(pauses);
    report.add(
        Row.measured(
            pauses.title(),
            Report.figure(millis) + " ms",
            "redis-server " + Report.figure(pauses.median(real.kind())) + " ms"));
  }

  private static long longestPause(ServerProcess server, int keys) throws Exception {
    AtomicBoolean ends = new AtomicBoolean();
    try (CommandStats operator = CommandStats.of(server);
        Ping ping = new Ping(server.port())) {
      operator.flush();
      Callable<Long> pinging =
          () -> {
            long longest = 0;
            while (!ends.get()) {
              longest = Math.max(longest, ping.nanos());
              Pause.of(Duration.ofMillis(1));
            }
            return longest;
          };
      Callable<Long> writing =
          () -> {
            write(server, keys);
            awaitNoKeys(operator);
            ends.set(true);
            return 0L;
          };
      return Workers.run("pauses", List.of(pinging, writing)).get(0);
    }
  }

  /** Writes from a separate process, which does not delay the measurements in this one. */
  private static void write(ServerProcess server, int keys)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("redis-benchmark", "-q"));
    command.addAll(
        List.of("-p", Integer.toString(server.port()), "-P", Integer.toString(BATCH_SIZE)));
    // Keys are random; collisions are rare in this range.
    command.addAll(List.of("-n", Integer.toString(keys), "-r", "1000000000"));
    command.addAll(
        List.of("SET", "key:__rand_int__", "value", "PX", Long.toString(LIFE.toMillis())));
    ServerWork.runRedisBenchmark(command);
  }

  private static void awaitNoKeys(CommandStats server) throws InterruptedException {
    while (server.keys() > 0) {
      Pause.of(POLL_INTERVAL);
    }
  }
}
