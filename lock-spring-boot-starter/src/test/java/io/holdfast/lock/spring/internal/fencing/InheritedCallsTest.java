package io.holdfast.lock.spring.internal.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.internal.call.CallFixture;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which leases apply to the statements of a thread, during a fenced call and after it. */
class InheritedCallsTest extends CallFixture {

  static class Methods {
    @DistributedLock(name = "lock", key = "#{#keys}", fenced = true, allowInTransaction = true)
    public void fenced(List<String> keys, Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock", key = "#{#keys}", allowInTransaction = true)
    public void unfenced(List<String> keys, Runnable body) {
      body.run();
    }
  }

  private static final Runnable STATEMENT = FencedCalls::onStatement;

  private final Methods methods = proxy(new Methods());
  private Runnable verification = NOTHING;

  InheritedCallsTest() {
    beans.registerSingleton("databases", (FencedCalls.Databases) call -> verification.run());
  }

  private Runnable fenced(String keys, Runnable... steps) {
    return () -> methods.fenced(keys(keys), all(steps));
  }

  private Runnable unfenced(String keys, Runnable... steps) {
    return () -> methods.unfenced(keys(keys), all(steps));
  }

  private Runnable inner(Runnable... steps) {
    return () -> inTransaction(steps);
  }

  /** Returns a step that asserts which leases a connection would check. */
  private static Runnable applies(String keys) {
    return () -> assertThat(applying()).isEqualTo(keys);
  }

  private static String applying() {
    if (FencedCalls.current() == null) {
      return "";
    }
    List<Lease> leases = new ArrayList<>(FencedCalls.leases());
    if (FencedCalls.inherited() != null) {
      FencedCalls.inherited().copyTo(leases, null);
    }
    return String.join("", leases.stream().map(Lease::lockName).distinct().sorted().toList())
        .replace("lock:", "");
  }

  @Test
  void runningCalls_applyTogether_alsoWithinAnUnfencedCall() {
    fenced("a", unfenced("c", applies("a"), fenced("b", applies("ab"))), applies("a")).run();

    assertThat(applying()).isEmpty();
  }

  /** Two transactions that lock the rows of their tokens in opposite orders would deadlock. */
  @ParameterizedTest
  @CsvSource({"a, b", "b, a"})
  void runningLeases_areInTheOrderOfTheirNames(String outer, String inner) {
    Runnable isSorted =
        () ->
            assertThat(FencedCalls.leases())
                .map(Lease::lockName)
                .containsExactly("lock:a", "lock:b");

    fenced(outer, fenced(inner, isSorted)).run();
  }

  @Test
  void call_thatSharesPartOfAMultiLock_appliesThatPart() {
    unfenced("ab", fenced("b", applies("b"))).run();
  }

  @Test
  void calls_thatShareAnyPartOfALargeMultiLock_applyThatPart() {
    List<String> names = IntStream.range(0, 21).mapToObj(i -> "k" + i).toList();

    methods.unfenced(
        names, () -> names.forEach(name -> methods.fenced(List.of(name), applies(name))));
  }

  /** Unlike the elapsed time, the CPU time of a thread hardly depends on the machine's load. */
  private long cpuNanosPerNestedCall(int keys) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    List<String> names = IntStream.range(0, keys).mapToObj(i -> "k" + i).toList();
    long before = threads.getCurrentThreadCpuTime();
    methods.unfenced(names, () -> names.forEach(name -> methods.fenced(List.of(name), NOTHING)));
    return (threads.getCurrentThreadCpuTime() - before) / keys;
  }

  @Test
  void callForEachPartOfAMultiLock_costsAboutTheSameWithFiftyTimesTheParts() {
    cpuNanosPerNestedCall(10); // Loads the classes.
    long few = cpuNanosPerNestedCall(100);

    assertThat(cpuNanosPerNestedCall(5_000)).isLessThan(few * 3);
  }

  @Test
  void call_whoseDatabasesCannotCheckIt_doesNotRun() {
    verification = FAILING;

    assertThatThrownBy(fenced("a")::run).hasMessage("planned");
    assertAllReleased();
  }

  @Test
  void call_whoseWritesWereDiscardedUnnoticed_fails() {
    Exception cause = new IllegalStateException("planned");

    assertThatThrownBy(
            fenced("a", () -> FencedCall.onWritesDiscarded(FencedCalls.current(), cause))::run)
        .hasCause(cause);
  }

  @Test
  void returnedCalls_applyUntilTheirTransactionEnds() {
    inTransaction(fenced("a"), fenced("b"), applies("ab"));

    inTransaction(applies(""));
  }

  @Test
  void returnedCall_withOneNewLease_appliesAllItsLeases() {
    inTransaction(fenced("a"), fenced("ab"), applies("ab"));
  }

  @Test
  void returnedCall_thatHasUsedOnlyItsOwnTransaction_noLongerApplies() {
    inTransaction(fenced("a", inner(STATEMENT)), applies(""));
  }

  @Test
  void returnedCall_thatHasAlsoUsedTheCallersTransaction_applies() {
    inTransaction(fenced("a", inner(STATEMENT), STATEMENT), applies("a"));
  }

  @Test
  void innerTransaction_hasTheLeasesOfTheOuterOne_andKeepsItsOwnToItself() {
    inTransaction(fenced("a"), inner(applies("a"), fenced("b"), applies("ab")), applies("a"));
  }

  @Test
  void innerTransaction_withoutAFencedCall_hasTheLeasesOfTheOuterOne() {
    inTransaction(fenced("a"), inner(unfenced("b"), applies("a")));
  }

  @Test
  void secondInnerTransaction_hasOnlyItsOwnLease() {
    inTransaction(unfenced("c"), inner(fenced("a")), inner(fenced("b"), applies("b")));
  }

  @Test
  void callback_afterTheEndOfTheTransaction_hasNoLease() {
    List<String> seen = new ArrayList<>();

    inTransaction(fenced("a"), afterCompletion(() -> seen.add(applying())), unfenced("b"));

    assertThat(seen).containsExactly("");
  }

  @Test
  void transactionInACallback_ofACompletedOne_hasItsOwnLease() {
    List<String> seen = new ArrayList<>();
    Runnable note = () -> seen.add(applying());

    inTransaction(afterCompletion(all(inner(fenced("b"), note), note)), fenced("a"));

    assertThat(seen).containsExactly("ab", "a");
  }
}
