package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.engine.runtime.ContextClassLoaders;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A thread for one step of connecting through an application's client, whose code may block. */
public final class ConnectThread {

  private ConnectThread() {}

  /** Runs the step on a new thread. */
  public static <T> CompletionStage<T> call(Supplier<T> step) {
    return CompletableFuture.supplyAsync(step, ConnectThread::start);
  }

  static void start(Runnable step) {
    Thread thread = new Thread(step, "lock-connect");
    thread.setDaemon(true);
    thread.setContextClassLoader(ContextClassLoaders.forCode(ConnectThread.class));
    thread.start();
  }
}
