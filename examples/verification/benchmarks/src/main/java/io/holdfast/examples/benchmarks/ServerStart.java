package io.holdfast.examples.benchmarks;

import io.holdfast.server.embedded.InMemoryRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * How long embedded servers take to start in a warm JVM and as a process, and how much memory an
 * idle one needs.
 */
final class ServerStart implements Case {

  private static final String OURS = "embedded server";
  private static final int WARM_UPS = 300;
  private static final int CROWD = 100;
  private static final int TURNS_A_ROUND = 5;

  @Override
  public String title() {
    return "start of a server";
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    for (int i = 0; i < WARM_UPS; i++) {
      startOne();
    }
    Series one = new Series("start in a warm JVM to the first PONG", "ms");
    Series hundredServers = new Series("start of 100 servers, each to its first PONG", "ms");
    Series heap = new Series("heap of an idle server", "KB");
    for (int round = 0; round < lab.effort().rounds; round++) {
      for (int i = 0; i < TURNS_A_ROUND; i++) {
        one.add(OURS, startOne() / 1e6);
      }
      startMany(hundredServers, heap);
    }
    add(report, one, " ms");
    add(report, hundredServers, " ms");
    add(report, heap, " KB");
    add(report, processes(lab.effort()), " ms");
  }

  private static void add(Report report, Series series, String unit) {
    report.add(series);
    double median = series.median(OURS);
    String others =
        series.has("redis-server")
            ? "redis-server " + Report.figure(series.median("redis-server")) + unit
            : "";
    report.add(Row.measured(series.title(), Report.figure(median) + unit, others));
  }

  // ---- within this JVM

  private static long startOne() throws IOException {
    long began = System.nanoTime();
    try (InMemoryRedis server = InMemoryRedis.start();
        Ping ping = new Ping(server.port())) {
      ping.nanos();
      return System.nanoTime() - began;
    }
  }

  private static void startMany(Series times, Series heap)
      throws IOException, InterruptedException {
    long heapBefore = Usage.heapBytes();
    List<InMemoryRedis> servers = new ArrayList<>();
    try {
      long began = System.nanoTime();
      for (int i = 0; i < CROWD; i++) {
        InMemoryRedis server = InMemoryRedis.start();
        servers.add(server);
        try (Ping ping = new Ping(server.port())) {
          ping.nanos();
        }
      }
      times.add(OURS, (System.nanoTime() - began) / 1e6);
      heap.add(OURS, (Usage.heapBytes() - heapBefore) / 1e3 / CROWD);
    } finally {
      servers.forEach(InMemoryRedis::close);
    }
  }

  // ---- as a process

  /**
   * Starts the process as {@code bin/redis-server} does, with the archive that {@code
   * bin/share-classes} has written.
   */
  private static Series processes(Effort effort) throws Exception {
    Series times = new Series("start of a process, classes shared, to its first PONG", "ms");
    try (TempDir dir = TempDir.create()) {
      Path launcher = build(dir.path());
      for (int i = 0; i < effort.rounds; i++) {
        try (ServerProcess ours = ServerProcess.launched(launcher);
            ServerProcess real = ServerProcess.real()) {
          times.add(OURS, millis(ours.startTime()));
          times.add(real.kind(), millis(real.startTime()));
        }
      }
    }
    return times;
  }

  private static double millis(Duration time) {
    return time.toNanos() / 1e6;
  }

  /** Sets up the server in that directory like its build does; returns its launcher. */
  private static Path build(Path dir) throws Exception {
    Path classes =
        Path.of(InMemoryRedis.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path scripts = Files.createDirectory(dir.resolve("bin"));
    for (String script : List.of("redis-server", "share-classes")) {
      Files.copy(classes.resolve("../../bin").resolve(script), scripts.resolve(script));
    }
    Path jar = Files.createDirectory(dir.resolve("target")).resolve("lock-test-server-0.jar");
    Jar.create(jar, classes);
    String share = scripts.resolve("share-classes").toString();
    if (new ProcessBuilder(share).inheritIO().start().waitFor() != 0) {
      throw new BenchmarkException("this JVM does not support class data sharing");
    }
    return scripts.resolve("redis-server");
  }
}
