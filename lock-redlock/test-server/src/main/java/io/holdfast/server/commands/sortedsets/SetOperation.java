package io.holdfast.server.commands.sortedsets;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.Numbers;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.values.EncodingLimits;
import io.holdfast.server.values.SortedSetValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Combines several sets for ZUNION, ZINTER and ZDIFF. */
final class SetOperation {

  /** Which members the result contains. */
  enum Kind {
    UNION,
    INTER,
    DIFF
  }

  /** How the result is used. */
  enum Purpose {
    REPLY,
    STORE,
    COUNT
  }

  /** How to combine the scores of a member. */
  private enum Aggregate {
    SUM {
      @Override
      double of(double one, double other) {
        double sum = one + other;
        return Double.isNaN(sum) ? 0 : sum; // Infinities with opposite signs give zero.
      }
    },
    MIN {
      @Override
      double of(double one, double other) {
        return other < one ? other : one;
      }
    },
    MAX {
      @Override
      double of(double one, double other) {
        return other > one ? other : one;
      }
    };

    abstract double of(double one, double other);
  }

  private final Kind kind;
  private final Purpose purpose;
  private final List<WeightedInput> sources = new ArrayList<>();
  private Aggregate aggregate = Aggregate.SUM;
  private boolean withScores;
  private long limit;

  private SetOperation(Kind kind, Purpose purpose) {
    this.kind = kind;
    this.purpose = purpose;
  }

  /**
   * Parses a request.
   *
   * @param numberAt the index of the number of keys, which the keys and the options follow
   */
  static SetOperation parse(Call call, Kind kind, Purpose purpose, int numberAt) {
    long number = call.integer(numberAt);
    if (number < 1) {
      throw new CommandError(
          "ERR at least 1 input key is needed for '" + call.spec().name() + "' command");
    }
    if (number > call.size() - numberAt - 1) {
      throw CommandError.syntax();
    }
    SetOperation combination = new SetOperation(kind, purpose);
    call.keys(numberAt + 1, (int) number)
        .forEach(key -> combination.sources.add(WeightedInput.at(call, key)));
    combination.readOptions(call, numberAt + 1 + (int) number);
    return combination;
  }

  private void readOptions(Call call, int first) {
    boolean merges = kind != Kind.DIFF && purpose != Purpose.COUNT;
    int at = first;
    while (call.has(at)) {
      if (merges && call.isOption(at, "weights") && call.has(at + sources.size())) {
        readWeights(call, at + 1);
        at += 1 + sources.size();
      } else if (merges && call.isOption(at, "aggregate") && call.has(at + 1)) {
        aggregate = aggregate(call, at + 1);
        at += 2;
      } else if (purpose == Purpose.REPLY && call.isOption(at, "withscores")) {
        withScores = true;
        at++;
      } else if (purpose == Purpose.COUNT && call.isOption(at, "limit") && call.has(at + 1)) {
        limit = call.number(at + 1, 0, "LIMIT can't be negative");
        at += 2;
      } else {
        throw CommandError.syntax();
      }
    }
  }

  private void readWeights(Call call, int first) {
    for (int i = 0; i < sources.size(); i++) {
      double weight =
          Numbers.parseDouble(call.arg(first + i))
              .orElseThrow(() -> new CommandError("ERR weight value is not a float"));
      sources.set(i, sources.get(i).withWeight(weight));
    }
  }

  private static Aggregate aggregate(Call call, int at) {
    for (Aggregate aggregate : Aggregate.values()) {
      if (call.isOption(at, aggregate.name().toLowerCase(Locale.ROOT))) {
        return aggregate;
      }
    }
    throw CommandError.syntax();
  }

  /** Returns whether the reply includes the scores. */
  boolean withScores() {
    return withScores;
  }

  // ---- the result

  /** Returns the result, not in the compact encoding. */
  SortedSetValue result(EncodingLimits limits) {
    SortedSetValue result = SortedSetValue.large(limits);
    switch (kind) {
      case UNION -> union(result);
      case INTER -> intersect(result, Long.MAX_VALUE);
      case DIFF -> subtract(result);
    }
    return result;
  }

  /** Returns the number of common members of all sets, up to the given limit. */
  int cardinality(EncodingLimits limits) {
    SortedSetValue result = SortedSetValue.large(limits);
    intersect(result, limit == 0 ? Long.MAX_VALUE : limit);
    return result.size();
  }

  private List<WeightedInput> smallestFirst() {
    return sources.stream().sorted(Comparator.comparingInt(WeightedInput::size)).toList();
  }

  private void union(SortedSetValue result) {
    Map<Bytes, Double> scores = new LinkedHashMap<>();
    for (WeightedInput source : smallestFirst()) {
      source.forEach((member, score) -> scores.merge(member, source.weigh(score), aggregate::of));
    }
    scores.forEach(result::put);
  }

  private void intersect(SortedSetValue result, long most) {
    List<WeightedInput> ordered = smallestFirst();
    WeightedInput smallest = ordered.get(0);
    smallest.forEach((member, score) -> {
      double sum = smallest.weigh(score);
      for (int i = 1; i < ordered.size(); i++) {
        @Nullable Double other = ordered.get(i).score(member);
        if (other == null) {
          return;
        }
        sum = aggregate.of(sum, other * ordered.get(i).weight());
      }
      if (result.size() < most) {
        result.put(member, sum);
      }
    });
  }

  private void subtract(SortedSetValue result) {
    List<WeightedInput> others = sources.subList(1, sources.size());
    sources
        .get(0)
        .forEach((member, score) -> {
          if (others.stream().allMatch(other -> other.score(member) == null)) {
            result.put(member, score);
          }
        });
  }
}
