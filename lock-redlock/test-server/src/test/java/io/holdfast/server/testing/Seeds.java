package io.holdfast.server.testing;

import java.util.stream.LongStream;

/**
 * The seeds of simulated schedules: a few in each build, five times as many in the profile {@code
 * all}, {@code -Dholdfast.seeds=500} for more, and {@code -Dholdfast.seed=N} to repeat one.
 *
 * <p>The simulations of replication, Sentinel and the cluster play broken connections, partitions,
 * crashes and clock jumps while clients write. In the end each shard must have one master, and its
 * replicas the same data. No epoch may have had two masters or leaders, and no write may be lost
 * that WAIT had confirmed for all replicas.
 */
public final class Seeds {

  private Seeds() {}

  /** Returns whether the build has the profile {@code all}, in which tests omit no case. */
  public static boolean isAll() {
    return Boolean.getBoolean("holdfast.all");
  }

  /**
   * Returns the given number in the profile {@code all}, and otherwise a fifth of it, rounded up.
   */
  public static int scaled(int count) {
    return isAll() ? count : (count + 4) / 5;
  }

  /**
   * Returns the {@link #scaled} number of seeds from 1 on, unless a system property says otherwise.
   */
  public static LongStream usually(int count) {
    Long one = Long.getLong("holdfast.seed");
    return one != null
        ? LongStream.of(one)
        : LongStream.rangeClosed(1, Long.getLong("holdfast.seeds", scaled(count)));
  }
}
