package io.holdfast.server.tcp;

import io.holdfast.server.host.Child;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** A sleeping process. If a signal ends it, a callback on the server's thread reports that. */
final class PlaceholderProcess implements Child {

  private static final int SIGNALLED = 128;

  private final Process process;
  private final CompletableFuture<Void> told;
  private volatile boolean unwanted;

  PlaceholderProcess(Process process, TcpServer server, IntConsumer killed) {
    this.process = process;
    this.told =
        process
            .onExit()
            .thenAccept(done -> {
              if (!unwanted && done.exitValue() > SIGNALLED) {
                server.execute(() -> killed.accept(done.exitValue() - SIGNALLED));
              }
            });
  }

  @Override
  public long pid() {
    return process.pid();
  }

  @Override
  public void end() {
    unwanted = true;
    told.cancel(false);
    process.destroyForcibly();
  }
}
