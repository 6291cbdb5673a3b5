package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockHolder;
import io.holdfast.lock.LockHolder.State;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockQuery;
import io.holdfast.lock.LockType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What a list says about holders that cannot report their locks, on any deployment. Each test has a
 * key prefix of its own, so that they can share their servers.
 */
@Timeout(value = 5, unit = MINUTES)
public abstract class ListContractTest {

  private static final Duration LONG = Duration.ofMinutes(1);
  private static final LockOptions OPTIONS = ContractKit.options().leaseTime(LONG).build();
  private static final AtomicInteger TESTS = new AtomicInteger();

  private final String keyPrefix = "list" + TESTS.incrementAndGet();
  private final Deque<AutoCloseable> toClose = new ArrayDeque<>();
  private LockAdmin operator;

  /** Connects a client that can acquire locks. */
  protected abstract LockClient connect(String keyPrefix, String owner);

  /** Sets a key without an expiry, as another program does. */
  protected abstract void set(String key, String value);

  /** Subscribes to a channel and never replies, as a frozen client does. */
  protected abstract AutoCloseable subscribe(String channel);

  /** Returns the types of locks that can have a holder. */
  protected List<LockType> types() {
    return List.of(LockType.MUTEX, LockType.READ_WRITE, LockType.SEMAPHORE, LockType.ELECTION);
  }

  @BeforeEach
  void connectOperator() {
    operator = connectAs("operator").admin();
  }

  @AfterEach
  void closeAll() throws Exception {
    while (!toClose.isEmpty()) {
      toClose.pop().close();
    }
  }

  private LockClient connectAs(String owner) {
    LockClient client = connect(keyPrefix, owner);
    toClose.push(client);
    return client;
  }

  /** Leaves a lock of each type held for a minute. The client has no lease afterwards. */
  private void keepAllTypes(LockClient client) throws Exception {
    for (LockType type : types()) {
      acquire(client, type).releaseAfter(LONG).toCompletableFuture().get();
    }
  }

  private static Lease acquire(LockClient client, LockType type) throws Exception {
    if (type == LockType.ELECTION) {
      CompletableFuture<Lease> term = new CompletableFuture<>();
      client.election("job", OPTIONS).campaign(term::complete);
      return term.get();
    }
    return switch (type) {
      case READ_WRITE -> client.readWriteLock("job", OPTIONS).writeLock().acquire();
      case SEMAPHORE -> client.semaphore("job", 5, OPTIONS).permits(2).acquire();
      default -> client.lock("job", OPTIONS).acquire();
    };
  }

  /** Leaves in Redis what a killed process does. */
  private void killHolderOfAllTypes() throws Exception {
    try (LockClient killed = connect(keyPrefix, "billing")) {
      keepAllTypes(killed);
    }
  }

