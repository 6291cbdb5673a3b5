package io.holdfast.lock.redis.testing;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/**
 * Lists and reports omit the details of a client that does not reply within half a second. On a
 * busy machine that can happen to any client.
 */
public final class LateReplies {

  private LateReplies() {}

  /** Sends the request immediately, repeats it until its result is complete, and returns that. */
  public static <T> T repeatUntil(Callable<T> request, Predicate<T> isComplete) {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .until(request, isComplete);
  }
}
