package io.holdfast.lock.engine.moving;

import io.holdfast.lock.LockList;
import java.util.List;

/**
 * A backend that can say where it stores its locks, so that a move to the same place is refused.
 */
public interface Located {

  /** Returns each server under each name that is known for it, with the key prefix. */
  List<LockList.Source> locations();
}
