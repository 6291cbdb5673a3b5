package io.holdfast.lock.spring.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_SUPPORTS;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.internal.call.CallFixture;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The order of lock and commit, if the caller has begun the transaction, and that is permitted. */
class KeptLeasesTest extends CallFixture {

  static class Methods {
    @DistributedLock(name = "lock", key = "#{#keys}", allowInTransaction = true)
    public void mutex(List<String> keys, Runnable body) {
      body.run();
    }
  }

  private final Methods methods = proxy(new Methods());

  private Runnable mutex(String keys, Runnable... steps) {
    return () -> methods.mutex(keys(keys), all(steps));
  }

  @Test
  void locks_areReleasedAfterTheCommit() {
    inTransaction(mutex("a"), mutex("b"));

    assertThat(ends).containsExactly("commit ab");
    assertAllReleased();
  }

  @Test
  void locks_areReleasedAfterTheRollback() {
    assertThatThrownBy(() -> inTransaction(mutex("a", FAILING))).hasMessage("planned");

    assertThat(ends).containsExactly("rollback a");
    assertAllReleased();
  }

  @Test
  void lock_isHeldBeyondTheCallThatAcquiredItAndTheOneAroundIt() {
    inTransaction(mutex("a", mutex("ab")));

    assertThat(ends).containsExactly("commit ab");
  }

  @Test
  void laterCall_sharesEachLockOfTheTransaction() {
    inTransaction(mutex("ab"), mutex("b"), mutex("c", mutex("a")));

    assertThat(ends).containsExactly("commit abc");
    assertAllReleased();
  }

  @Test
  void innerTransaction_sharesTheLocksOfTheOuterOne_andReleasesOnlyItsOwn() {
    inTransaction(mutex("a"), () -> inTransaction(mutex("b"), mutex("a")), mutex("c"));

    assertThat(ends).containsExactly("commit ab", "commit ac");
    assertAllReleased();
  }

  @Test
  void call_inAScopeWithoutATransaction_releasesAtItsEnd() {
    with(PROPAGATION_SUPPORTS, mutex("a"), holds(""));
  }

  @Test
  void call_afterTheCompletion_releasesAtItsEnd() {
    List<String> seen = new ArrayList<>();

    inTransaction(afterCompletion(all(mutex("a", () -> seen.add(held())), () -> seen.add(held()))));

    assertThat(seen).containsExactly("a", "");
  }

  @Test
  void callback_fromBeforeTheLock_stillSharesIt() {
    List<String> seen = new ArrayList<>();

    inTransaction(afterCompletion(mutex("a", () -> seen.add(held()))), mutex("a"));

    assertThat(seen).containsExactly("a");
    assertAllReleased();
  }

  /** The checks for mistakes refuse a commit in this way. */
  @Test
  void partOfTheRecord_thatThrowsBeforeTheCommit_rollsBackUnderTheLock() {
    class Refusal implements TransactionRecord.Part {
      @Override
      public void beforeCommit() {
        FAILING.run();
      }
    }
    Runnable refusal = () -> TransactionRecord.current().part(Refusal.class, Refusal::new);

    assertThatThrownBy(() -> inTransaction(mutex("a"), refusal)).hasMessage("planned");

    assertThat(ends).containsExactly("rollback a");
  }
}
