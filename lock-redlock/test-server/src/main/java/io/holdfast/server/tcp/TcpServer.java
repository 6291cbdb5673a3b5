package io.holdfast.server.tcp;

import io.holdfast.server.faults.ServerFault;
import io.holdfast.server.host.Dialer;
import io.holdfast.server.host.Host;
import io.holdfast.server.host.RedisLog;
import io.holdfast.server.host.ServerLogger;
import io.holdfast.server.host.Service;
import io.holdfast.server.tcp.tls.Tls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects a service to TCP sockets. Only its event loop thread accesses the service; other threads
 * submit tasks.
 */
public final class TcpServer implements AutoCloseable {

  private static final System.Logger LOG = new ServerLogger(TcpServer.class);
  private static final int READ_BUFFER = 64 * 1024;

  // Selector timeouts have a resolution of a millisecond; for shorter times the loop spins.
  private static final long SHORTEST_WAIT_NANOS = 100_000;

  private static final long LOOK_FOR_END_MILLIS = 100;

  private final Selector selector;
  private final ListeningSockets listeners;
  private final LoopControl control;
  private final ArrayDeque<Connection> withOutput = new ArrayDeque<>();
  private final ArrayDeque<SelectionKey> ready = new ArrayDeque<>();
  private final Consumer<SelectionKey> found = ready::add;
  private final ByteBuffer buffer = ByteBuffer.allocate(READ_BUFFER);
  private final PartitionedPorts cuts = new PartitionedPorts();
  private final SystemHost host;
  private final Supplier<Tls> tls;
  private final Thread thread;
  private final Watchdog watchdog;
  private volatile @Nullable Service service;

  /** A thread that runs the service: the event loop, or another one for which the loop waits. */
  final class ServiceThread extends Thread {

    ServiceThread(String name, long stackBytes, Runnable body) {
      super(null, body, name, stackBytes);
      setDaemon(true);
    }

    private TcpServer server() {
      return TcpServer.this;
    }
  }

  /**
   * Opens the sockets; clients are served after {@link #begin}.
   *
   * @param name part of the thread's name
   * @param endpoints where to listen; port zero means any free port
   * @param tls supplies the TLS settings for connections to other servers when they are needed
   * @throws IOException if an address is in use or does not belong to this machine
   */
  public TcpServer(String name, List<Endpoint> endpoints, Supplier<Tls> tls) throws IOException {
    this.tls = tls;
    selector = Selector.open();
    control = new LoopControl(selector::wakeup);
    listeners = new ListeningSockets(selector, found);
    host = new SystemHost(this);
    try {
      listeners.add(endpoints);
    } catch (IOException e) {
      closeSockets();
      throw e;
    }
    thread = new ServiceThread("holdfast-server-" + name, 0, this::serve);
    watchdog = new Watchdog(this, thread);
  }

  /** Loads the selector provider in advance, because the JDK searches the class path for others. */
  public static void prepare() {
    SelectorProvider.provider();
  }

  /** Returns the host for the service that will run here. */
  public Host host() {
    return host;
  }

  /** Returns the endpoints with their actual ports. */
  public List<Endpoint> endpoints() {
    return listeners.endpoints();
  }

  /**
   * Starts to serve: runs the task first and waits for its result.
   *
   * @throws IllegalStateException if the caller is interrupted
   */
  public <T> T begin(Service served, Supplier<T> task) {
    service = served;
    Future<T> result = control.submit(task);
    thread.start();
    return LoopControl.resultOf(result);
  }

  /** Listens for a service on another port of all addresses; returns the port. */
  int listen(int port, Service other) throws IOException {
    return listeners.add(port, other);
  }

  /**
   * Replaces the listening addresses; connections stay open. For the server's thread only.
   *
   * @throws IOException if one of them is in use or does not belong to this machine; then nothing
   *     has changed
   */
  public void rebind(List<Endpoint> endpoints) throws IOException {
    listeners.replace(endpoints);
  }

  /** Registers a listener for the process ID of each child process. */
  public void onChild(LongConsumer told) {
    host.onChild(told);
  }

  /** Returns the port of the first TCP address, or zero if there is none. */
  public int port() {
    return listeners.port();
  }

  /**
   * Runs the task on the server's thread and waits for its result, even if the server is stopped.
   *
   * @throws IllegalStateException if the caller is interrupted, or an error has ended the server
   */
  public <T> T call(Supplier<T> task) {
    return isOnServiceThread() ? task.get() : control.call(task);
  }

