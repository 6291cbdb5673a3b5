package io.holdfast.lock.testkit;

import io.holdfast.lock.LockType;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockId;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.spi.ReservationBackend;
import io.holdfast.lock.spi.ReservationId;
import io.holdfast.lock.testkit.MemoryBackend.Grant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The reservations of a {@link MemoryBackend}, which has one mutex in each request, like a cluster.
 * The tokens of its grants have the same forms as the values in Redis.
 */
record MemoryReservations(MemoryBackend backend, MemoryBackend.Store store)
    implements ReservationBackend {

  /** Returns the name of the reservation that the grant is, or else its token. */
  static String holderOf(Grant grant) {
    String token = grant.key().token();
    return token.substring(token.indexOf('@') + 1);
  }

  private static String randomPartOf(Grant grant) {
    return grant.key().token().split("[.@]", -1)[0];
  }

  private static LeaseKey withToken(LeaseKey key, String token) {
    return new LeaseKey(key.lockName(), token, key.leaseTime(), key.waitTime());
  }

  private static boolean isMarked(Grant grant, ReservationId id) {
    LeaseKey unmarked = withToken(grant.key(), randomPartOf(grant));
    return grant.key().token().equals(id.marked(unmarked).token());
  }

  /** Every reservation of this backend has a tag, which follows ten random characters. */
  private static boolean isOwned(Grant grant, ReservationId id) {
    return ReservationId.isName(holderOf(grant))
        && id.keyOf(grant.key()).token().startsWith(randomPartOf(grant));
  }

  private @Nullable Grant grantOf(LeaseKey key) {
    return store.live(LockId.of(key)).stream().findFirst().orElse(null);
  }

  private void set(LeaseKey key, long endsAt) {
    List<Grant> holders = store.live(LockId.of(key));
    Grant next = new Grant(key, 0, endsAt);
    holders.add(next); // First, so that a test never sees the mutex free.
    if (holders.size() > 1) {
      holders.remove(0);
    }
  }

  @Override
  public CompletionStage<ReserveReply> reserve(
      List<LeaseKey> keys, ReservationId id, Duration time, Mode mode, Duration retryTime) {
    return backend.runAndNotify(callbacks -> reserveNow(keys.get(0), id, time, mode));
  }

  private ReserveReply reserveNow(LeaseKey key, ReservationId id, Duration time, Mode mode) {
    Grant present = grantOf(key);
    long endsAt = store.time.nanoTime() + time.toNanos();
    if (mode == Mode.EXTEND && (present == null || !isOwned(present, id))) {
      return new ReserveReply.Taken();
    }
    if (present == null) {
      if (store.queue.of(LockType.MUTEX, key.lockName()).findAny().isPresent()) {
        return new ReserveReply.Undecided(0);
      }
      store.recalls.forget(key);
      set(id.keyOf(key), endsAt);
    } else if (!isOwned(present, id)) {
      return store.recalls.isRetained(key) || isMarked(present, id)
          ? new ReserveReply.Undecided(0)
          : new ReserveReply.Taken();
    } else if (present.key().equals(id.keyOf(key))) {
      set(present.key(), Math.max(endsAt, present.endsAt()));
    } else if (mode != Mode.CREATE) {
      LeaseKey extended = withToken(key, id.keyOf(key).token().replace("@", ".1@"));
      set(extended, Math.max(endsAt, present.endsAt()));
    } else {
      return new ReserveReply.NotExtended();
    }
    return new ReserveReply.Reserved();
  }

  @Override
  public CompletionStage<List<State>> read(List<LeaseKey> keys, ReservationId id) {
    return backend.runAndNotify(callbacks -> List.of(stateOf(grantOf(keys.get(0)), id)));
  }

  private State stateOf(@Nullable Grant grant, ReservationId id) {
    if (grant == null) {
      return new State.Free();
    }
    return isOwned(grant, id)
        ? new State.Owned(grant.key(), Duration.ofNanos(grant.endsAt() - store.time.nanoTime()))
        : new State.Taken();
  }

  @Override
  public CompletionStage<List<Resumed>> resume(
      List<LeaseKey> keys, ReservationId id, Duration retryTime) {
    return backend.runAndNotify(callbacks -> resumeNow(keys.get(0), id, retryTime));
  }

  private List<Resumed> resumeNow(LeaseKey key, ReservationId id, Duration retryTime) {
    Grant present = grantOf(key);
    if (present == null) {
      return List.of();
    }
    LeaseKey resumed;
    if (isResumed(present, key)) {
      resumed = present.key();
    } else if (isOwned(present, id)
        && !present.key().equals(id.keyOf(key))
        && !store.receipts.contains(key)) {
      resumed = withToken(key, key.token() + '.' + Long.toUnsignedString(present.endsAt()));
    } else {
      return List.of();
    }
    if (!retryTime.isZero()) {
      store.receipts.add(key);
    }
    List<Resumed> reply = List.of(new Resumed(resumed, store.grant(resumed, key.leaseTime())));
    store.live(LockId.of(key)).removeIf(grant -> !grant.key().equals(resumed));
    return reply;
  }

  private static boolean isResumed(Grant grant, LeaseKey request) {
    return grant.key().token().startsWith(request.token() + '.')
        && !ReservationId.isName(holderOf(grant));
  }

  @Override
  public CompletionStage<Void> putBack(List<LeaseKey> keys, ReservationId id) {
    LeaseKey key = keys.get(0);
    return backend.runAndNotify(callbacks -> {
      Grant present = grantOf(key);
      if (present != null && isResumed(present, key)) {
        long endsAt =
            Long.parseUnsignedLong(present.key().token().substring(key.token().length() + 1));
        if (endsAt - store.time.nanoTime() > 0) {
          set(id.keyOf(key), endsAt);
        } else {
          backend.releaseNow(present.key(), callbacks);
        }
      }
      return null;
    });
  }

  @Override
  public CompletionStage<List<ReleaseReply>> convert(
      List<LeaseKey> grants, ReservationId id, Duration time) {
    LeaseKey key = grants.get(0);
    return backend.runAndNotify(callbacks -> {
      Grant present = grantOf(key);
      if (present == null) {
        return List.of(ReleaseReply.GONE);
      }
      if (present.key().equals(key)) {
        set(id.keyOf(key), store.time.nanoTime() + time.toNanos());
        store.recalls.reject(key, callbacks);
      } else if (!present.key().equals(id.keyOf(key))) {
        return List.of(ReleaseReply.NOT_OWNER);
      }
      return List.of(ReleaseReply.RELEASED);
    });
  }
}
