package io.holdfast.examples.persistencelab;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the four acts and prints the results as tables and a chart. */
final class Lab {

  private static final double MEGA = 1e6;
  private static final String HEADINGS =
      "%14s%14s%8s".formatted(Program.THIS.title(), Program.REAL.title(), "ratio");

  private final Arguments arguments;
  private final PrintStream out;
  private final List<Path> directories = new ArrayList<>();
  private @Nullable Path dump; // Where the dump is that all keys have been read from.

  Lab(Arguments arguments, PrintStream out) {
    this.arguments = arguments;
    this.out = out;
  }

  /** Runs all acts. Returns whether no policy lost more than it may. */
  boolean run() throws InterruptedException {
    try {
      List<Loss> losses = arguments.includes(1) ? losses() : List.of();
      List<Recovery> recoveries = arguments.includes(2) ? recoveries() : List.of();
      if (arguments.includes(3)) {
        saving();
      }
      Path chart = arguments.chart();
      if (chart != null) {
        Files.writeString(chart, chart(losses, recoveries));
      }
      Map<Policy, Boolean> locks = arguments.includes(4) ? locks() : Map.of();
      if (chart != null) {
        out.println("\nThe chart is in " + chart);
      }
      return losses.stream().allMatch(Loss::isAllowed)
          && !locks.getOrDefault(Policy.AOF_ALWAYS, false);
    } catch (IOException e) {
      throw new LabException("cannot write the chart", e);
    } finally {
      directories.forEach(Lab::delete);
    }
  }

  private Path directory() {
    try {
      Path directory = Files.createTempDirectory("persistence-lab");
      directories.add(directory);
      return directory;
    } catch (IOException e) {
      throw new LabException("cannot make a directory", e);
    }
  }

  private static void delete(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // ---- the acts

  private List<Loss> losses() throws InterruptedException {
    out.printf(
        "1. %d clients write for %d s, and then the server is killed (kill -9).%n%n",
        arguments.clients(), arguments.time().toSeconds());
    out.printf("   %-18s%14s%12s%14s%12s%n", "policy", "acknowledged", "lost", "restart", "files");
    List<Loss> losses = new ArrayList<>();
    for (Policy policy : Policy.values()) {
      Loss loss = Loss.of(policy, directory(), arguments);
      losses.add(loss);
      out.printf(
          "   %-18s%14d%12d%14s%12s%n",
          policy.title(),
          loss.acknowledged(),
          loss.lost(),
          millis(loss.restart()),
          size(loss.bytes()));
    }
    return losses;
  }

  private List<Recovery> recoveries() throws InterruptedException {
    out.printf(
        "%n2. Time to load %d keys at startup (median of three starts).%n%n", arguments.keys());
    out.printf("   %-18s%s%12s%n", "format", HEADINGS, "files");
    Recovery.Starts empty = Recovery.Starts.of(directory(), Recovery.Form.RDB);
    List<Recovery> recoveries = new ArrayList<>();
    for (Recovery.Form form : Recovery.Form.values()) {
      Path directory = directory();
      Recovery recovery = Recovery.of(form, directory, arguments.keys(), empty);
      recoveries.add(recovery);
      out.printf(
          "   %-18s%s%12s%n",
          form.title(), recovery.starts().times().columns(), size(recovery.bytes()));
      out.printf("   %-18s%s%n", "  processor time", recovery.starts().work().columns());
      if (form == Recovery.Form.RDB) {
        dump = directory;
      }
    }
    return recoveries;
  }

  private void saving() throws InterruptedException {
    out.printf("%n3. The same keys are saved by BGSAVE; two clients read and write.%n%n");
    out.printf("   %-18s%s%n", "", HEADINGS);
    if (dump == null) {
      dump = directory();
      Recovery.write(Recovery.Form.RDB, dump, arguments.keys());
    }
    Saving saving = Saving.of(dump, arguments.keys(), arguments.time());
    out.printf("   %-18s%s%n", "without load", saving.times().columns());
    out.printf("   %-18s%s%n", "p99, no save", saving.without().columns());
    out.printf("   %-18s%s%n", "p99, saving", saving.during().columns());
  }

  private Map<Policy, Boolean> locks() throws InterruptedException {
    out.printf(
        "%n4. A client takes a lock for 30 s. The server is killed and restarted,%n   and a second"
            + " client tries to take the lock.%n%n");
    Map<Policy, Boolean> locks = new EnumMap<>(Policy.class);
    for (Policy policy : Policy.values()) {
      boolean second = LockTest.isGrantedTwice(policy, directory());
      locks.put(policy, second);
      out.printf(
          "   %-18s%s%n",
          policy.title(), second ? "TWO CLIENTS HOLD THE LOCK" : "the lock is still held");
    }
    return locks;
  }

  // ---- figures

  private static String millis(Duration time) {
    return time.toMillis() + " ms";
  }

  private static String size(long bytes) {
    return String.format(Locale.ROOT, "%.1f MB", bytes / MEGA);
  }

  private static String chart(List<Loss> losses, List<Recovery> recoveries) {
    Chart chart = new Chart().group("Acknowledged writes that are gone after kill -9");
    for (Loss loss : losses) {
      chart.bar(
          loss.policy().title(),
          loss.lost(),
          "%d of %d".formatted(loss.lost(), loss.acknowledged()));
    }
    chart.group("Time to read the same keys again");
    for (Recovery recovery : recoveries) {
      chart.bar(
          recovery.form().title(),
          recovery.starts().times().embedded().toMillis(),
          millis(recovery.starts().times().embedded()));
    }
    chart.group("Size of the files with the same keys");
    for (Recovery recovery : recoveries) {
      chart.bar(recovery.form().title(), recovery.bytes(), size(recovery.bytes()));
    }
    return chart.svg();
  }
}
