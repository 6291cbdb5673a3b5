package io.holdfast.lock.spring.internal.reactive;

import io.holdfast.lock.engine.runtime.ContextClassLoaders;
import io.holdfast.lock.spring.internal.method.LockOperation;
import java.util.concurrent.Executor;
import reactor.core.scheduler.Schedulers;

/**
 * Continues a reactive call on one of Reactor's threads that may block, with the application's
 * class loader. The whole JVM shares these threads, and each has inherited the loader of whichever
 * thread has started it.
 */
record ReactiveExecutor(LockOperation operation) implements Executor {

  @Override
  public void execute(Runnable task) {
    ClassLoader loader = ContextClassLoaders.forCode(operation.method().type());
    Schedulers.boundedElastic().schedule(ContextClassLoaders.with(loader, task));
  }
}
