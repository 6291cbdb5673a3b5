package io.holdfast.lock.spring.internal.checks;

import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.internal.method.LockOperation;
import io.holdfast.lock.spring.internal.method.NamePattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds annotations that name the same lock, but do not agree on what it is. */
final class NameConflicts {

  /** Equal names of two clients are different locks. */
  private record Name(String client, String pattern) {}

  private NameConflicts() {}

  static List<Finding> find(Collection<LockOperation> operations) {
    Map<Name, List<LockOperation>> byName = new LinkedHashMap<>();
    for (LockOperation operation : operations) {
      for (NamePattern pattern : operation.names().patterns()) {
        byName
            .computeIfAbsent(new Name(operation.client(), pattern.text()), any -> new ArrayList<>())
            .add(operation);
      }
    }
    List<Finding> found = new ArrayList<>();
    byName.forEach((name, users) -> {
      if (users.size() > 1) {
        users.sort(Comparator.comparing(user -> user.method().toString()));
        mixedKinds(name.pattern, users).ifPresent(found::add);
        mixedPermits(name.pattern, users).ifPresent(found::add);
        found.addAll(unfencedWriters(name.pattern, users));
      }
    });
    return found;
  }

  private static Optional<Finding> mixedKinds(String name, List<LockOperation> users) {
    LockOperation first = users.get(0);
    return users.stream()
        .filter(other -> family(other) != family(first))
        .findFirst()
        .map(other ->
            new Finding(
                "mixed-kinds",
                name,
                "Lock '%s' is %s in %s and %s in %s. These are separate locks, which do not exclude each other"
                    .formatted(name, first.kind(), first.method(), other.kind(), other.method()),
                "Use one kind for this name, or READ together with WRITE"));
  }

  private static LockKind family(LockOperation operation) {
    return operation.kind() == LockKind.READ ? LockKind.WRITE : operation.kind();
  }

  private static Optional<Finding> mixedPermits(String name, List<LockOperation> users) {
    List<LockOperation> limited =
        users.stream().filter(user -> user.kind() == LockKind.PERMIT).toList();
    return limited.stream()
        .filter(other -> other.permits() != limited.get(0).permits())
        .findFirst()
        .map(other ->
            new Finding(
                "mixed-permits",
                name,
                "Lock '%s' has permits = %s in %s and %s in %s, so the lower limit does not hold"
                    .formatted(
                        name,
                        limited.get(0).permits(),
                        limited.get(0).method(),
                        other.permits(),
                        other.method()),
                "Use the same number in both, or two names"));
  }

  private static List<Finding> unfencedWriters(String name, List<LockOperation> users) {
    List<LockOperation> writers =
        users.stream()
            .filter(user -> user.isExclusive() && !user.transaction().readOnly())
            .toList();
    LockOperation fenced = writers.stream().filter(LockOperation::fenced).findFirst().orElse(null);
    if (fenced == null) {
      return List.of();
    }
    return writers.stream()
        .filter(writer -> !writer.fenced())
        .map(writer ->
            new Finding(
                "unfenced-writer",
                writer.method().toString(),
                "Lock '%s' is fenced in %s, but not in %s, so a holder that has lost it can still overwrite an update"
                    .formatted(name, fenced.method(), writer.method()),
                "Set fenced = true in both, or @Transactional(readOnly = true) if it only"
                    + " reads"))
        .toList();
  }
}
