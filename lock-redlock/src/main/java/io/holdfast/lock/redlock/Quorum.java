package io.holdfast.lock.redlock;

/**
 * The majority of a number of nodes. Any two quorums of the same nodes share at least one node; the
 * whole algorithm relies on that.
 *
 * @param nodes the number of nodes; odd, because an additional node would make the quorum larger
 *     without tolerating more failures
 */
record Quorum(int nodes) {

  private static final int MIN_NODES = 3;

  Quorum {
    if (nodes < MIN_NODES || nodes % 2 == 0) {
      throw new IllegalArgumentException(
          "nodes must be an odd number of at least %s independent masters, were %s"
              .formatted(MIN_NODES, nodes));
    }
  }

  /** Returns half of the nodes, rounded down, plus one. */
  int size() {
    return nodes / 2 + 1;
  }

  /** Returns whether {@code count} nodes are a quorum. */
  boolean isReachedBy(int count) {
    return count >= size();
  }

  /** Returns whether the remaining nodes are no quorum if {@code count} nodes are unavailable. */
  boolean isLostWithout(int count) {
    return nodes - count < size();
  }
}
