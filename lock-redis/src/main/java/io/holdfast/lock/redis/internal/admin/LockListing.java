package io.holdfast.lock.redis.internal.admin;

import static java.util.stream.Collectors.toSet;

import io.holdfast.lock.LockHolder;
import io.holdfast.lock.LockHolder.State;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockQuery;
import io.holdfast.lock.LockType;
import io.holdfast.lock.LockWaiter;
import io.holdfast.lock.redis.internal.admin.StoredLock.Grant;
import io.holdfast.lock.spi.LocalLock;
import io.holdfast.lock.spi.LockId;
import io.holdfast.lock.spi.ReservationId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Merges what Redis stores and what the clients report into one list. Keeps only the first locks by
 * name, so that memory is bounded and clients with many locks send few pages. Thread-safe.
 *
 * <p>Redis is read before the clients are asked, and again where they disagree. The latest read
 * names the holders. A holder that has not reported its grant has this state:
 *
 * <pre>
 * the value is not Holdfast's                                     FOREIGN
 * the value is that of a reservation                              RESERVED
 * no client of that name has answered   some client is silent     UNRESPONSIVE
 *                                       the grant is new          UNKNOWN
 *                                       otherwise                 DISCONNECTED
 * a client of that name has answered    not both reads have it    UNKNOWN
 *                                       a silent one may have it  UNRESPONSIVE
 *                                       otherwise                 KEPT
 * </pre>
 */
final class LockListing {

  /** An owner name that ends in a process id, as by default, belongs to one running process. */
  private static final Pattern ONE_PROCESS = Pattern.compile(".+:\\d+");

  private static final Comparator<LockHolder> LONGEST_FIRST =
      Comparator.comparing(LockHolder::heldFor, Comparator.nullsLast(Comparator.reverseOrder()));

  private final LockQuery query;

  /** Has one lock more than the limit if there are more. */
  private final TreeMap<LockId, Sources> locks = new TreeMap<>();

  private @Nullable String scanFailure;

  /** What is known about one lock. */
  private static final class Sources {
    private final List<Claim> claims = new ArrayList<>(1);
    private final List<LockWaiter> waiters = new ArrayList<>(0);

    /** The latest read. */
    private @Nullable StoredLock stored;

    private boolean isReadAgain;
    private List<Grant> grantsBefore = List.of();

    List<Grant> grants() {
      return stored == null ? List.of() : stored.grants();
    }
  }

  /** What a client has reported to hold. */
  private record Claim(String owner, LocalLock.Hold hold) {}

  LockListing(LockQuery query) {
    this.query = query;
  }

  // ---- collecting

  /** Returns whether a lock is not in the list yet, and may be among the first. */
  synchronized boolean isNew(LockId id) {
    return !isAfterLast(id) && !locks.containsKey(id);
  }

  private boolean isAfterLast(LockId id) {
    return locks.size() > query.limit() && id.compareTo(locks.lastKey()) >= 0;
  }

  /** Adds a lock that was read before the clients were asked. */
  synchronized void addFirstRead(StoredLock lock) {
    List<String> owners = new ArrayList<>(1);
    boolean hasWaiters = false;
    for (Grant grant : lock.grants()) {
      owners.add(grant.owner());
      hasWaiters |= grant.hasWaiters();
    }
    if (!owners.isEmpty() && query.matches(lock.id().lockName(), owners, hasWaiters)) {
      Sources sources = sourcesOf(lock.id());
      sources.stored = lock;
      sources.grantsBefore = lock.grants();
    }
  }

  /** Adds the page of a client. Returns whether later locks of that client are needed. */
  synchronized boolean addPage(LockPage page) {
    List<String> owner = List.of(page.owner());
    for (LocalLock lock : page.locks()) {
      if (locks.containsKey(lock.id())
          || query.matches(lock.id().lockName(), owner, lock.waiters() > 0)) {
        Sources sources = sourcesOf(lock.id());
        if (lock.hold() != null) {
          sources.claims.add(new Claim(page.owner(), lock.hold()));
        }
        if (lock.waiters() > 0) {
          sources.waiters.add(new LockWaiter(page.owner(), lock.waiters(), lock.longestWait()));
        }
      }
    }
    return !page.locks().isEmpty() && !isAfterLast(page.locks().get(page.locks().size() - 1).id());
  }

