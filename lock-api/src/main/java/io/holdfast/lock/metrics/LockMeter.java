package io.holdfast.lock.metrics;

import io.micrometer.core.instrument.Meter;
import java.util.List;

/**
 * The meters of a lock client: their names, types and tags. All are tagged by {@code group}, see
 * {@link io.holdfast.lock.LockOptions.Builder#group(String)}. The meters of a group are registered
 * when the group is first used, and the values of clients that share a registry are added up.
 */
public enum LockMeter {

  /**
   * The number and duration of acquisitions, from the call to the result. {@code outcome}: granted,
   * taken, unavailable, cancelled or closed.
   */
  ACQUIRE("holdfast.lock.acquire", Meter.Type.TIMER, "outcome"),

  /** Acquisitions that found the lock held, by this client or another client. */
  CONTENDED("holdfast.lock.contended", Meter.Type.COUNTER),

  /** The number of current waiters in this client, and their waiting time so far. */
  WAITING("holdfast.lock.waiting", Meter.Type.LONG_TASK_TIMER),

  /** The number of currently held leases, and their hold time so far. */
  HELD("holdfast.lock.held", Meter.Type.LONG_TASK_TIMER),

  /**
   * The locks that this client currently {@linkplain io.holdfast.lock.LockOptions#retain() retains}
   * without a lease: their number and their retention time so far.
   */
  RETAINED("holdfast.lock.retained", Meter.Type.LONG_TASK_TIMER),

  /**
   * The number and hold time of leases that have ended. {@code end}: released or lost. A loss that
   * only the release finds counts as released here, and also in {@link #LOST}.
   */
  HOLD("holdfast.lock.hold", Meter.Type.TIMER, "end"),

  /** Renewals. {@code result}: renewed or failed; failed renewals are retried. */
  RENEWALS("holdfast.lock.renewals", Meter.Type.COUNTER, "result"),

  /**
   * Leases lost. {@code reason}: expired, gone, taken_over, taken_away, max_hold_reached, leaked or
   * client_closed.
   */
  LOST("holdfast.lock.lost", Meter.Type.COUNTER, "reason"),

  /**
   * Results of releases. {@code result}: released, already_released, expired, not_owner or
   * unconfirmed.
   */
  RELEASES("holdfast.lock.releases", Meter.Type.COUNTER, "result"),

  /**
   * Acquisitions that failed without a wait, because the client's {@code maxWaiters} left no place
   * for them. {@code cause}: taken or unavailable. They also count in {@link #ACQUIRE}.
   */
  REFUSED("holdfast.lock.refused", Meter.Type.COUNTER, "cause");

  static final String GROUP = "group";

  /**
   * The name of the observation of an acquisition, if there is an observation registry. The
   * observation has the tags of {@link #ACQUIRE}, and the event {@code contended}.
   */
  public static final String OBSERVATION = "holdfast.lock.acquisition";

  private final String meterName;
  private final Meter.Type type;
  private final String ownTag;

  LockMeter(String meterName, Meter.Type type) {
    this(meterName, type, "");
  }

  LockMeter(String meterName, Meter.Type type, String ownTag) {
    this.meterName = meterName;
    this.type = type;
    this.ownTag = ownTag;
  }

  /** Returns the name in the registry. */
  public String meterName() {
    return meterName;
  }

  /** Returns the type of the meter. */
  public Meter.Type type() {
    return type;
  }

  /** Returns the tag keys of the meter. */
  public List<String> tags() {
    return ownTag.isEmpty() ? List.of(GROUP) : List.of(GROUP, ownTag);
  }

  /**
   * Returns the key of the meter's additional tag, or an empty string if the group is the only tag.
   */
  String ownTag() {
    return ownTag;
  }
}
