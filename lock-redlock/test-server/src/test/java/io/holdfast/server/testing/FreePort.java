package io.holdfast.server.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicInteger;

/** Free ports for servers that cannot choose one themselves. */
public final class FreePort {

  // Below the ephemeral range, so that no other process is given the port before the server binds
  // it. The cluster bus uses the port plus 10000 by default.
  private static final int FIRST = 10_000;
  private static final int COUNT = 10_000;

  // A file with one byte for each port. The JVM that uses a port locks its byte until it exits:
  // otherwise two JVMs could find the same port free before their servers start.
  private static final FileChannel RESERVED = open();

  // Test JVMs that run in parallel start far apart.
  private static final AtomicInteger NEXT =
      new AtomicInteger((int) (ProcessHandle.current().pid() * 331 % COUNT));

  private FreePort() {}

  private static FileChannel open() {
    Path file =
        Path.of(
            System.getProperty("java.io.tmpdir"),
            "holdfast-ports-" + System.getProperty("user.name"));
    try {
      return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns a free loopback port whose bus port is free, too; no other test JVM gets the same one.
   */
  public static int next() {
    while (true) {
      int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
      if (isReserved(port) && isFree(port) && isFree(port + COUNT)) {
        return port;
      }
    }
  }

  private static boolean isReserved(int port) {
    try {
      return RESERVED.tryLock(port, 1, false) != null;
    } catch (OverlappingFileLockException sinceEarlier) {
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Binds the port without listening. A process that another thread starts keeps the socket open
   * for a moment, and on Linux only one that listens would keep the server from the port.
   */
  private static boolean isFree(int port) {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