  private boolean isOnServiceThread() {
    return Thread.currentThread() instanceof ServiceThread current && current.server() == this;
  }

  /**
   * Reports each time that the server's thread does a single thing for too long. For the server's
   * thread only.
   *
   * @param millis the time limit; zero for none
   * @param report receives the stack trace, on another thread
   */
  public void watch(long millis, Consumer<StackTraceElement[]> report) {
    watchdog.watch(millis, report);
  }

  /** Returns whether the thread runs and is not stopped. */
  public boolean isServing() {
    return thread.isAlive() && !control.hasEnded() && !control.isClosing() && !control.isPaused();
  }

  /** Returns the service. Use it only within {@link #call}. */
  public Service service() {
    return Objects.requireNonNull(service);
  }

  /**
   * Runs the task on the server's thread when its current task is done; drops it if the server has
   * ended.
   */
  void execute(Runnable task) {
    control.execute(task);
  }

  /**
   * Stops the server's thread like SIGSTOP stops a process: connections stay open, but it does not
   * reply, and its clock continues. Returns when the thread has stopped. Has no effect if the
   * server is already stopped or closed.
   *
   * @throws IllegalStateException if the caller is interrupted; the server still stops
   */
  public void stop() {
    control.pause();
  }

  /** Continues after {@link #stop()}. */
  public void resume() {
    control.resume();
  }

  /** Sets the server's clocks forward and, unless it is stopped, runs what has become due. */
  public void advance(Duration time) {
    call(() -> {
      host.advance(time);
      if (isServing()) {
        host.runDueTimers();
      }
      return true;
    });
  }

  /** Returns whether the thread is to end. */
  boolean isStopping() {
    return control.isClosing();
  }

  /** Waits while the server is stopped, in the middle of a long command. */
  void pauseInsideCommand() {
    control.pauseInsideCommand();
  }

  /** Returns the TLS settings for connections to other servers. */
  Tls tls() {
    return tls.get();
  }

  /** Opens a connection to another server; see {@link Host#dial}. */
  void dial(String address, int port, Dialer dialer) {
    if (cuts.concern(port)) {
      cuts.postpone(() -> dial(address, port, dialer));
    } else {
      new PendingConnect(this, dialer, new InetSocketAddress(address, port)).begin(selector);
    }
  }

  /** Blocks only the connections that this server has opened to these loopback ports. */
  public void cut(Set<Integer> ports) {
    callUnlessEnded(() -> cuts.set(ports, selector.keys()));
  }

  /** Applies a fault of the clocks or the disk. Other faults have no effect here. */
  public void inject(ServerFault fault) {
    callUnlessEnded(() -> {
      try {
        host.inject(fault);
      } catch (IOException e) {
        throw new UncheckedIOException("Cannot inject '" + fault + "'", e);
      }
    });
  }

  /** Ends a fault of the clocks or the disk. */
  public void heal(ServerFault fault) {
    callUnlessEnded(() -> host.heal(fault));
  }

  private void callUnlessEnded(Runnable task) {
    if (thread.isAlive()) {
      call(() -> {
        if (selector.isOpen()) {
          task.run();
        }
        return true;
      });
    }
  }

  /** Blocks the new connection if a partition began while it was connecting. */
  void holdIfCut(Connection connection) {
    if (cuts.concern(connection.dialledPort())) {
      connection.hold(true);
    }
  }

  void hasOutput(Connection connection) {
    withOutput.add(connection);
  }

  // ---- the event loop

  private void serve() {
    Throwable failure = null;
    try {
      control.runTasks();
      while (!control.isClosing()) {
        takeTurn();
      }
      endConnections();
      closeSockets();
      host.runLastDuties();
    } catch (RuntimeException | Error e) {
      failure = e;
      throw e;
    } finally {
      release(failure);
    }
  }

  /** Also runs after an error, so that no client, caller or other server waits for this one. */
  private void release(@Nullable Throwable failure) {
    try {
      closeSockets();
    } finally {
      try {
        host.close();
      } finally {
        control.end(failure);
      }
    }
  }