  /** Repeats a request, because any client of a busy machine may answer too late. */
  private static <T> T repeatUntil(Callable<T> request, Predicate<T> condition) {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(30))
        .until(request, condition);
  }

  private LockList complete(LockQuery query) {
    return repeatUntil(() -> operator.list(query), LockList::isComplete);
  }

  private static List<LockHolder> holders(LockList list) {
    return list.locks().stream().flatMap(lock -> lock.holders().stream()).toList();
  }

  private void assertHoldsAllTypes(LockList list, State state) {
    assertThat(list.locks()).map(LockList.Entry::type).isEqualTo(types());
    for (LockList.Entry lock : list.locks()) {
      boolean isSemaphore = lock.type() == LockType.SEMAPHORE;
      assertThat(lock.holders())
          .map(LockHolder::owner, LockHolder::state, LockHolder::permits, LockHolder::exclusive)
          .containsExactly(tuple("billing", state, isSemaphore ? 2 : 1, !isSemaphore));
      assertThat(lock.holders().get(0).remaining()).isBetween(Duration.ZERO, LONG.plusSeconds(1));
    }
  }

  @Test
  void frozenHolder_isListedAsUnresponsive_andCanBeReleasedByItsName() throws Exception {
    killHolderOfAllTypes();
    toClose.push(subscribe(keyPrefix + ":operator"));

    LockList list =
        repeatUntil(
            () -> operator.list("", 10), one -> one.clientsAnswered() == 1 && !one.isOnlyClient());

    assertHoldsAllTypes(list, State.UNRESPONSIVE);
    assertThat(list.isComplete()).isFalse();
    types().forEach(type -> operator.forceRelease(type, "job", "billing"));
    assertThat(operator.list("", 10).locks()).isEmpty();
  }

  @Test
  void killedHolder_isListedAsDisconnected() throws Exception {
    killHolderOfAllTypes();

    LockList list =
        repeatUntil(
            () -> complete(LockQuery.of("", 10)),
            one -> holders(one).stream().noneMatch(h -> h.state() == State.UNRESPONSIVE));

    assertHoldsAllTypes(list, State.DISCONNECTED);
  }

  @Test
  void lockWithAMinimumHoldTime_isListedAndInspectedAsKept() throws Exception {
    LockClient billing = connectAs("billing");
    keepAllTypes(billing);

    assertHoldsAllTypes(
        repeatUntil(() -> complete(LockQuery.of("", 10)), one -> one.clientsAnswered() == 2),
        State.KEPT);
    repeatUntil(
        () -> operator.inspect(LockType.MUTEX, "job").holders().get(0).state(), State.KEPT::equals);
  }

  @Test
  void keysOfOtherPrograms_areListedAsForeign_andCanBeReleasedByTheListedName() {
    set(keyPrefix + ":{plain}", "4f2a");
    set(keyPrefix + ":{rude}", "secret@evil\r\n\u001b[2J");

    LockList list = complete(LockQuery.of("", 10));

    assertThat(holders(list))
        .map(LockHolder::owner, LockHolder::state, LockHolder::remaining)
        .containsExactly(
            tuple("another kind of client", State.FOREIGN, null),
            tuple("evil???[2J", State.FOREIGN, null));
    for (LockList.Entry lock : list.locks()) {
      String owner = lock.holders().get(0).owner();
      assertThat(operator.inspect(lock.lockName()).holders()).isEqualTo(lock.holders());
      assertThat(operator.forceRelease(lock.type(), lock.lockName(), owner).owner())
          .isEqualTo(owner);
    }
  }

  @Test
  void clientsWithAnotherPrefix_leaveThisOneTheOnlyClient() throws Exception {
    LockClient elsewhere = connect(keyPrefix + "-other", "billing");
    toClose.push(elsewhere);
    toClose.push(acquire(elsewhere, LockType.MUTEX));

    LockList list = complete(LockQuery.of("", 10));

    assertThat(list.locks()).isEmpty();
    assertThat(list.isOnlyClient()).isTrue();
    assertThat(list.source().keyPrefix()).isEqualTo(keyPrefix);
  }

  @Test
  void query_selectsBeforeTheLimitApplies() throws Exception {
    LockClient billing = connectAs("billing");
    List<Lease> leases = new ArrayList<>();
    for (String name : List.of("a", "b", "c", "z[ü]*", "zü")) {
      leases.add(billing.lock(name, OPTIONS).acquire());
    }
    set(keyPrefix + ":{y}", "4f2a@Importer");

    assertThat(complete(LockQuery.of("z[ü]*", 1)).locks())
        .map(LockList.Entry::lockName)
        .containsExactly("z[ü]*");
    assertThat(complete(LockQuery.of("", 1).withText("import")).locks())
        .map(LockList.Entry::lockName)
        .containsExactly("y");
    repeatUntil(
        () -> holders(complete(LockQuery.of("", 1).withText("ZÜ bill"))).get(0).fencingToken(),
        token -> token == leases.get(4).fencingToken());
  }
}
