package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.FencingToken;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.LockInterruptedException;
import io.holdfast.lock.spring.core.LockFixture;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.Duration;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.ApplicationObjectSupport;
import org.springframework.core.annotation.AliasFor;

/** Locked methods that have completed when they return. */
class LockedMethodTest extends LockFixture {

  /** An order with an id. */
  record Order(String id, Object nameless) {}

  /** The annotation on methods. */
  static class Shop {

    @DistributedLock("shop")
    public boolean isFreeInside() {
      return isFree("shop");
    }

    @DistributedLock(name = "shop", key = "#{#id}")
    public boolean isFreeInside(String id) {
      return isFree("shop:" + id);
    }

    @DistributedLock(name = "shop", key = "#{#order.id}-#{#p1 + 1}")
    public boolean isFreeInside(Order order, int part) {
      return isFree("shop:" + order.id() + "-" + (part + 1));
    }

    @DistributedLock(name = "shop", key = "#{@tenant.get()}")
    public boolean isFreeForTenant() {
      return isFree("shop:acme");
    }

    @DistributedLock(name = "shop", key = "#{#order.nameless}")
    public void nameless(Order order) {}

    @DistributedLock(name = "${shop.lock}", waitTime = "${shop.wait}")
    public boolean isFreeByProperty() {
      return isFree("configured");
    }

    @DistributedLock(name = "shop:once", waitTime = "0s")
    public void once() {}

    @DistributedLock(name = "shop:patient", waitTime = "PT1M")
    public void patient() {}

    @DistributedLock(name = "shop:patient", waitTime = "60000ms")
    public void patientAndDeclared() throws InterruptedException {}

    @DistributedLock("shop:throws")
    public void fails() {
      throw new IllegalStateException("of the body");
    }

    @DistributedLock("shop:token")
    public long token(FencingToken token, String other) {
      return token.value();
    }

    @DistributedLock("shop:assert")
    public void asserts() {
      LockAssert.assertHeld();
      LockAssert.assertHeld("shop:assert");
    }

    @DistributedLock("shop:assert")
    public void assertsAnother() {
      LockAssert.assertHeld("shop:other");
    }

    public void callsItself() {
      assertsHeld();
    }

    @DistributedLock("shop:self")
    public void assertsHeld() {
      LockAssert.assertHeld();
    }

    @DistributedLock(name = "shop:min", minHold = "10m")
    public void atLeast() {}

    @DistributedLock(name = "shop:max", maxHold = "100ms", leaseTime = "50ms")
    public void atMost() {
      Awaitility.await()
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(10))
          .until(() -> catchThrowable(LockAssert::assertHeld) != null);
      LockAssert.assertHeld();
    }

