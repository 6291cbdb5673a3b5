package io.holdfast.lock.redis.contract;

import io.holdfast.lock.history.LeaseHistory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** A running {@link ChaosWorker} and the events that it has reported. */
final class ChaosProcess {

  private static final int STATUS_AFTER_KILL = 128 + 9;

  private final Process process;
  private final Thread listener = new Thread(this::listen);
  // Written only by the listener thread, and read after it has ended.
  private final LeaseHistory history;
  private final Map<String, Long> pendingSince = new HashMap<>();
  private final Map<String, Integer> endings = new TreeMap<>();
  private long longestNanos;

  private ChaosProcess(Process process, LeaseHistory history) {
    this.process = process;
    this.history = history;
  }

  static ChaosProcess start(String name, String uri, long seed, LeaseHistory history) {
    try {
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+UseSerialGC",
                  "-Xmx64m",
                  // Its output is parsed here; logback would print its status messages to the same
                  // stream.
                  "-Dlogback.statusListenerClass=ch.qos.logback.core.status.NopStatusListener",
                  "-cp",
                  System.getProperty("java.class.path"),
                  ChaosWorker.class.getName(),
                  uri,
                  Long.toString(seed),
                  name)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      ChaosProcess started = new ChaosProcess(process, history);
      started.listener.start();
      return started;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void listen() {
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        history.add(line);
        if (line.endsWith(" .")) {
          handleLine(line.split(" "));
        }
      }
    } catch (IOException e) {
      // The pipe breaks if the process is killed, which is expected.
    }
  }

  private void handleLine(String[] words) {
    String thread = words[1];
    switch (words[0]) {
      case "asks" -> pendingSince.put(thread, Long.parseLong(words[2]));
      case "has" -> recordDuration(thread, Long.parseLong(words[2]));
      case "ended" -> {
        recordDuration(thread, Long.parseLong(words[3]));
        endings.merge(words[2], 1, Integer::sum);
      }
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
  }

  private void recordDuration(String thread, long now) {
    Long since = pendingSince.remove(thread);
    if (since != null) {
      longestNanos = Math.max(longestNanos, now - since);
    }
  }

  /** Kills the process, like {@code kill -9}. */
  void kill() {
    process.destroyForcibly();
    process.onExit().join();
    awaitListener();
  }

  /** Pauses the process with all its threads. */
  void stop() {
    signal("STOP");
  }

  /** Resumes the process after {@link #stop()}. */
  void resume() {
    signal("CONT");
  }

  private void signal(String signal) {
    try {
      new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid())).start().waitFor();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Lets every thread finish its acquisition, and returns whether all of them and the process
   * ended.
   */
  boolean end() throws InterruptedException, IOException {
    process.outputWriter().close();
    boolean ended = process.waitFor(60, TimeUnit.SECONDS);
    kill();
    return ended && pendingSince.isEmpty();
  }

  /** Returns whether the process failed by itself. Call it after the end of the process. */
  boolean hasCrashed() {
    return process.exitValue() != 0 && process.exitValue() != STATUS_AFTER_KILL;
  }

  private void awaitListener() {
    try {
      listener.join();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the number of acquisitions by result. Call it after the end of the process. */
  Map<String, Integer> endings() {
    return endings;
  }

  /**
   * Returns the longest time that one of its threads waited for a reply. Call it after the end of
   * the process.
   */
  long longestNanos() {
    return longestNanos;
  }
}
