package io.holdfast.lock.spring.internal.checks;

import io.holdfast.lock.spring.internal.method.LockOperation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the mistakes that are visible in the code of the beans. */
public final class StartupChecks {

  private StartupChecks() {}

  /**
   * Reports all findings together, so that a refused startup names all of them.
   *
   * @param operationsByBean the locked methods of each bean that has any
   * @param hasSubclassProxy whether the proxy of the named bean extends the bean's class
   * @param isRepeatedCron whether every instance would run a method at each of its cron times
   */
  public static void run(
      Map<String, Set<LockOperation>> operationsByBean,
      Predicate<String> hasSubclassProxy,
      Predicate<LockOperation> isRepeatedCron,
      Mistakes mistakes) {
    List<Finding> found = new ArrayList<>();
    Set<Class<?>> searched = new HashSet<>();
    Set<LockOperation> all = new LinkedHashSet<>();
    operationsByBean.forEach((name, locked) -> {
      all.addAll(locked);
      if (searched.add(locked.iterator().next().method().type())) {
        mistakes
            .search(() -> SelfCalls.find(locked, hasSubclassProxy.test(name)))
            .ifPresent(calls -> calls.forEach(call -> found.add(finding(call))));
      }
    });
    for (LockOperation each : all) {
      found.addAll(ofMethod(each, isRepeatedCron, mistakes));
    }
    mistakes.search(() -> NameConflicts.find(all)).ifPresent(found::addAll);
    mistakes.report(found);
  }

  /** Checks the methods of a bean whose class was not known at startup. */
  public static void runLate(
      Set<LockOperation> operations, Predicate<LockOperation> isRepeatedCron, Mistakes mistakes) {
    mistakes.report(
        operations.stream()
            .flatMap(each -> ofMethod(each, isRepeatedCron, mistakes).stream())
            .toList());
  }

  private static List<Finding> ofMethod(
      LockOperation operation, Predicate<LockOperation> isRepeatedCron, Mistakes mistakes) {
    List<Finding> found = new ArrayList<>();
    mistakes.search(() -> UnlockedWork.find(operation)).ifPresent(found::addAll);
    if (isRepeatedCron.test(operation)) {
      found.add(UnlockedWork.cronWithoutJob(operation.method()));
    }
    return found;
  }

  private static Finding finding(SelfCalls.Bypass call) {
    return new Finding(
            "self-call",
            call.site().place(),
            call.site().line(),
            "%s calls %s on this, which bypasses the proxy, so it runs without its lock%s"
                .formatted(
                    call.site(),
                    call.target(),
                    call.isCertain()
                        ? ""
                        : " if its key differs from the caller's. This warning is needless if both"
                            + " are equal"),
            "Call it through an injected bean, or give the calling method the same lock")
        .refusableIf(call.isCertain());
  }
}