    @DistributedLock(name = "shop:interrupt", interruptOnLoss = true)
    public boolean interrupted() {
      new Thread(() -> forceRelease("shop:interrupt")).start();
      Awaitility.await()
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(10))
          .until(() -> Thread.currentThread().isInterrupted());
      return Thread.interrupted();
    }

    @DistributedLock("shop:outer")
    public void around(Runnable inner) {
      inner.run();
    }

    @Alone
    public boolean isFreeByMeta() {
      return isFree("alone");
    }

    public boolean isFreeWithoutLock() {
      return isFree("shop");
    }
  }

  /** A meta-annotation of the application. */
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  @DistributedLock("alone")
  @interface Alone {

    @AliasFor(annotation = DistributedLock.class, attribute = "key")
    String[] key() default {};
  }

  /** Calls another locked bean while it holds a lock. */
  static class Nesting {

    private final Shop shop;

    Nesting(Shop shop) {
      this.shop = shop;
    }

    @DistributedLock("shop")
    public boolean joins() {
      return shop.isFreeInside();
    }
  }

  /** The annotation on a class. */
  @DistributedLock("whole")
  static class Whole {

    public boolean isFreeInside() {
      return isFree("whole");
    }

    @DistributedLock("whole:own")
    public boolean hasItsOwn() {
      return isFree("whole") && !isFree("whole:own");
    }

    boolean isNotPublic() {
      return isFree("whole");
    }
  }

  /** Inherits a final method from Spring. */
  @DistributedLock("aware")
  static class Aware extends ApplicationObjectSupport {

    public boolean isFreeInside() {
      return isFree("aware");
    }
  }

  /** The annotation on an interface. */
  interface Contract {

    @DistributedLock("contract")
    boolean isFreeInside();
  }

  /** Implements an annotated method without its own annotation. */
  static class Fulfilled implements Contract {

    @Override
    public boolean isFreeInside() {
      return isFree("contract");
    }
  }

  /** A generic type, so that the compiler generates a bridge method. */
  abstract static class Generic<T> {

    public abstract boolean isFreeInside(T id);
  }

  /** Overrides the generic method. */
  static class Specific extends Generic<Integer> {

    @Override
    @DistributedLock(name = "specific", key = "#{#id}")
    public boolean isFreeInside(Integer id) {
      return isFree("specific:" + id);
    }
  }

  private static ApplicationContextRunner shopping() {
    return application()
        .withPropertyValues(
            "shop.lock=configured",
            "shop.wait=2s",
            "holdfast.lock.accepted-mistakes=self-call:%s.callsItself"
                .formatted(Shop.class.getName()))
        .withBean("tenant", Tenant.class)
        .withBean(Shop.class)
        .withBean(Nesting.class)
        .withBean(Whole.class)
        .withBean(Fulfilled.class)
        .withBean(Specific.class);
  }

  /** A bean that is used in keys. */
  static class Tenant {
    public String get() {
      return "acme";
    }
  }

  private static void inShop(Consumer<Shop> what) {
    shopping().run(context -> what.accept(context.getBean(Shop.class)));
  }

  @Test
  void lock_isHeldInsideTheMethodAndFreeAfterwards() {
    inShop(shop -> {
      assertThat(shop.isFreeInside()).isFalse();
      assertThat(isFree("shop")).isTrue();
    });
  }

  @Test
  void unannotatedMethod_acquiresNoLock() {
    inShop(shop -> assertThat(shop.isFreeWithoutLock()).isTrue());
  }

  @Test
  void argumentAsKey_isPartOfTheName() {
    inShop(shop -> assertThat(shop.isFreeInside("7")).isFalse());
  }

  @Test
  void key_canUsePropertiesAndPositions() {
    inShop(shop -> assertThat(shop.isFreeInside(new Order("7", ""), 1)).isFalse());
  }

  @Test
  void key_canUseABean() {
    inShop(shop -> assertThat(shop.isFreeForTenant()).isFalse());
  }

  @Test
  void placeholders_areResolved() {
    inShop(shop -> assertThat(shop.isFreeByProperty()).isFalse());
  }

  @Test
  void nullKey_isRejected() {
    inShop(shop ->
        assertThatIllegalArgumentException()
            .isThrownBy(() -> shop.isFreeInside((String) null))
            .withMessageContaining("#{#id}")
            .withMessageContaining("is null"));
  }

  @Test
  void blankKey_isRejected() {
    inShop(shop ->
        assertThatIllegalArgumentException()
            .isThrownBy(() -> shop.isFreeInside(" "))
            .withMessageContaining("is blank"));
  }

  @Test
  void keyWithoutToString_isRejected() {
    inShop(shop ->
        assertThatIllegalArgumentException()
            .isThrownBy(() -> shop.nameless(new Order("7", new Object())))
            .withMessageContaining("no toString()"));
  }

  @Test
  void takenLock_throwsAfterTheWaitTime() {
    inShop(shop -> {
      try (Lease elsewhere = holdElsewhere("shop:once")) {
        assertThat(elsewhere.isHeld()).isTrue();
        assertThat(catchThrowable(shop::once)).isInstanceOf(LockTimeoutException.class);
      }
    });
  }

  @Test
  void interruptedWait_throwsAndKeepsTheInterrupt() {
    inShop(shop -> {
      try (Lease elsewhere = holdElsewhere("shop:patient")) {
        assertThat(elsewhere.isHeld()).isTrue();
        Thread.currentThread().interrupt();
        assertThat(catchThrowable(shop::patient)).isInstanceOf(LockInterruptedException.class);
        assertThat(Thread.interrupted()).isTrue();
      }
    });
  }

  @Test
  void interruptedWait_ofADeclaringMethod_throwsInterruptedException() {
    inShop(shop -> {
      try (Lease elsewhere = holdElsewhere("shop:patient")) {
        assertThat(elsewhere.isHeld()).isTrue();
        Thread.currentThread().interrupt();
        assertThat(catchThrowable(shop::patientAndDeclared))
            .isInstanceOf(InterruptedException.class);
      } finally {
        assertThat(Thread.interrupted()).isFalse();
      }
    });
  }

  @Test
  void exceptionOfTheMethod_isRethrownAfterTheRelease() {
    inShop(shop -> {
      assertThat(catchThrowable(shop::fails)).hasMessage("of the body");
      assertThat(isFree("shop:throws")).isTrue();
    });
  }

  @Test
  void fencingToken_isFilledInAndIncreases() {
    inShop(shop -> {
      long first = shop.token(null, "x");
      assertThat(first).isPositive();
      assertThat(shop.token(null, "x")).isGreaterThan(first);
    });
  }

  @Test
  void lockAssert_insideALockedMethod_returns() {
    inShop(Shop::asserts);
  }

  @Test
  void lockAssert_forAnotherLock_throws() {
    inShop(shop ->
        assertThat(catchThrowable(shop::assertsAnother))
            .isInstanceOf(IllegalStateException.class)
            .hasMessageContaining("shop:other"));
  }

  @Test
  void lockAssert_onAThreadWithoutALock_namesAnotherThreadAsACause() {
    assertThat(catchThrowable(LockAssert::assertHeld)).hasMessageContaining("on another thread");
  }

  @Test
  void lockAssert_afterSelfInvocation_throws() {
    inShop(shop ->
        assertThat(catchThrowable(shop::callsItself))
            .isInstanceOf(IllegalStateException.class)
            .hasMessageContaining("within its own object"));
  }

  @Test
  void minHold_keepsTheLockAfterTheMethod() {
    inShop(shop -> {
      shop.atLeast();
      assertThat(isFree("shop:min")).isFalse();

      redis().advance(Duration.ofMinutes(9));
      assertThat(isFree("shop:min")).isFalse();

      redis().advance(Duration.ofMinutes(2));
      assertThat(isFree("shop:min")).isTrue();
    });
  }

  @Test
  void maxHold_losesTheLease() {
    inShop(shop ->
        assertThat(catchThrowable(shop::atMost))
            .isInstanceOf(io.holdfast.lock.LeaseLostException.class));
  }

  @Test
  void interruptOnLoss_interruptsTheMethod() {
    inShop(shop -> assertThat(shop.interrupted()).isTrue());
  }

  @Test
  void nestedCallForAnotherLock_holdsBoth() {
    inShop(shop ->
        shop.around(() -> {
          assertThat(shop.isFreeInside()).isFalse();
          assertThat(isFree("shop:outer")).isFalse();
          assertThat(isFree("shop")).isTrue();
        }));
  }

  @Test
  void nestedCallForTheSameLock_joinsIt() {
    shopping()
        .run(context -> {
          assertThat(context.getBean(Nesting.class).joins()).isFalse();
          assertThat(isFree("shop")).isTrue();
        });
  }

  @Test
  void metaAnnotation_locks() {
    inShop(shop -> assertThat(shop.isFreeByMeta()).isFalse());
  }

  @Test
  void annotatedClass_locksItsPublicMethods() {
    shopping().run(context -> assertThat(context.getBean(Whole.class).isFreeInside()).isFalse());
  }

  @Test
  void annotatedMethodOfAnAnnotatedClass_usesOnlyItsOwnLock() {
    shopping().run(context -> assertThat(context.getBean(Whole.class).hasItsOwn()).isTrue());
  }

  @Test
  void annotatedClass_doesNotLockNonPublicMethods() {
    shopping().run(context -> assertThat(context.getBean(Whole.class).isNotPublic()).isTrue());
  }

  @Test
  void annotatedClass_withFinalMethodsOfSpring_locksItsOwn() {
    application()
        .withBean(Aware.class)
        .run(context -> assertThat(context.getBean(Aware.class).isFreeInside()).isFalse());
  }

  @Test
  void annotationOfAnInterface_locks() {
    shopping().run(context -> assertThat(context.getBean(Contract.class).isFreeInside()).isFalse());
  }

  @Test
  void callOfABridgeMethod_locks() {
    shopping()
        .run(context -> {
          Generic<Integer> bean = context.getBean(Specific.class);
          assertThat(bean.isFreeInside(7)).isFalse();
        });
  }
}
