package io.holdfast.examples.persistencelab;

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
  private static final class Writer extends Thread {

    private final Connection connection;
    private final String key;
    private volatile long acknowledged;

    Writer(int number, int port) throws IOException {
      super("writer-" + number);
      this.connection = new Connection(port);
      this.key = "writer:" + number;
      setDaemon(true);
    }

    @Override
    public void run() {
      try {
        for (long next = 1; ; next++) {
          if (!connection.command("SET", key, Long.toString(next)).equals("+OK")) {
            return;
          }
          acknowledged = next;
        }
      } catch (IOException e) {
        // Expected: the server was killed.
      } finally {
        connection.close();
      }
    }
  }

  private final List<Writer> writers = new ArrayList<>();

  /** Runs that number of clients for a while, then kills the server under this load. */
  WriteLoad(ServerProcess server, int clients, Duration time) throws InterruptedException {
    try {
      for (int i = 0; i < clients; i++) {
        writers.add(new Writer(i, server.port()));
      }
    } catch (IOException e) {
      throw new LabException("cannot connect", e);
    }
    writers.forEach(Thread::start);
    writers.get(0).join(time.toMillis());
    server.kill();
    for (Writer writer : writers) {
      writer.join();
    }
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
