package io.holdfast.lock.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaModifier.PROTECTED;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static com.tngtech.archunit.core.domain.JavaModifier.SYNTHETIC;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the internal types that a type of the API shows to its users. */
final class NoInternalTypes extends ArchCondition<JavaClass> {

  static final DescribedPredicate<JavaClass> INTERNAL =
      resideInAnyPackage(
          "io.holdfast..internal..", "io.holdfast.lock.engine..", "io.holdfast.lock.spi");

  /**
   * Other modules call these methods, which need the private state of a public package. The tag
   * {@code @hidden} keeps them out of the Javadoc.
   */
  private static final Set<String> HIDDEN =
      Set.of(
          "io.holdfast.lock.metrics.Instrumentation.events",
          "io.holdfast.lock.redis.RedisLocks$Builder.build",
          "io.holdfast.lock.redis.RedisLocks$Builder.start",
          "io.holdfast.lock.redlock.RedLocks$Builder.build",
          "io.holdfast.lock.redlock.RedLocks$Builder.start");

  NoInternalTypes() {
    super("name no internal type in a public signature");
  }

  @Override
  public void check(JavaClass type, ConditionEvents events) {
    if (!isAccessible(type)) {
      return;
    }
    Stream<JavaType> parents =
        Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream());
    report(
        type.getName(),
        parents.flatMap(parent -> parent.getAllInvolvedRawTypes().stream()),
        events);
    for (JavaMember member : type.getAllMembers()) {
      if (isVisible(member)
          && !HIDDEN.contains(member.getOwner().getName() + "." + member.getName())) {
        report(member.getFullName(), member.getAllInvolvedRawTypes().stream(), events);
      }
    }
  }

  private static void report(String signature, Stream<JavaClass> named, ConditionEvents events) {
    named
        .filter(INTERNAL)
        .forEach(type ->
            events.add(
                SimpleConditionEvent.violated(type, signature + " names " + type.getName())));
  }

  private static boolean isAccessible(JavaClass type) {
    return isVisible(type)
        && type.getEnclosingClass().map(NoInternalTypes::isAccessible).orElse(true);
  }

  private static boolean isVisible(HasModifiers element) {
    var modifiers = element.getModifiers();
    return (modifiers.contains(PUBLIC) || modifiers.contains(PROTECTED))
        && !modifiers.contains(SYNTHETIC);
  }
}
