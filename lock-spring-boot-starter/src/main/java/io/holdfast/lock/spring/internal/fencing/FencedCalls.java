package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.Lease;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.Transactions;
import io.holdfast.lock.spring.internal.method.LockedMethod;
import io.holdfast.lock.spring.internal.transaction.ManagedTransactions;
import io.holdfast.lock.spring.internal.transaction.TransactionRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * Runs the {@linkplain DistributedLock#fenced() fenced} methods of one application. Thread-safe.
 *
 * <p>JDBC has no parameter for a lease, so a connection finds the calls of its thread with the
 * static methods, through {@link Caller}.
 */
public final class FencedCalls {

  /** The databases of the application. The auto-configuration of fencing provides this bean. */
  @FunctionalInterface
  public interface Databases {

    /** Runs before the call's leases apply. Fails if the databases could not check its token. */
    void verify(FencedCall call);

    /**
     * Runs before the method, when its leases apply.
     *
     * @param isLate whether the thread's transaction began before one of them applied
     * @return what runs after the method
     */
    default Runnable beforeMethod(FencedCall call, boolean isLate) {
      return () -> {};
    }
  }

  /** The transactions that the test framework begins. Only the test annotations add this bean. */
  @FunctionalInterface
  public interface TransactionalTests {

    /** Returns whether this thread has one, even if it is suspended. */
    boolean isActive();
  }

  /**
   * The exceptions in which libraries wrap what fails during a statement or a commit. They do not
   * report a refusal as a failure of optimistic locking, so that is the application's choice.
   */
  private static final Pattern WRAPPERS =
      Pattern.compile(
          "(?!.*Optimistic)(org\\.springframework\\.(transaction|orm|jdbc|data)|jakarta\\.persistence"
              + "|org\\.(hibernate|eclipse\\.persistence|jooq|mybatis|apache\\.ibatis)"
              + "|com\\.baomidou|java\\.(sql|lang\\.reflect))\\..*");

  private static final Transactions TRANSACTIONS = ManagedTransactions.ofThreads();
  private static final boolean HAS_TRANSACTIONS = TRANSACTIONS instanceof ManagedTransactions;

  private final SingletonSupplier<Databases> databases;

  /** The problems that have been logged for each method. */
  private final Map<LockedMethod, Set<String>> warned = new ConcurrentHashMap<>();

  /**
   * Creates the fenced calls of an application.
   *
   * @param databases is asked at the first call
   */
  public FencedCalls(Supplier<Databases> databases) {
    this.databases = SingletonSupplier.of(databases);
  }

  /** Returns the {@link StaleFencingTokenException} if only libraries have wrapped it. */
  public static RuntimeException unwrapped(RuntimeException failure) {
    Throwable cause = failure;
    while (cause != null && WRAPPERS.matcher(cause.getClass().getName()).matches()) {
      cause = cause.getCause();
    }
    return cause instanceof StaleFencingTokenException stale ? stale : failure;
  }

  /** Returns whether a running call fences a lease that no enclosing call has fenced. */
  public static boolean addsLeases(CallLease lease) {
    FencedCall call = lease.find(FencedCall.class);
    return call != null && call.addsLeases();
  }

  /** Runs the body of a fenced method, to whose database work its leases then apply. */
  public @Nullable Object run(CallLease lease, CallLease.Body body) throws Throwable {
    FencedCall call =
        new FencedCall(
            lease,
            warned.computeIfAbsent(
                lease.operation().method(), any -> ConcurrentHashMap.newKeySet()));
    databases.obtain().verify(call);
    // If the leases apply already, they do so until an enclosing transaction has ended.
    InheritedCalls.Mark start =
        TRANSACTIONS.isActive() && !call.leases().stream().allMatch(FencedCalls::applies)
            ? InheritedCalls.mark()
            : null;
    lease.attach(FencedCall.class, call);
    // If this refuses the call, the transaction inherits nothing, and its owner can go on.
    Runnable afterMethod = databases.obtain().beforeMethod(call, /* isLate= */ start != null);
    try {
      Object result = body.run();
      call.requireCommitted();
      return result;
    } finally {
      call.onReturn();
      afterMethod.run();
      if (start != null) {
        boolean keepsLock =
            !Collections.disjoint(Set.copyOf(TRANSACTIONS.kept(lease.names())), lease.leases());
        InheritedCalls.onReturn(start, call, keepsLock);
      }
    }
  }

  private static boolean applies(Lease part) {
    return isRunning(part) || InheritedCalls.contains(part);
  }

  /** Returns the innermost call whose leases apply to this thread; null if there is none. */
  static @Nullable FencedCall current() {
    FencedCall running = FencedCall.innermost(CallLease.current());
    return running == null && HAS_TRANSACTIONS ? InheritedCalls.firstOfThread() : running;
  }

  /**
   * Returns the leases of the single locks of this thread's running calls, in the order of their
   * names. Returns the same list as long as they do not change.
   */
  public static List<Lease> leases() {
    FencedCall running = FencedCall.innermost(CallLease.current());
    return running == null ? List.of() : running.runningLeases();
  }

  /** Returns the leases that also apply because a transaction has inherited them; null if none. */
  static @Nullable InheritedLeases inherited() {
    return HAS_TRANSACTIONS ? InheritedCalls.leasesOfThread() : null;
  }

  /** Returns whether a fenced method with this lease is running on this thread. */
  static boolean isRunning(Lease part) {
    FencedCall running = FencedCall.innermost(CallLease.current());
    return running != null && running.isRunning(part);
  }

  /** Notes that this thread executes a statement for a fenced call. */
  static void onStatement() {
    if (HAS_TRANSACTIONS) {
      TransactionRecord.onStatement();
    }
  }
}
