package io.holdfast.lock.spring.internal.checks;

import java.util.List;

/**
 * A mistake at one call site of the application.
 *
 * @param kind the name of the mistake in {@code accepted-mistakes}, such as {@code self-call}
 * @param place the method or the declared name of a lock. It has no line, so that an accepted
 *     finding stays accepted when its file is edited, and no key, so that there are few places
 * @param line the line within that method, or zero
 * @param problem sentences that say where it is and what can go wrong, without the last full stop
 * @param cure one sentence, without its full stop
 * @param path the place with the lines that call it, if it may be a helper; otherwise the place
 * @param lockNames the locks of the call; empty if the mistake matters for any kind of resource
 * @param isRefusable false if the policy {@code fail} only logs the finding
 */
public record Finding(
    String kind,
    String place,
    int line,
    String problem,
    String cure,
    String path,
    List<String> lockNames,
    boolean isRefusable) {

  /** Creates a finding that the policy {@code fail} refuses. */
  public Finding(String kind, String place, int line, String problem, String cure) {
    this(kind, place, line, problem, cure, place, List.of(), /* isRefusable= */ true);
  }

  /** Creates such a finding without a line. */
  public Finding(String kind, String place, String problem, String cure) {
    this(kind, place, 0, problem, cure);
  }

  /** Returns the same finding for locks that may protect something other than rows. */
  public Finding ofLocks(List<String> names) {
    return new Finding(kind, place, line, problem, cure, path, names, isRefusable);
  }

  /** Returns the finding of another kind at the same call site. */
  public Finding as(String otherKind) {
    return new Finding(otherKind, place, line, problem, cure, path, lockNames, isRefusable);
  }

  public Finding refusableIf(boolean condition) {
    return new Finding(kind, place, line, problem, cure, path, lockNames, isRefusable && condition);
  }

  /** Returns the value that accepts only this finding. */
  public String id() {
    return entry(path);
  }

  /** Returns the value that accepts all findings of this kind and place, whatever their path. */
  String placeId() {
    return entry(place);
  }

  /** A comma would split the entry in a list of properties. */
  private String entry(String where) {
    return kind + ":" + where.replace(',', '_');
  }

  /** Returns a text that is equal for all findings of this kind at this call site. */
  public String key() {
    return id() + ":" + line;
  }
}
