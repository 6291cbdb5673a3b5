package io.holdfast.examples.jobslab;

import io.holdfast.examples.launch.RedisProcess;
import io.holdfast.examples.launch.WorkerThreads;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Runs three instances with different clocks, and replaces one of them every half minute. */
final class Lab implements AutoCloseable {

  private static final List<String> SKEWS = List.of("-20s", "+0s", "+20s");
  private static final Duration BETWEEN_RESTARTS = Duration.ofSeconds(30);

  /** Before and after the counted time, longer than any clock is wrong. */
  private static final Duration MARGIN = Duration.ofSeconds(25);

  private static final long START_MINUTES = 5;

  private final RedisProcess redis = RedisProcess.start();
  private final List<Process> instances = new ArrayList<>();
  private final WorkerThreads readers = new WorkerThreads();
  private final Semaphore ready = new Semaphore(0);
  private final Map<String, List<Runs.Run>> runs = new ConcurrentHashMap<>();
  private final PrintStream progress;

  Lab(PrintStream progress) {
    this.progress = progress;
  }

  /** Returns the runs of each job within the time, which begins after all instances are up. */
  Map<String, Runs> run(Duration time) throws InterruptedException {
    progress.println("Starting three instances whose clocks are 20 s apart.");
    SKEWS.forEach(skew -> instances.add(start(skew)));
    awaitReady(SKEWS.size());
    progress.printf(
        "All are up. In %s s, the lab begins to count their runs for %s min.%n",
        MARGIN.toSeconds(), time.toMinutes());
    TimeUnit.NANOSECONDS.sleep(MARGIN.toNanos());
    long firstPeriod = Instance.currentPeriod() + 1;
    long begin = System.nanoTime();
    long end = begin + time.toNanos();
    long next = begin + BETWEEN_RESTARTS.toNanos();
    for (int turn = 0; next - end < 0; turn++) {
      TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
      int index = turn % SKEWS.size();
      boolean isKilled = turn % 2 == 0;
      progress.printf(
          "%s of %s s: %s instance %s and starting it again.%n",
          TimeUnit.NANOSECONDS.toSeconds(next - begin),
          time.toSeconds(),
          isKilled ? "killing" : "stopping",
          index + 1);
      requireLiveInstances();
      stop(instances.get(index), isKilled);
      instances.set(index, start(SKEWS.get(index)));
      awaitReady(1); // On a slow machine, too, two instances are always up.
      next = Math.max(next + BETWEEN_RESTARTS.toNanos(), System.nanoTime());
    }
    TimeUnit.NANOSECONDS.sleep(end - System.nanoTime());
    progress.printf("Waiting %s s for the instance whose clock is late.%n", MARGIN.toSeconds());
    TimeUnit.NANOSECONDS.sleep(MARGIN.toNanos());
    requireLiveInstances();
    // A cron run counts for its scheduled time, which a wrong clock reaches earlier or later.
    Predicate<Runs.Run> scheduledWithin =
        run ->
            run.period() >= firstPeriod
                && run.period() < firstPeriod + time.dividedBy(Instance.PERIOD);
    Predicate<Runs.Run> startedWithin = run -> run.nanos() - begin >= 0 && run.nanos() - end < 0;
    Map<String, Runs> counted = new TreeMap<>();
    runs.forEach((job, all) -> {
      Predicate<Runs.Run> within = job.endsWith("cron") ? scheduledWithin : startedWithin;
      counted.put(job, new Runs(all.stream().filter(within).toList()));
    });
    return counted;
  }

  /** Without the other instances, no job could run twice. */
  private void requireLiveInstances() {
    readers.requireNoFailure();
    if (!instances.stream().allMatch(Process::isAlive)) {
      throw new IllegalStateException("an instance has died");
    }
  }

  private void awaitReady(int count) throws InterruptedException {
    if (!ready.tryAcquire(count, START_MINUTES, TimeUnit.MINUTES)) {
      throw new UncheckedIOException(new IOException("an instance has not started"));
    }
  }

  private Process start(String skew) {
    ProcessBuilder command = new ProcessBuilder("faketime", "-m", "-f", skew);
    command.command().addAll(Libraries.command(Instance.class, redis));
    command.command().add("--logging.level.root=error");
    // Only the wall clock is wrong. Without the second setting, timed waits of the JVM spin.
    command.environment().put("FAKETIME_DONT_FAKE_MONOTONIC", "1");
    command.environment().put("FAKETIME_FORCE_MONOTONIC_FIX", "0");
    try {
      Process process = command.redirectErrorStream(true).start();
      readers.start("instance" + skew, () -> read(process));
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException("faketime does not start: " + e.getMessage(), e);
    }
  }

  private void read(Process process) {
    try {
      process.inputReader(StandardCharsets.UTF_8).lines().forEach(this::onLine);
    } catch (UncheckedIOException e) {
      // The process was killed.
    }
  }

  private void onLine(String line) {
    if (line.equals("ready")) {
      ready.release();
    } else if (line.startsWith("run ")) {
      int space = line.lastIndexOf(' ');
      runs.computeIfAbsent(
              line.substring("run ".length(), space), job -> new CopyOnWriteArrayList<>())
          .add(new Runs.Run(System.nanoTime(), Long.parseLong(line.substring(space + 1))));
    } else if (!line.startsWith("Caught ")) { // Faketime reports each kill.
      System.err.println(line);
    }
  }

  /** Signals the JVM, which is a child of faketime. */
  private static void stop(Process faketime, boolean isKilled) throws InterruptedException {
    faketime.children().forEach(isKilled ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
    faketime.waitFor();
  }

  @Override
  public void close() {
    instances.forEach(faketime -> faketime.children().forEach(ProcessHandle::destroyForcibly));
    redis.close();
  }
}