  private void takeTurn() {
    try {
      turn(host.nanosToNextTimer());
    } catch (IOException | RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "Event loop iteration failed, continuing", e);
    }
  }

  private void endConnections() {
    for (SelectionKey key : selector.keys()) {
      if (key.attachment() instanceof Connection connection) {
        connection.end();
      }
    }
  }

  private void turn(long waitNanos) throws IOException {
    if (control.hasTasks() || (waitNanos >= 0 && waitNanos < SHORTEST_WAIT_NANOS)) {
      selector.selectNow(found);
    } else if (waitNanos < 0) {
      selector.select(found);
    } else {
      // A timer must not fire early, so the time is rounded up.
      selector.select(found, (waitNanos + 999_999) / 1_000_000);
    }
    serveReady();
    control.runTasks();
    if (host.nanosToNextTimer() == 0) {
      flush(); // Sends the replies first, so that clients do not wait for background work.
      host.runDueTimers();
    }
    flush();
  }

  /** Serves all ready connections one after another. A long script may call this again. */
  private void serveReady() {
    for (SelectionKey key = ready.poll(); key != null; key = ready.poll()) {
      serveKey(key);
    }
  }

  private void serveKey(SelectionKey key) {
    if (key.attachment() instanceof Connection connection) {
      try {
        if (key.isValid() && key.isReadable()) {
          connection.read(buffer);
        }
        if (key.isValid() && key.isWritable()) {
          connection.writable();
        }
      } catch (IOException e) {
        connection.end();
      }
    } else if (key.attachment() instanceof PendingConnect dialing) {
      dialing.finish(key);
      flush();
    } else if (key.isValid() && key.attachment() instanceof ListeningSocket listener) {
      acceptAll(listener);
    }
  }

  /** Accepts all pending connections: requests of other clients may already refer to them. */
  private void acceptAll(ListeningSocket listener) {
    try {
      for (SocketChannel next = listener.channel().accept();
          next != null;
          next = listener.channel().accept()) {
        accept(listener, next);
      }
      flush();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "A connection ended before it was accepted", e);
    }
  }

  private void accept(ListeningSocket listener, SocketChannel channel) {
    try {
      channel.configureBlocking(false);
      Connection connection =
          Connection.over(this, channel, channel.register(selector, SelectionKey.OP_READ));
      RedisLog.VERBOSE.log("Accepted " + connection.address());
      connection.begin(listener.connect(connection, service()));
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "A connection ended before it was accepted", e);
    }
  }

  private void flush() {
    host.endTurn();
    for (Connection next = withOutput.poll(); next != null; next = withOutput.poll()) {
      try {
        next.flush();
      } catch (IOException e) {
        next.end();
      }
    }
  }

  /**
   * Sends the pending output of one connection, and waits for its next request. All others must
   * wait.
   */
  void serveOnly(Connection connection, SocketChannel channel) {
    try (Selector own = Selector.open()) {
      connection.flush();
      channel.register(own, SelectionKey.OP_READ);
      while (!control.isClosing() && own.select(LOOK_FOR_END_MILLIS) == 0) {
        control.pauseInsideCommand();
        connection.flush(); // The rest of an output that was too large for one write.
      }
      connection.read(buffer);
    } catch (IOException | ClosedSelectorException e) {
      connection.end();
    }
    if (control.isClosing()) {
      connection.end();
    }
  }

  /** Serves other connections during a long command; see {@link Host#pollWhileBusy()}. */
  void pollWhileBusy(boolean waits) {
    control.pauseInsideCommand();
    try {
      if (waits) {
        selector.select(found, LOOK_FOR_END_MILLIS);
      } else {
        selector.selectNow(found);
      }
      serveReady();
      flush();
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.ERROR,
          "Polling for input during a long command failed, continuing",
          e);
    }
  }

  // ---- shutdown

  private void closeSockets() {
    if (selector.isOpen()) {
      selector.keys().forEach(key -> closeQuietly(key.channel()));
      closeQuietly(selector);
    }
  }

  static void closeQuietly(AutoCloseable closeable) {
    try {
      closeable.close();
    } catch (Exception e) {
      LOG.log(System.Logger.Level.DEBUG, "Closing failed", e);
    }
  }

  /**
   * Closes all connections and ends the thread. Waits for its end, unless the caller is
   * interrupted; then the thread ends a moment later.
   */
  @Override
  public void close() {
    control.close();
    if (isOnServiceThread()) {
      return;
    }
    if (service == null) {
      release(null);
    }
    boolean interrupted = Thread.interrupted();
    try {
      thread.join();
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
