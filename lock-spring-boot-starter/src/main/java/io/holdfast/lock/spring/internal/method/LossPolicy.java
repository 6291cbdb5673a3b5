package io.holdfast.lock.spring.internal.method;

/** What happens to a call whose lease is known to be lost. */
public enum LossPolicy {
  /** The call goes on, and its transactions commit. */
  IGNORE,
  /** Its writing transactions roll back. Nothing else fails, because nothing else is undone. */
  ROLL_BACK,
  /** Its transactions roll back, and the call fails also if it has none. */
  FAIL
}
