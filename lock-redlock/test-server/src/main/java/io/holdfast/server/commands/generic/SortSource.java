package io.holdfast.server.commands.generic;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.keyspace.Entry;
import io.holdfast.server.values.ListValue;
import io.holdfast.server.values.ScoredMember;
import io.holdfast.server.values.SetValue;
import io.holdfast.server.values.SortedSetValue;
import io.holdfast.server.values.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The input of SORT: the elements of a list, a set or a sorted set, in their current order. */
final class SortSource {

  private SortSource() {}

  /**
   * Returns the elements in the order of the result without sorting.
   *
   * @param isScripted whether a script runs the command
   */
  static List<Bytes> elements(@Nullable Entry entry, SortOptions options, boolean isScripted) {
    List<Bytes> elements = new ArrayList<>();
    if (entry == null) {
      return elements;
    }
    Value value = entry.value();
    switch (value) {
      case ListValue list -> {
        for (int i = 0; i < list.size(); i++) {
          elements.add(list.at(i));
        }
        reverseIfAsked(elements, options);
      }
      case SetValue set -> {
        set.forEach(elements::add);
        if (options.leavesOrder() && (options.store() != null || isScripted)) {
          Collections.sort(elements); // The result must be the same on every replica.
          reverseIfAsked(elements, options);
        }
      }
      case SortedSetValue sorted -> {
        sorted.unpack(); // Like Redis, which cannot iterate over the compact encoding by rank.
        for (ScoredMember one = sorted.first(); one != null; one = one.next()) {
          elements.add(one.member());
        }
        reverseIfAsked(elements, options);
      }
      default -> throw CommandError.wrongType();
    }
    return elements;
  }

  /** Reverses the elements of a sorted set, which needs no sorting. */
  private static void reverseIfAsked(List<Bytes> elements, SortOptions options) {
    if (options.leavesOrder() && options.descending()) {
      Collections.reverse(elements);
    }
  }
}
