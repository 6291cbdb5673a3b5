package io.holdfast.lock.spring.core.holder;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.kotlin.LocksKt;
import kotlin.Unit;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.BuildersKt;
import org.junit.jupiter.api.Tag;
import org.springframework.context.ApplicationContext;

/** Holds locks with Kotlin's {@code withLock}. */
@Tag("slow")
class KotlinHolderTest extends HolderContract {

  @Override
  Way way(ApplicationContext context) {
    LockClient client = context.getBean(LockClient.class);
    return (name, work) -> withLock(client.lock(name, LockClientHolderTest.OPTIONS), work);
  }

  /** In Kotlin: {@code runBlocking { lock.withLock { work.run() } }}. */
  static void withLock(DistributedLock lock, Runnable work) throws InterruptedException {
    BuildersKt.<Unit>runBlocking(
        EmptyCoroutineContext.INSTANCE,
        (outer, caller) ->
            LocksKt.<Unit>withLock(
                lock,
                (inner, lease, block) -> {
                  work.run();
                  return Unit.INSTANCE;
                },
                caller));
  }
}
