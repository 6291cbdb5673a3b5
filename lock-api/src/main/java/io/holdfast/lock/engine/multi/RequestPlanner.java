package io.holdfast.lock.engine.multi;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Chooses how a {@link MultiAcquisition} requests its next mutexes. It decides only the speed of a
 * call, and sends nothing. Not thread-safe.
 *
 * <p>The next <i>group</i> consists of the first mutexes without a lease. The first row that
 * applies decides:
 *
 * <pre>
 * the call       the situation                                            the request
 * any            the last group has found a mutex busy                    that mutex alone
 * no wait time   no script; the first mutex, or at most 8 names           the next mutex alone
 * any            this client holds or requests the next mutex             the next mutex alone
 * no wait time   it holds or requests a later one of the group            that mutex alone
 * no wait time   a retained mutex; the first mutex has no lease yet       the next mutex alone
 * any            the group has one mutex, or two without a script         the next mutex alone
 * wait time      another call is requesting a group with the same start   the next mutex alone
 * any            a script, and no retained mutex                          the script
 * any            fewer than 1,024 were free since the last conflict       a look, then probes
 * any            otherwise                                                probes
 * </pre>
 *
 * <p>A call without a wait time tries a busy mutex before it takes any other, so that it refuses no
 * other call if it fails. It still has to try that mutex, which may have dead waiters. A mutex that
 * this client holds or requests is in no group, because the client may have to serve other calls
 * first. A burst of equal calls waits in its order, and shares a request.
 *
 * <p>A retained mutex is probably unused, so every call takes it in order. No script can do that,
 * so the mutexes from there on are requested with probes, which recall all retained ones together.
 *
 * <p>After a conflict the groups start small, and grow with each success. So a conflict wastes only
 * a few times the work that has succeeded since the last one.
 */
final class RequestPlanner {

  /** The ways to request mutexes. */
  enum Way {
    ALONE,
    SCRIPT,
    LOOK_AND_PROBES,
    PROBES
  }

  /**
   * One request.
   *
   * @param positions those of its mutexes, in ascending order
   */
  record Step(Way way, List<Integer> positions) {}

  /** Bounds what a conflict or an outage wastes. A client has no more requests in flight. */
  private static final int MAX_PROBES = 1_024;

  private static final int WINDOW_AFTER_CONFLICT = 4;

  /** The most mutexes of the first group that starts at a retained one. Later groups grow. */
  private static final int FIRST_PROBE_WINDOW = 32;

  /** The most mutexes that a call without a wait time takes one by one from several servers. */
  private static final int MAX_ONE_BY_ONE = 8;

  /** After this many free mutexes a conflict is unlikely, and looks would double the requests. */
  private static final int FREE_BEFORE_NO_LOOK = 1_024;

  private static final int NONE = -1;

  private final List<String> names;
  private final boolean mayWait;
  private final Predicate<String> isWantedHere;
  private final Predicate<String> isUsedHere;
  private final Predicate<String> claimStart;

  /** The position of the mutex that a group has not got, or {@link #NONE}. */
  private int busy = NONE;

  /** The most mutexes of the next group. */
  private int window;

  /** How many mutexes the groups have got since the last conflict. */
  private int freeInARow;

  /**
   * Whether the next group needs probes although there is a script, because of a retained mutex.
   */
  private boolean needsProbes;

  /** The most mutexes of such a group. It bounds the requests that one retained mutex causes. */
  private int probeWindow = FIRST_PROBE_WINDOW;

  /**
   * Creates the planner of one call.
   *
   * @param isWantedHere whether this client holds or requests a mutex
   * @param isUsedHere whether this client holds, requests or retains a mutex
   * @param claimStart claims the first mutex of a waiting call's group, unless another call has
   */
  RequestPlanner(
      List<String> names,
      boolean mayWait,
      Predicate<String> isWantedHere,
      Predicate<String> isUsedHere,
      Predicate<String> claimStart) {
    this.names = names;
    this.mayWait = mayWait;
    this.isWantedHere = isWantedHere;
    this.isUsedHere = isUsedHere;
    this.claimStart = claimStart;
    this.window = names.size();
  }

  /**
   * Returns the next request.
   *
   * @param missing the position of the first mutex without a lease
   * @param batchSize the most mutexes of a script; zero if there is none
   */
  Step next(int missing, IntPredicate hasLease, int batchSize) {
    boolean hasScript = batchSize > 0;
    List<Integer> group = busy == NONE ? nextGroup(missing, hasLease, batchSize) : List.of(busy);
    boolean isAlone = group.size() < (hasScript ? 2 : 3) || isOneByOne(missing, hasScript);
    boolean usesProbes = needsProbes;
    busy = NONE;
    needsProbes = false;
    if (isAlone || (mayWait && !claimStart.test(names.get(group.getFirst())))) {
      return new Step(Way.ALONE, group.subList(0, 1));
    }
    if (usesProbes) {
      probeWindow = grown(probeWindow);
    } else if (hasScript) {
      return new Step(Way.SCRIPT, group);
    }
    return new Step(freeInARow < FREE_BEFORE_NO_LOOK ? Way.LOOK_AND_PROBES : Way.PROBES, group);
  }

  /** Returns the positions of the mutexes to request next, and notes whether they need probes. */
  private List<Integer> nextGroup(int missing, IntPredicate hasLease, int batchSize) {
    boolean hasScript = batchSize > 0;
    if (isOneByOne(missing, hasScript)) {
      return List.of(missing);
    }
    int most = Math.min(window, hasScript ? batchSize : MAX_PROBES);
    List<Integer> group = new ArrayList<>();
    for (int i = missing; i < names.size() && group.size() < most; i++) {
      if (hasLease.test(i)) {
        continue;
      }
      if (isWantedHere.test(names.get(i))) {
        return mayWait && !group.isEmpty() ? group : List.of(i);
      }
      boolean isRetained = hasScript && isUsedHere.test(names.get(i));
      if ((needsProbes || isRetained) && group.size() >= probeWindow) {
        break;
      }
      needsProbes |= isRetained;
      group.add(i);
    }
    return Collections.unmodifiableList(group);
  }

  /**
   * With probes, two calls without a wait time could each get a part of the same mutexes, and both
   * fail. One by one, their first common mutex decides.
   */
  private boolean isOneByOne(int missing, boolean hasScript) {
    return !mayWait
        && (hasScript
            ? needsProbes && missing == 0
            : missing == 0 || names.size() <= MAX_ONE_BY_ONE);
  }

  /** Notes the result of a group. See {@link GroupRequest.Result} for the last two parameters. */
  void onGroupEnded(List<Integer> positions, int next, boolean isRetained) {
    freeInARow = next < positions.size() ? 0 : freeInARow + positions.size();
    if (isRetained) {
      needsProbes = true;
    } else if (next < positions.size()) {
      busy = positions.get(next);
      window = WINDOW_AFTER_CONFLICT;
    } else {
      window = grown(window);
    }
  }

  /** Notes that the call has released its mutexes, and starts again. */
  void onRestart() {
    window = names.size();
  }

  private int grown(int size) {
    return Math.min(names.size(), size * WINDOW_AFTER_CONFLICT);
  }
}
