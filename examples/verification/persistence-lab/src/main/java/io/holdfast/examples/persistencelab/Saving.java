package io.holdfast.examples.persistencelab;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/**
 * How long a background save takes, and how it affects the latency of clients.
 *
 * @param times of a save without load
 * @param without the 99th percentile of the latency while no save runs
 * @param during the 99th percentile of the latency while saves run one after the other
 */
record Saving(Figures times, Figures without, Figures during) {

  private static final int ROUNDS = 3;
  private static final long POLL_INTERVAL_MILLIS = 2;

  /** Measures each program with the keys of the dump in that directory. */
  static Saving of(Path dir, int keys, Duration time) throws InterruptedException {
    Map<Program, Duration> times = new EnumMap<>(Program.class);
    Map<Program, Duration> without = new EnumMap<>(Program.class);
    Map<Program, Duration> during = new EnumMap<>(Program.class);
    for (Program program : Program.available()) {
      try (ServerProcess server = new ServerProcess(program, dir, Recovery.Form.RDB.directives());
          Connection connection = new Connection(server.port())) {
        Duration[] saves = new Duration[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
          saves[i] = save(connection);
        }
        times.put(program, Figures.median(saves));
        rest(server, keys, time); // Warms up.
        Duration[] withoutLoad = new Duration[ROUNDS];
        Duration[] whileSaving = new Duration[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) { // In turn, so that both have the same weather.
          withoutLoad[i] = rest(server, keys, time.dividedBy(ROUNDS));
          whileSaving[i] = save(server, connection, keys, time.dividedBy(ROUNDS));
        }
        without.put(program, Figures.median(withoutLoad));
        during.put(program, Figures.median(whileSaving));
      } catch (IOException e) {
        throw new LabException("cannot save", e);
      }
    }
    return new Saving(new Figures(times), new Figures(without), new Figures(during));
  }

  /** The 99th percentile of the latency while no save runs. */
  private static Duration rest(ServerProcess server, int keys, Duration time)
      throws IOException, InterruptedException {
    return LoadClient.percentile(server.port(), keys, () -> Thread.sleep(time.toMillis()));
  }

  /** The 99th percentile of the latency while saves run one after the other. */
  private static Duration save(ServerProcess server, Connection connection, int keys, Duration time)
      throws IOException, InterruptedException {
    return LoadClient.percentile(
        server.port(),
        keys,
        () -> {
          long began = System.nanoTime();
          while (System.nanoTime() - began < time.toNanos()) {
            save(connection);
          }
        });
  }

  private static Duration save(Connection connection) throws IOException, InterruptedException {
    long began = System.nanoTime();
    String reply = connection.command("BGSAVE");
    if (!reply.startsWith("+")) {
      throw new IOException(reply);
    }
    while (connection.command("INFO", "persistence").contains("rdb_bgsave_in_progress:1")) {
      Thread.sleep(POLL_INTERVAL_MILLIS);
    }
    return Duration.ofNanos(System.nanoTime() - began);
  }
}
