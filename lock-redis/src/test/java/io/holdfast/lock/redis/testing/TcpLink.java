package io.holdfast.lock.redis.testing;

import io.holdfast.server.testing.FreePort;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A port in front of a server that fails as a host does. Unlike {@code FaultyRedis}, it can also
 * refuse or ignore an attempt to connect, and needs no firewall for that.
 */
public final class TcpLink implements AutoCloseable {

  /** How the server is away. */
  public enum Failure {
    REFUSES_CONNECTIONS,
    ACCEPTS_AND_CLOSES,
    /**
     * Open connections stay silent even after {@link #heal}, as they do for minutes when TCP has
     * backed off. Attempts to connect get no reply, because the queue of the port is full.
     */
    DROPS_PACKETS
  }

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final int port = FreePort.next();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Set<Socket> silent = ConcurrentHashMap.newKeySet();
  private final List<Socket> queued = new ArrayList<>();
  private final AtomicInteger accepted = new AtomicInteger();
  private volatile int serverPort;
  private volatile boolean isClosing;
  private ServerSocket listener;
  private Thread acceptor;

  /** Starts to forward connections to a loopback port, on which nothing has to listen yet. */
  public TcpLink(int serverPort) throws IOException {
    this.serverPort = serverPort;
    listen();
  }

  public int port() {
    return port;
  }

  public String uri() {
    return "redis://127.0.0.1:" + port;
  }

  /** Returns how many connections were accepted so far. */
  public int accepted() {
    return accepted.get();
  }

  /** Begins an outage. */
  public void fail(Failure failure) throws IOException, InterruptedException {
    if (failure == Failure.ACCEPTS_AND_CLOSES) {
      isClosing = true;
    } else {
      listener.close();
      acceptor.join();
    }
    if (failure == Failure.DROPS_PACKETS) {
      listener = bind(1);
      silent.addAll(sockets);
      fillQueue();
    } else {
      sockets.forEach(TcpLink::close);
    }
  }

  /** Gives this address to another server, and closes the connections to the former server. */
  public void reassign(int otherPort) {
    serverPort = otherPort;
    List.copyOf(sockets).forEach(TcpLink::close);
  }

  /** Ends the outage. */
  public void heal() throws IOException, InterruptedException {
    listener.close();
    acceptor.join();
    isClosing = false;
    listen();
  }

  private ServerSocket bind(int queueLength) throws IOException {
    ServerSocket bound = new ServerSocket();
    bound.setReuseAddress(true);
    bound.bind(new InetSocketAddress(LOOPBACK, port), queueLength);
    return bound;
  }

  private void fillQueue() throws IOException {
    try {
      while (true) {
        Socket socket = new Socket();
        queued.add(socket);
        socket.connect(new InetSocketAddress(LOOPBACK, port), 100);
      }
    } catch (SocketTimeoutException full) {
      // The kernel now ignores further attempts.
    }
  }

  private void listen() throws IOException {
    ServerSocket bound = bind(100);
    listener = bound;
    acceptor =
        start(() -> {
          while (!bound.isClosed()) {
            accept(bound);
          }
        });
  }

  private void accept(ServerSocket bound) {
    Socket server = new Socket();
    Socket client = server;
    try {
      client = bound.accept();
      accepted.incrementAndGet();
      sockets.addAll(List.of(client, server));
      if (!isClosing) {
        server.connect(new InetSocketAddress(LOOPBACK, serverPort));
        forward(client, server);
        forward(server, client);
        return;
      }
    } catch (IOException closed) {
      // The client sees what it would see behind a proxy.
    }
    end(client, server);
  }

  private void forward(Socket from, Socket to) throws IOException {
    to.setTcpNoDelay(true);
    InputStream in = from.getInputStream();
    start(() -> {
      byte[] buffer = new byte[8_192];
      try {
        for (int length; (length = in.read(buffer)) >= 0; ) {
          if (!silent.contains(from)) {
            to.getOutputStream().write(buffer, 0, length);
          }
        }
      } catch (IOException closed) {
        // Ends like a connection that was closed in order.
      }
      end(from, to);
    });
  }

  private void end(Socket one, Socket other) {
    for (Socket socket : List.of(one, other)) {
      close(socket);
      sockets.remove(socket);
      silent.remove(socket);
    }
  }

  private static Thread start(Runnable task) {
    Thread thread = new Thread(task, "tcp-link");
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  private static void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException ignored) {
      // Nothing is left to do with it.
    }
  }

  @Override
  public void close() {
    close(listener);
    queued.forEach(TcpLink::close);
    sockets.forEach(TcpLink::close);
  }
}
