package io.holdfast.lock.redis.simulation;

import io.holdfast.lock.spi.LockKind;
import java.util.List;

/** The ways in which a grant reaches a caller. {@link GrantCasesTest} keeps the list complete. */
enum GrantWay {

  /** In the reply to the first request. */
  REPLY("LockBackend.acquire", "LockBackend.acquireAll", "NamedLock.onGranted"),

  /** In the message that the release of another client publishes. */
  MESSAGE("GrantListener.granted"),

  /** After a poll of the queue, on a server that does not deliver messages. */
  POLL,

  /** In the reply to a request that a waiter repeats, because no release has served the waiter. */
  REPEATED_REQUEST,

  /** In the reply to the release of an earlier lease of the same client. */
  WITH_RELEASE("LockBackend.releaseAndAcquire"),

  /** Without a request, from a lock that the client has retained. */
  RETAINED("NamedLock.serveLocally"),

  /** Without a request, from an earlier lease of the same client. */
  LOCAL_HANDOVER("NamedLock.onReleased"),

  /** In exchange for a write lease. */
  DOWNGRADE("SynchronizerBackend.exchange", "NamedLock.lease"),

  /** In exchange for a reservation. */
  RESUME("ReservationBackend.resume");

  @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
  private final List<String> sources;

  GrantWay(String... sources) {
    this.sources = List.of(sources);
  }

  /** Returns the methods that deliver such a grant, unless an earlier way names them. */
  List<String> sources() {
    return sources;
  }

  boolean existsFor(GrantKind kind) {
    return switch (this) {
      case REPLY, MESSAGE, POLL, REPEATED_REQUEST -> true;
      case WITH_RELEASE, RETAINED, LOCAL_HANDOVER, RESUME -> kind.stored().equals(LockKind.MUTEX);
      case DOWNGRADE -> kind == GrantKind.READ;
    };
  }

  /** Returns whether the lease uses the grant of an earlier lease. */
  boolean isLocal() {
    return this == RETAINED || this == LOCAL_HANDOVER;
  }
}
