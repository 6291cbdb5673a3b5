package io.holdfast.examples.benchmarks;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * A proxy on loopback that adds a fixed time to each round trip, as a network does. It holds back
 * the replies, and goes on reading meanwhile, so pipelined replies do not wait for each other.
 *
 * <p>The proxy is a separate process, so that its CPU time does not count as the clients'.
 */
final class DelayProxy {

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int BUFFER_BYTES = 64 * 1024;

  private DelayProxy() {}

  /**
   * Bytes from the server.
   *
   * @param bytes none if the server has closed the connection
   * @param dueAtNanos when the client gets them
   */
  @SuppressWarnings("ArrayRecordComponent") // Chunks are never compared or shared.
  private record Chunk(byte[] bytes, long dueAtNanos) {}

  @FunctionalInterface
  private interface Transfer {
    void run() throws IOException, InterruptedException;
  }

  /** Runs until it is killed. The arguments are its port, the server's port, and the delay. */
  public static void main(String[] args) throws IOException {
    int serverPort = Integer.parseInt(args[1]);
    long delayNanos = Duration.parse(args[2]).toNanos();
    try (ServerSocket listener = new ServerSocket(Integer.parseInt(args[0]), 128, LOOPBACK)) {
      System.out.println(ServerProcess.READY);
      while (true) {
        connect(listener.accept(), new Socket(LOOPBACK, serverPort), delayNanos);
      }
    }
  }

  private static void connect(Socket client, Socket server, long delayNanos) throws IOException {
    client.setTcpNoDelay(true);
    server.setTcpNoDelay(true);
    BlockingQueue<Chunk> replies = new LinkedBlockingQueue<>();
    start("requests", server, () -> forward(client.getInputStream(), server.getOutputStream()));
    start("replies-in", server, () -> receive(server, replies, delayNanos));
    start("replies-out", client, () -> deliver(replies, client.getOutputStream()));
  }

  /** Runs a transfer on its own thread, and then closes the socket, which ends the next one. */
  private static void start(String name, Socket socket, Transfer transfer) {
    Runnable task =
        () -> {
          try (socket) {
            transfer.run();
          } catch (IOException | InterruptedException ignored) {
            // The other end has closed the connection.
          }
        };
    new Thread(task, "delay-proxy-" + name).start();
  }

  private static void forward(InputStream from, OutputStream to) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int count = from.read(buffer); count > 0; count = from.read(buffer)) {
      to.write(buffer, 0, count);
    }
  }

  private static void receive(Socket server, BlockingQueue<Chunk> replies, long delayNanos)
      throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      InputStream from = server.getInputStream();
      for (int count = from.read(buffer); count > 0; count = from.read(buffer)) {
        replies.add(new Chunk(Arrays.copyOf(buffer, count), System.nanoTime() + delayNanos));
      }
    } finally {
      replies.add(new Chunk(new byte[0], System.nanoTime()));
    }
  }

  private static void deliver(BlockingQueue<Chunk> replies, OutputStream to)
      throws IOException, InterruptedException {
    for (Chunk chunk = replies.take(); chunk.bytes().length > 0; chunk = replies.take()) {
      while (chunk.dueAtNanos() - System.nanoTime() > 0) {
        LockSupport.parkNanos(chunk.dueAtNanos() - System.nanoTime());
      }
      to.write(chunk.bytes());
    }
  }
}
