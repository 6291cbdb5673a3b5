package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.FencingToken;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;

/** What code within a locked method can learn about the locks of its call. */
@Tag("ci")
class HeldLockTest extends LockFixture {

  /** Runs code under a lock. */
  static class Accounts {

    private FencingToken ofEvent = new FencingToken(0);

    @DistributedLock(name = "plain")
    public <T> T plain(Supplier<T> body) {
      return body.get();
    }

    @DistributedLock(name = "account", key = "#{#ids}", fenced = true)
    public <T> T fenced(List<String> ids, Supplier<T> body) {
      return body.get();
    }

    @DistributedLock(name = "plain", fenced = false)
    public <T> T unfenced(Supplier<T> body) {
      return body.get();
    }

    @DistributedLock(name = "token")
    public List<FencingToken> tokens(FencingToken parameter) {
      return List.of(parameter, FencingToken.current());
    }

    @EventListener
    @DistributedLock(name = "event")
    public void onEvent(String event) {
      ofEvent = FencingToken.current();
    }

    public FencingToken ofEvent() {
      return ofEvent;
    }
  }

  /** A method that cannot be fenced. */
  static class FencedReader {

    @DistributedLock(name = "book", kind = LockKind.READ, fenced = true)
    public void read() {}
  }

  @Test
  void current_outsideOfALockedMethod_isEmpty() {
    assertThat(HeldLock.current()).isEmpty();
  }

  @Test
  void current_namesEachLockOfTheCall() {
    run(accounts ->
        assertThat(accounts.fenced(List.of("1", "2"), HeldLock::current))
            .extracting(HeldLock::name)
            .containsExactly("account:1", "account:2"));
  }

  @Test
  void current_hasTheFencingTokenOfEachLock() {
    run(accounts ->
        assertThat(accounts.fenced(List.of("1", "2"), HeldLock::current))
            .allSatisfy(lock -> assertThat(lock.fencingToken()).isPositive()));
  }

  @Test
  void current_inANestedCall_hasTheInnermostLockFirst() {
    run(accounts ->
        assertThat(accounts.fenced(List.of("1"), () -> accounts.plain(() -> HeldLock.current())))
            .extracting(HeldLock::name, HeldLock::fenced)
            .containsExactly(tuple("plain", false), tuple("account:1", true)));
  }

  @Test
  void fencedAttribute_reachesTheLock() {
    run(accounts ->
        assertThat(accounts.unfenced(HeldLock::current))
            .extracting(HeldLock::fenced)
            .containsExactly(false));
  }

  @Test
  void fencedReadLock_failsAtStartup() {
    application()
        .withBean(NoDatabases.class)
        .withBean(FencedReader.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("several calls can hold its READ lock at once"));
  }

  @Test
  void currentToken_isThatOfTheParameter() {
    run(accounts -> {
      List<FencingToken> tokens = accounts.tokens(new FencingToken(0));
      assertThat(tokens.get(1)).isEqualTo(tokens.get(0));
    });
  }

  @Test
  void currentToken_inAnEventListener_isAvailable() {
    application()
        .withBean(NoDatabases.class)
        .withBean(Accounts.class)
        .run(context -> {
          ApplicationEventPublisher publisher = context;
          publisher.publishEvent("closed");
          assertThat(context.getBean(Accounts.class).ofEvent().value()).isPositive();
        });
  }

  @Test
  void currentToken_outsideOfALockedMethod_fails() {
    assertThatThrownBy(FencingToken::current)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("No @DistributedLock method runs on this thread");
  }

  private static void run(Consumer<Accounts> test) {
    application()
        .withBean(NoDatabases.class)
        .withBean(Accounts.class)
        .run(context -> test.accept(context.getBean(Accounts.class)));
  }
}
