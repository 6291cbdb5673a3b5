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
   */
  public static void run(
      Map<String, Set<LockOperation>> operationsByBean,
      Predicate<String> hasSubclassProxy,
      Mistakes mistakes) {
    List<Finding> found = new ArrayList<>();
    Set<Class<?>> searched = new HashSet<>();
    Set<LockOperation> all = new LinkedHashSet<>();
    operationsByBean.forEach(
        (name, locked) -> {
          all.addAll(locked);
          if (searched.add(locked.iterator().next().method().type())) {
            mistakes
                .search(() -> SelfCalls.find(locked, hasSubclassProxy.test(name)))
                .ifPresent(calls -> calls.forEach(call -> found.add(finding(call))));
          }
        });
    for (LockOperation each : all) {
      if (each.isBeanMethod()) {
        UnlockedWork.checkBeanMethod(each.method(), each.method().returnType(), mistakes);
      }
    }
    mistakes.search(() -> NameConflicts.find(all)).ifPresent(found::addAll);
    mistakes.report(found);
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
