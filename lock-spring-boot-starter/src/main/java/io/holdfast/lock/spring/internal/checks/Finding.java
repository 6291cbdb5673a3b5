package io.holdfast.lock.spring.internal.checks;

import io.holdfast.lock.spring.internal.method.NamePattern;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A mistake at one call site of the application.
 *
 * @param kind the name of the mistake in {@code accepted-mistakes}, such as {@code self-call}
 * @param place the method or the declared name of a lock. It has no line, so that an accepted
 *     finding stays accepted when its file is edited, and no key, so that there are few places. If
 *     each caller needs its own fix, an {@code @} and the caller follow, and no entry can name it
 * @param line the line within that method, or zero
 * @param problem sentences that say where it is and what can go wrong, without the last full stop
 * @param cure one sentence, without its full stop
 * @param id what the message offers for {@code accepted-mistakes}
 * @param lockNames the locks of the call; empty if the mistake matters for any kind of resource
 * @param isRefusable false if the policy {@code fail} only logs the finding
 */
public record Finding(
    String kind,
    String place,
    int line,
    String problem,
    String cure,
    String id,
    List<String> lockNames,
    boolean isRefusable) {

  /** Creates a finding that the policy {@code fail} refuses. */
  public Finding(String kind, String place, int line, String problem, String cure) {
    this(kind, place, line, problem, cure, entry(kind, place), List.of(), /* isRefusable= */ true);
  }

  /** Creates such a finding without a line. */
  public Finding(String kind, String place, String problem, String cure) {
    this(kind, place, 0, problem, cure);
  }

  /** Returns the same finding for locks that may protect something other than rows. */
  public Finding ofLocks(List<String> names) {
    return new Finding(kind, place, line, problem, cure, id, names, isRefusable);
  }

  /** Does the same, and offers the patterns of their names instead of the place. */
  public Finding ofLocks(List<String> names, List<NamePattern> patterns) {
    // A comma would split the entry in a list of properties.
    String offered =
        patterns.stream()
            .map(each -> each.text().replace(',', '*'))
            .distinct()
            .collect(Collectors.joining(","));
    return new Finding(kind, place, line, problem, cure, offered, names, isRefusable);
  }

  public Finding refusableIf(boolean condition) {
    return new Finding(kind, place, line, problem, cure, id, lockNames, isRefusable && condition);
  }

  /** Returns the entry that accepts all findings of this kind and place. */
  String placeId() {
    return entry(kind, place);
  }

  /** A comma would split the entry in a list of properties. */
  private static String entry(String kind, String place) {
    return kind + ":" + place.replace(',', '_');
  }

  /** Returns a text that is equal for all findings of this kind at this call site. */
  public String key() {
    return placeId() + ":" + line;
  }
}
