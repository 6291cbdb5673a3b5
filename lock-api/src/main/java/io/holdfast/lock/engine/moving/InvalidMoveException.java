package io.holdfast.lock.engine.moving;

import java.io.Serial;

/** Thrown if locks cannot move between two places. The starter tells it from other mistakes. */
public final class InvalidMoveException extends IllegalArgumentException {

  @Serial private static final long serialVersionUID = 1;

  InvalidMoveException(String message) {
    super(message);
  }
}
