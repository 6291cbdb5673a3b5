package io.holdfast.examples.persistencelab;

import io.holdfast.examples.launch.WorkerThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients that write increasing numbers, each to its own key, until the server is killed. Each
 * remembers its last acknowledged number.
 */
final class WriteLoad {

  /** One writing client. */
  private final class Writer {

    private final Connection connection;
    private final String key;
    private volatile long acknowledged;

    Writer(int number, int port) throws IOException {
      this.connection = new Connection(port);
      this.key = "writer:" + number;
    }

    void run() {
      try {
        for (long next = 1; ; next++) {
          String reply = connection.command("SET", key, Long.toString(next));
          if (!reply.equals("+OK")) {
            throw new LabException("the server refused a write: " + reply);
          }
          acknowledged = next;
        }
      } catch (IOException e) {
        if (!isServerKilled) {
          throw new LabException("a write failed before the server was killed", e);
        }
      } finally {
        connection.close();
      }
    }
  }

  private final List<Writer> writers = new ArrayList<>();
  private volatile boolean isServerKilled;

  /** Runs that number of clients for a while, then kills the server under this load. */
  WriteLoad(ServerProcess server, int clients, Duration time) throws InterruptedException {
    try {
      for (int i = 0; i < clients; i++) {
        writers.add(new Writer(i, server.port()));
      }
    } catch (IOException e) {
      throw new LabException("cannot connect", e);
    }
    WorkerThreads threads = new WorkerThreads();
    writers.forEach(writer -> threads.start(writer.key, writer::run));
    Thread.sleep(time.toMillis());
    isServerKilled = true;
    server.kill();
    threads.join(Connection.TIMEOUT.multipliedBy(2));
  }

  /** The number of acknowledged writes. */
  long acknowledged() {
    return writers.stream().mapToLong(writer -> writer.acknowledged).sum();
  }

  /** The number of acknowledged writes that the server has lost. */
  long lost(ServerProcess server) {
    long lost = 0;
    try (Connection connection = new Connection(server.port())) {
      for (Writer writer : writers) {
        String kept = connection.command("GET", writer.key);
        lost += Math.max(0, writer.acknowledged - (kept.equals("$-1") ? 0 : Long.parseLong(kept)));
      }
    } catch (IOException e) {
      throw new LabException("cannot read the remaining keys", e);
    }
    return lost;
  }
}
