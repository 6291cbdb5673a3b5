package io.holdfast.server.testing;

import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("ci")
class FreePortIT {

  /** A new process has the sockets of its parent for a moment, also those that are closed since. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void freePort_canBeUsed_whileProcessesAreStarted() throws Exception {
    FutureTask<Void> starting =
        new FutureTask<>(() -> {
          for (int i = 0; i < 200; i++) {
            new ProcessBuilder("true").start().waitFor();
          }
          return null;
        });
    new Thread(starting, "starts-processes").start();

    assertThatNoException().isThrownBy(() -> useFreePorts(1_000));

    starting.get();
  }

  private static void useFreePorts(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      new ServerSocket(FreePort.next(), 1, InetAddress.getLoopbackAddress()).close();
    }
  }
}
