package io.holdfast.lock.redis.testing;

import io.holdfast.lock.redis.internal.script.Inbox;
import io.holdfast.lock.redis.internal.script.ServerProfile;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** An inbox that receives messages from the test. */
public final class ScriptedInbox implements Inbox {

  private final List<String> closed;
  public Consumer<String> onMessage = message -> {};
  public Runnable onSubscribed = () -> {};
  public CompletableFuture<Void> caughtUp = CompletableFuture.completedFuture(null);

  public ScriptedInbox(List<String> closed) {
    this.closed = closed;
  }

  @Override
  public String channel() {
    return "holdfast:inbox:test";
  }

  @Override
  public void listen(ServerProfile profile, Consumer<String> message, Runnable subscribed) {
    onMessage = message;
    onSubscribed = subscribed;
  }

  @Override
  public CompletionStage<?> catchUp() {
    return caughtUp;
  }

  @Override
  public void close() {
    closed.add("inbox");
  }
}
