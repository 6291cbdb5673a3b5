package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.core.LockFixture;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Configuration;
import org.springframework.samples.petclinic.Visits;

/** Which annotations apply to a method. A call holds the locks of all of them. */
class SeveralAnnotationsTest extends LockFixture {

  @Retention(RetentionPolicy.RUNTIME)
  @DistributedLock("stock")
  @interface LocksStock {}

  @Retention(RetentionPolicy.RUNTIME)
  @DistributedLock("account")
  @interface LocksAccount {}

  /** Declares a lock for each implementation. */
  interface Audited {
    @DistributedLock("audit")
    List<HeldLock> close();
  }

  /** Unrelated to the other interface. */
  interface Billed {
    @DistributedLock("bill")
    List<HeldLock> close();
  }

  /** Has methods with several locks. */
  static class Shop implements Audited, Billed {

    @LocksStock
    @LocksAccount
    public List<HeldLock> composed() {
      return HeldLock.current();
    }

    @LocksStock
    @DistributedLock("cash")
    public List<HeldLock> composedAndDirect() {
      return HeldLock.current();
    }

    @DistributedLock(name = "account", key = "#{#from}")
    @DistributedLock(name = "account", key = "#{#to}")
    public List<HeldLock> transfer(String from, String to) {
      return HeldLock.current();
    }

    @Override
    public List<HeldLock> close() {
      return HeldLock.current();
    }
  }

  /** Its locks cannot be acquired together. */
  static class Impatient {
    @DistributedLock("a")
    @DistributedLock(name = "b", waitTime = "0s")
    public void run() {}
  }

  /** Only mutexes can be acquired together. */
  static class Readers {
    @DistributedLock(name = "a", kind = LockKind.READ)
    @DistributedLock(name = "b", kind = LockKind.READ)
    public void run() {}
  }

  /** Locks each public method. */
  @DistributedLock("all")
  static class Whole {

    public List<HeldLock> run() {
      return HeldLock.current();
    }

    @Override
    public String toString() {
      return "locks: " + HeldLock.current();
    }
  }

  /** Has a job beside its beans, as small applications do. */
  @Configuration
  static class Application {

    @DistributedLock("job")
    public List<HeldLock> job() {
      return HeldLock.current();
    }
  }

  private static void assertHeld(Function<Shop, List<HeldLock>> call, String... names) {
    application()
        .withBean(Shop.class)
        .run(context ->
            assertThat(call.apply(context.getBean(Shop.class)))
                .extracting(HeldLock::name)
                .containsExactlyInAnyOrder(names));
  }

  private static void assertRejected(Class<?> bean, String problem) {
    application()
        .withBean(bean)
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(problem));
  }

  @Test
  void twoComposedAnnotations_areBothHeld() {
    assertHeld(Shop::composed, "stock", "account");
  }

  @Test
  void composedAndDirectAnnotation_areBothHeld() {
    assertHeld(Shop::composedAndDirect, "stock", "cash");
  }

  @Test
  void repeatedAnnotation_isHeldForEachKey() {
    assertHeld(shop -> shop.transfer("1", "2"), "account:1", "account:2");
  }

  @Test
  void annotationsOfTwoInterfaces_areBothHeld() {
    assertHeld(Shop::close, "audit", "bill");
  }

  @Test
  void differentOptions_failTheStart() {
    assertRejected(Impatient.class, "its annotations have different values for waitTime");
  }

  @Test
  void severalReadLocks_failTheStart() {
    assertRejected(Readers.class, "it has several locks, but their kind is READ");
  }

  @Test
  void annotationOnAClass_locksItsMethods() {
    application()
        .withBean(Whole.class)
        .run(context -> assertThat(context.getBean(Whole.class).run()).hasSize(1));
  }

  /** Spring's proxies answer {@code equals} and {@code hashCode} themselves. */
  @Test
  void annotationOnAClass_doesNotLockToString() {
    application()
        .withBean(Whole.class)
        .run(context -> assertThat(context.getBean(Whole.class).toString()).isEqualTo("locks: []"));
  }

  @Test
  void methodOfAConfigurationClass_isLocked() {
    application()
        .withUserConfiguration(Application.class)
        .run(context -> assertThat(context.getBean(Application.class).job()).hasSize(1));
  }

  @Test
  void applicationBelowSpringsPackage_isLocked() {
    application()
        .withBean(Visits.class)
        .run(context -> assertThat(context.getBean(Visits.class).book()).hasSize(1));
  }
}
