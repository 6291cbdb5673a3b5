package io.holdfast.examples.jobslab;

import io.holdfast.examples.jobslab.NightlyInstance.Variant;
import io.holdfast.examples.launch.RedisProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Prevents one run of a cron job by a fault, and counts how often the run is completed later. */
final class MissedRunLab implements AutoCloseable {

  /** What prevents the run. */
  enum Fault {
    DEPLOYMENT("no instance is up", false),
    OUTAGE("Redis is down for 90 s", false),
    KILL("kill -9 during the run", true),
    SHUTDOWN("SIGTERM during the run", true);

    final String title;
    final boolean isDuringRun;

    Fault(String title, boolean isDuringRun) {
      this.title = title;
      this.isDuringRun = isDuringRun;
    }

    /** Returns how often each {@link Variant} should complete the run. */
    List<Integer> expected() {
      return List.of(0, 0, isDuringRun ? 0 : 1, 1);
    }
  }

  /** Enough for the rest of a startup, for a shutdown, and for a run that should not come. */
  private static final int STEP_SECONDS = 20;

  private static final int OUTAGE_SECONDS = 90;
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Fault fault;
  private final PrintStream progress;
  private final List<Process> instances = new ArrayList<>();
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private RedisProcess redis = RedisProcess.start();

  private MissedRunLab(Fault fault, PrintStream progress) {
    this.fault = fault;
    this.progress = progress;
  }

  /**
   * Causes all faults in parallel, each with its own Redis. Returns how often each {@link Variant}
   * has completed the run.
   */
  static Map<Fault, List<Integer>> run(PrintStream progress) throws InterruptedException {
    List<Callable<List<Integer>>> labs = new ArrayList<>();
    for (Fault fault : Fault.values()) {
      labs.add(() -> run(fault, progress));
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      Iterator<Future<List<Integer>>> counts = threads.invokeAll(labs).iterator();
      Map<Fault, List<Integer>> results = new EnumMap<>(Fault.class);
      for (Fault fault : Fault.values()) {
        results.put(fault, counts.next().get());
      }
      return results;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } finally {
      threads.shutdown();
    }
  }

  private static List<Integer> run(Fault fault, PrintStream progress) throws InterruptedException {
    try (MissedRunLab lab = new MissedRunLab(fault, progress)) {
      lab.causeFault();
      return lab.countLateRuns();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void causeFault() throws IOException, InterruptedException {
    Process first = start(fault.isDuringRun);
    OffsetDateTime time = OffsetDateTime.now(ZoneOffset.UTC).plusSeconds(STEP_SECONDS);
    if (time.getSecond() + STEP_SECONDS >= 60) {
      time = time.plusMinutes(1).withSecond(0);
    }
    // Unless the fault hits the first run, it hits a second one in the same minute.
    String second = fault.isDuringRun ? "" : "," + (time.getSecond() + STEP_SECONDS);
    String cron =
        "%s%s %s %s * * *".formatted(time.getSecond(), second, time.getMinute(), time.getHour());
    schedule(first, cron);
    print("Waiting for the first run.");
    for (Variant variant : Variant.values()) {
      await((fault.isDuringRun ? "started " : "completed ") + variant);
    }
    lines.clear();
    if (fault == Fault.OUTAGE) {
      print("Stopping Redis before the next run. It will restart without data.");
      sleepUntil(time.plusSeconds(STEP_SECONDS / 2));
      redis.close();
      TimeUnit.SECONDS.sleep(OUTAGE_SECONDS);
      redis = RedisProcess.startAt("127.0.0.1", redis.port());
      return;
    }
    // Unlike the process, its handle sends the signal without closing the streams.
    if (fault == Fault.KILL) {
      print("Killing the instance.");
      first.toHandle().destroyForcibly();
    } else {
      print("Stopping the instance.");
      first.toHandle().destroy();
    }
    first.waitFor();
    sleepUntil(time.plusSeconds(STEP_SECONDS));
    schedule(start(/* isEndless= */ false), cron);
  }

  private List<Integer> countLateRuns() throws InterruptedException {
    print("Waiting for late runs.");
    await("completed " + Variant.REPEAT);
    TimeUnit.SECONDS.sleep(STEP_SECONDS);
    if (!instances.get(instances.size() - 1).isAlive()) {
      throw new IllegalStateException("the instance died while its runs were counted");
    }
    return Stream.of(Variant.values())
        .map(variant -> Collections.frequency(lines, "completed " + variant))
        .toList();
  }

  private Process start(boolean isEndless) throws IOException {
    print("Starting an instance.");
    List<String> command = new ArrayList<>(Libraries.command(NightlyInstance.class, redis));
    command.add("--endless=" + isEndless);
    command.add("--spring.lifecycle.timeout-per-shutdown-phase=2s");
    command.add("--holdfast.lock.shutdown.wait-for-holders=2s");
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    instances.add(process);
    Thread reader =
        new Thread(
            () -> process.inputReader(StandardCharsets.UTF_8).lines().forEach(lines::add),
            "instance");
    reader.setDaemon(true);
    reader.start();
    await("connected");
    return process;
  }

  private void schedule(Process instance, String cron) throws IOException {
    instance.outputWriter(StandardCharsets.UTF_8).append(cron + "\n").flush();
    await("ready");
  }

  /** Shows the instance's log only on a failure, because the faults cause expected errors. */
  private void await(String line) {
    try {
      RedisProcess.await(
          "the line '" + line + "' of an instance", PATIENCE, () -> lines.contains(line));
    } catch (RuntimeException e) {
      lines.forEach(this::print);
      throw e;
    }
  }

  private void print(String line) {
    progress.println("[" + fault.title + "] " + line);
  }

  private static void sleepUntil(OffsetDateTime time) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(Duration.between(Instant.now(), time).toMillis());
  }

  @Override
  public void close() {
    instances.forEach(instance -> instance.toHandle().destroyForcibly());
    redis.close();
  }
}
