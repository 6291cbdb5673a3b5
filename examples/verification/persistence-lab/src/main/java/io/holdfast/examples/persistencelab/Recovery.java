package io.holdfast.examples.persistencelab;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * How long a start takes with files that hold the same keys, and how large the files are.
 *
 * @param form the format of the files
 * @param starts the cost of a start, minus that of an empty server
 * @param bytes the size of the files
 */
record Recovery(Form form, Starts starts, long bytes) {

  private static final int ROUNDS = 3;
  private static final int BATCH_SIZE = 1_000;
  private static final String VALUE = "a value of some fifty letters, as many a cache has it";

  /**
   * The cost of a start.
   *
   * @param times until the first answer
   * @param work the processor time until then, which other load on the machine hardly affects
   */
  record Starts(Figures times, Figures work) {

    static Starts of(Path dir, Form form) throws InterruptedException {
      Map<Program, List<Start>> all = Figures.measure(ROUNDS, program -> start(program, dir, form));
      return new Starts(Figures.medians(all, Start::time), Figures.medians(all, Start::work));
    }

    private static Start start(Program program, Path dir, Form form) throws InterruptedException {
      try (ServerProcess server = new ServerProcess(program, dir, form.directives())) {
        return new Start(server.startTime(), server.processorTime());
      }
    }

    Starts minus(Starts others) {
      return new Starts(times.minus(others.times), work.minus(others.work));
    }
  }

  private record Start(Duration time, Duration work) {}

  /** The formats of persistence files. */
  enum Form {
    RDB("RDB", "no", "no"),
    AOF("AOF, commands", "yes", "no"),
    MIXED("AOF, RDB head", "yes", "yes");

    private final String title;
    private final String appendOnly;
    private final String preamble;

    Form(String title, String appendOnly, String preamble) {
      this.title = title;
      this.appendOnly = appendOnly;
      this.preamble = preamble;
    }

    String title() {
      return title;
    }

    List<String> directives() {
      return List.of(
          "--appendonly",
          appendOnly,
          "--appendfsync",
          "no",
          "--aof-use-rdb-preamble",
          preamble,
          "--auto-aof-rewrite-percentage",
          "0",
          "--save",
          "");
    }
  }

  /**
   * Writes the keys with the embedded server in that format, and measures each program reading
   * them.
   */
  static Recovery of(Form form, Path dir, int keys, Starts emptyStarts)
      throws InterruptedException {
    long bytes = write(form, dir, keys);
    return new Recovery(form, Starts.of(dir, form).minus(emptyStarts), bytes);
  }

  /**
   * Writes the keys with the embedded server in that format; returns the size of the files in
   * bytes.
   */
  static long write(Form form, Path dir, int keys) throws InterruptedException {
    try (ServerProcess server = new ServerProcess(Program.THIS, dir, form.directives());
        Connection connection = new Connection(server.port())) {
      write(connection, keys);
      if (form == Form.RDB) {
        connection.command("SAVE");
      } else if (form == Form.MIXED) {
        rewrite(connection);
      }
      return server.bytes();
    } catch (IOException e) {
      throw new LabException("cannot write the keys", e);
    }
  }

  private static void write(Connection connection, int keys) throws IOException {
    for (int done = 0; done < keys; done += BATCH_SIZE) {
      ByteArrayOutputStream requests = new ByteArrayOutputStream();
      for (int i = done; i < done + BATCH_SIZE; i++) {
        Connection.append(requests, "SET", "key:" + i, VALUE);
      }
      connection.pipeline(requests, BATCH_SIZE);
    }
  }

  private static void rewrite(Connection connection) throws IOException, InterruptedException {
    connection.command("BGREWRITEAOF");
    while (!connection.command("INFO", "persistence").contains("aof_rewrites:1")) {
      Thread.sleep(10);
    }
  }
}