  private Sources sourcesOf(LockId id) {
    Sources sources = locks.computeIfAbsent(id, any -> new Sources());
    if (locks.size() > query.limit() + 1) {
      locks.pollLastEntry();
    }
    return sources;
  }

  synchronized boolean hasLocks() {
    return !locks.isEmpty();
  }

  /** Returns whether Redis was read without a failure, and had no lock. */
  synchronized boolean isCertainlyEmpty() {
    return locks.isEmpty() && scanFailure == null;
  }

  /** Returns the locks about which Redis and the clients disagree so far. */
  synchronized List<LockId> unconfirmed() {
    return locks.entrySet().stream()
        .filter(lock -> !isConfirmed(lock.getKey(), lock.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean isConfirmed(LockId id, Sources sources) {
    Map<String, Integer> stored = new HashMap<>();
    sources
        .grants()
        .forEach(one -> stored.merge(one.owner(), one.permitsOf(id.type()), Integer::sum));
    Map<String, Integer> reported = new HashMap<>();
    sources.claims.forEach(one -> reported.merge(one.owner(), one.hold().permits(), Integer::sum));
    return !stored.isEmpty() && stored.equals(reported);
  }

  /** Adds the state of a lock after the clients have answered. */
  synchronized void addSecondRead(StoredLock lock) {
    Sources sources = locks.get(lock.id());
    if (sources != null) {
      sources.stored = lock;
      sources.isReadAgain = true;
    }
  }

  /** Records why Redis was not read completely. Keeps the first reason. */
  synchronized void failScan(String reason) {
    scanFailure = scanFailure == null ? reason : scanFailure;
  }

  // ---- the result

  synchronized LockList merge(ClientSurvey.Result survey, LockList.Source source) {
    Merger merger = new Merger(survey);
    List<LockList.Entry> entries =
        locks.entrySet().stream()
            .map(lock -> merger.entry(lock.getKey(), lock.getValue()))
            .filter(lock -> !lock.holders().isEmpty() || !lock.waiters().isEmpty())
            .limit(query.limit())
            .toList();
    int answered = (int) survey.clients().stream().filter(ClientSurvey.Client::isComplete).count();
    boolean hasMore = locks.size() > query.limit();
    return query.filter(
        new LockList(entries, survey.asked(), answered, hasMore, scanFailure, source));
  }

  /** Compares the holders in Redis with the answers of the clients. */
  private final class Merger {

    /** By owner name: whether the clients of that name have sent all their pages. */
    private final Map<String, Boolean> answers = new HashMap<>();

    private final boolean wereClientsAsked;
    private final boolean isAnySilent;

    /** Whether more clients are silent than there are names of holders that have not answered. */
    private final boolean isAnySilentUnnamed;

    Merger(ClientSurvey.Result survey) {
      survey.clients().forEach(c -> answers.merge(c.owner(), c.isComplete(), Boolean::logicalAnd));
      long named =
          locks.values().stream()
              .flatMap(sources -> sources.grants().stream())
              .filter(grant -> !grant.isForeign() && !ReservationId.isName(grant.owner()))
              .filter(grant -> !answers.containsKey(grant.owner()))
              .map(Grant::owner)
              .distinct()
              .count();
      this.wereClientsAsked = !survey.equals(ClientSurvey.Result.NOT_ASKED);
      this.isAnySilent = survey.silent() > 0 || !survey.isExact();
      this.isAnySilentUnnamed = survey.silent() > named;
    }

    LockList.Entry entry(LockId id, Sources sources) {
      Map<String, List<Grant>> byOwner = new LinkedHashMap<>();
      for (Grant grant : sources.grants()) {
        byOwner.computeIfAbsent(grant.owner(), any -> new ArrayList<>(1)).add(grant);
      }
      boolean isCertain =
          sources.isReadAgain && sources.stored != null && !sources.stored.isTruncated();
      List<LockHolder> holders = new ArrayList<>(1);
      for (Claim claim : sources.claims) {
        if (!isCertain || byOwner.containsKey(claim.owner())) {
          holders.add(reported(claim, byOwner.getOrDefault(claim.owner(), List.of())));
        }
      }
      // Otherwise the clients have confirmed every grant, which is the common case.
      if (sources.isReadAgain || !isConfirmed(id, sources)) {
        byOwner.forEach((owner, grants) -> addUnreported(id.type(), sources, grants, holders));
      }
      holders.sort(LONGEST_FIRST);
      sources.waiters.sort(Comparator.comparing(LockWaiter::longestWait).reversed());
      return new LockList.Entry(id.type(), id.lockName(), holders, sources.waiters);
    }

    /** Adds a holder for those grants of one owner that no client has reported. */
    private void addUnreported(
        LockType type, Sources sources, List<Grant> grants, List<LockHolder> holders) {
      String owner = grants.get(0).owner();
      int reported =
          sources.claims.stream()
              .filter(claim -> claim.owner().equals(owner))
              .mapToInt(claim -> claim.hold().permits())
              .sum();
      List<Grant> stable = inBothReads(sources, grants);
      // Beside a report, only a grant that has existed all the time is known to be another one.
      List<Grant> counted = reported == 0 ? grants : stable;
      int permits = counted.stream().mapToInt(grant -> grant.permitsOf(type)).sum() - reported;
      if (permits > 0) {
        boolean isNew = stable.isEmpty() && scanFailure == null;
        State state = state(grants.get(0), isNew, !stable.isEmpty());
        boolean exclusive = grants.stream().anyMatch(grant -> grant.isExclusive(type));
        holders.add(
            new LockHolder(
                owner, permits, exclusive, null, 0, List.of(), state, remaining(counted)));
      }
    }

    private State state(Grant grant, boolean isNew, boolean isStable) {
      if (grant.isForeign()) {
        return State.FOREIGN;
      }
      if (ReservationId.isName(grant.owner())) {
        return State.RESERVED;
      }
      if (!wereClientsAsked) {
        return State.UNKNOWN;
      }
      Boolean isComplete = answers.get(grant.owner());
      if (isComplete == null) {
        return isAnySilent ? State.UNRESPONSIVE : isNew ? State.UNKNOWN : State.DISCONNECTED;
      }
      if (!isComplete || !isStable) {
        return State.UNKNOWN;
      }
      return isAnySilentUnnamed && !ONE_PROCESS.matcher(grant.owner()).matches()
          ? State.UNRESPONSIVE
          : State.KEPT;
    }
  }

  private static List<Grant> inBothReads(Sources sources, List<Grant> grants) {
    Set<String> before = sources.grantsBefore.stream().map(Grant::digest).collect(toSet());
    return grants.stream()
        .filter(grant -> sources.isReadAgain && before.contains(grant.digest()))
        .toList();
  }

  private static LockHolder reported(Claim claim, List<Grant> grants) {
    LocalLock.Hold hold = claim.hold();
    return new LockHolder(
        claim.owner(),
        hold.permits(),
        hold.exclusive(),
        hold.retained() ? null : hold.heldFor(),
        hold.fencingToken(),
        hold.waitsFor().stream().map(LockId::lockName).toList(),
        hold.retained() ? State.RETAINED : State.ACTIVE,
        hold.retained() ? null : remaining(grants));
  }

  private static @Nullable Duration remaining(List<Grant> grants) {
    return grants.isEmpty()
        ? null
        : Collections.max(grants, Comparator.comparingLong(Grant::remainingMillis)).remaining();
  }
}
