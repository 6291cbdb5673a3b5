package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockDeclarationException;
import io.holdfast.lock.spring.LockFailureHandler;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.PriorityOrdered;

/** Invalid annotations, which fail the start with a description of the problem. */
@Tag("ci")
class InvalidAnnotationTest extends LockFixture {

  private static void assertRejected(Class<?> bean, String problem, String action) {
    assertRejected(application().withBean(bean), problem, action);
  }

  private static void assertRejected(
      ApplicationContextRunner application, String problem, String action) {
    application.run(context -> {
      assertThat(context).hasFailed();
      Throwable failure = context.getStartupFailure();
      while (!(failure instanceof LockDeclarationException) && failure.getCause() != null) {
        failure = failure.getCause();
      }
      assertThat(failure)
          .isInstanceOf(LockDeclarationException.class)
          .hasMessageContaining(problem);
      assertThat(((LockDeclarationException) failure).action()).contains(action);
    });
  }

  static class Nameless {
    @DistributedLock
    public void run() {}
  }

  @Test
  void noName() {
    assertRejected(Nameless.class, "has no name", "@DistributedLock(\"orders\")");
  }

  static class ExpressionInName {
    @DistributedLock("order:#{#id}")
    public void run(String id) {}
  }

  @Test
  void expressionInTheName() {
    assertRejected(ExpressionInName.class, "contains an expression", "to key");
  }

  static class RetainedReadLock {
    @DistributedLock(name = "a", kind = LockKind.READ, retain = "30s")
    public void run() {}
  }

  @Test
  void retainedLockOfAnotherKind() {
    assertRejected(RetainedReadLock.class, "sets retain, but its kind is READ", "remove retain");
  }

  static class MisspeltKey {
    @DistributedLock(name = "a", key = "#{#ghost}")
    public void run(String id) {}
  }

  @Test
  void misspeltParameter() {
    assertRejected(MisspeltKey.class, "reads #ghost", "parameters");
  }

  static class MisspeltDeepInside {
    @DistributedLock(name = "a", key = "x-#{#id.concat(#ghost)}")
    public void run(String id) {}
  }

  @Test
  void misspeltParameterInsideACall() {
    assertRejected(MisspeltDeepInside.class, "reads #ghost", "parameters");
  }

  static class PositionBeyond {
    @DistributedLock(name = "a", key = "#{#p1}")
    public void run(String id) {}
  }

  @Test
  void positionBeyondTheParameters() {
    assertRejected(PositionBeyond.class, "reads #p1", "#p0");
  }

  static class BareVariable {
    @DistributedLock(name = "a", key = "#id")
    public void run(String id) {}
  }

  @Test
  void keyWithoutBraces() {
    assertRejected(BareVariable.class, "same for all calls", "Write #{#id}");
  }

  static class BrokenExpression {
    @DistributedLock(name = "a", key = "#{#id +}")
    public void run(String id) {}
  }

  @Test
  void brokenExpression() {
    assertRejected(BrokenExpression.class, "cannot be parsed", "#{#id}");
  }

  static class UnknownFunction {
    @DistributedLock(name = "a", key = "#{#hash(#id)}")
    public void run(String id) {}
  }

  @Test
  void unknownFunction() {
    assertRejected(UnknownFunction.class, "functions are not supported", "Call a bean");
  }

  static class NestedDigest {
    @DistributedLock(name = "a", key = "#{'a' + #digest(#id)}")
    public void run(String id) {}
  }

  @Test
  void digestWithinAnExpression() {
    assertRejected(NestedDigest.class, "within another expression", "braces of its own");
  }

  static class EmptyDigest {
    @DistributedLock(name = "a", key = "#{#digest()}")
    public void run(String id) {}
  }

  @Test
  void digestWithoutAValue() {
    assertRejected(EmptyDigest.class, "without a value", "#root.args");
  }

  static class MisspeltDigest {
    @DistributedLock(name = "a", key = "#{#digest(#args)}")
    public void run(String id) {}
  }

  @Test
  void digestOfAnUnknownVariable() {
    assertRejected(MisspeltDigest.class, "no such parameter", "#root.args");
  }

  static class UnresolvedPlaceholder {
    @DistributedLock("${not.there}")
    public void run() {}
  }

  @Test
  void placeholderWithoutAValue() {
    assertRejected(UnresolvedPlaceholder.class, "not.there", "Define the property");
  }

  static class BadTime {
    @DistributedLock(name = "a", waitTime = "soon")
    public void run() {}
  }

  @Test
  void invalidDuration() {
    assertRejected(BadTime.class, "'soon' is not a duration", "10s");
  }

  static class TimeBeyondLimits {
    @DistributedLock(name = "a", leaseTime = "1ms")
    public void run() {}
  }

  @Test
  void durationOutsideItsLimits() {
    assertRejected(TimeBeyondLimits.class, "leaseTime must be", "limits");
  }

  /** Probably means 30 seconds. */
  static class TimeWithoutUnit {
    @DistributedLock(name = "a", leaseTime = "30")
    public void work() {}
  }

  @Test
  void leaseTimeWithoutUnit() {
    assertRejected(TimeWithoutUnit.class, "'30' has no unit", "leaseTime = \"30s\"");
  }

  static class HourInSeconds {
    @DistributedLock(name = "a", maxHold = "3600")
    public void work() {}
  }

  @Test
  void maxHoldWithoutUnit() {
    assertRejected(HourInSeconds.class, "maxHold '3600' has no unit", "\"3600s\"");
  }

  static class ControlCharacterInName {
    @DistributedLock("a\nb")
    public void work() {}
  }

  @Test
  void invalidName() {
    assertRejected(ControlCharacterInName.class, "name", "Choose another name");
  }

  static class MinBeyondMax {
    @DistributedLock(name = "a", minHold = "2s", maxHold = "1s")
    public void run() {}
  }

  @Test
  void minHoldBeyondMaxHold() {
    assertRejected(MinBeyondMax.class, "longer than its maxHold", "Swap");
  }

  static class PrivateMethod {
    @DistributedLock("a")
    @SuppressWarnings("UnusedMethod") // The lock interceptor would call it, if it could.
    private void run() {}
  }

  @Test
  void privateMethod() {
    assertRejected(PrivateMethod.class, "it is private", "overridable");
  }

  static class StaticMethod {
    @DistributedLock("a")
    public static void run() {}
  }

  @Test
  void staticMethod() {
    assertRejected(StaticMethod.class, "it is static", "overridable");
  }

  static class FinalMethod {
    @DistributedLock("a")
    public final void run() {}
  }

  @Test
  void finalMethod() {
    assertRejected(FinalMethod.class, "it is final", "overridable");
  }

  @Configuration(proxyBeanMethods = false)
  static class LazyFinalClass {

    static final class Final {
      @DistributedLock("a")
      public void run() {}
    }

    @Bean
    @Lazy
    Final later() {
      return new Final();
    }
  }

  @Test
  void finalClass_ofALazyBean() {
    assertRejected(
        application().withUserConfiguration(LazyFinalClass.class),
        "class is final",
        "Remove final");
  }

  @Configuration(proxyBeanMethods = false)
  static class LazyMisspelt {

    @Bean
    @Lazy
    MisspeltKey later() {
      return new MisspeltKey();
    }
  }

  @Test
  void misspeltKey_ofALazyBean() {
    assertRejected(
        application().withUserConfiguration(LazyMisspelt.class), "reads #ghost", "parameters");
  }

  static class SkippedPrimitive {
    @DistributedLock(name = "a", onFailure = OnFailure.SKIP)
    public int run() {
      return 1;
    }
  }

  @Test
  void skippedPrimitive() {
    assertRejected(SkippedPrimitive.class, "returns int", "Optional");
  }

  static class PlainFuture {
    @DistributedLock("a")
    public Future<String> run() {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void plainFuture() {
    assertRejected(PlainFuture.class, "returns Future", "CompletableFuture");
  }

  static class NoFallback {
    @DistributedLock(name = "a", onFailure = OnFailure.FALLBACK)
    public void run() {}
  }

  @Test
  void missingFallback() {
    assertRejected(NoFallback.class, "no fallback and no handler", "Set exactly one");
  }

  static class TwoFallbacks {
    @DistributedLock(
        name = "a",
        onFailure = OnFailure.FALLBACK,
        fallback = "other",
        handler = Handler.class)
    public void run() {}

    interface Handler extends LockFailureHandler {}
  }

  @Test
  void fallbackAndHandler() {
    assertRejected(TwoFallbacks.class, "both", "Set exactly one");
  }

  static class WrongFallback {
    @DistributedLock(name = "a", onFailure = OnFailure.FALLBACK, fallback = "other")
    public String run(String id) {
      return id;
    }

    @SuppressWarnings("UnusedMethod") // The lock interceptor must not call it.
    private String other(int id) {
      return "" + id;
    }
  }

  @Test
  void fallbackWithOtherParameters() {
    assertRejected(
        WrongFallback.class, "no fallback method other", "type LockException is optional");
  }

  static class PermitsOfAMutex {
    @DistributedLock(name = "a", permits = 2)
    public void run() {}
  }

  @Test
  void permitsOfAMutex() {
    assertRejected(PermitsOfAMutex.class, "is not PERMIT", "LockKind.PERMIT");
  }

  static class NoPermits {
    @DistributedLock(name = "a", kind = LockKind.PERMIT, permits = 0)
    public void run() {}
  }

  @Test
  void noPermits() {
    assertRejected(NoPermits.class, "less than 1", "at least 1");
  }

  static class Fine {
    @DistributedLock("a")
    public void run() {}
  }

  /** Depends on a bean that is created before proxies are possible. */
  record Early(Fine fine) implements BeanPostProcessor, PriorityOrdered {

    @Override
    public int getOrder() {
      return 0;
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class TooEarly {

    @Bean
    static Fine fine() {
      return new Fine();
    }

    @Bean
    static Early early(Fine fine) {
      return new Early(fine);
    }
  }

  @Test
  void beanWithoutItsProxy() {
    application()
        .withUserConfiguration(TooEarly.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("no proxy with the lock interceptor")
                .hasStackTraceContaining("ObjectProvider"));
  }

  /** Has a method that is not in its interface. */
  static class Implementing implements Supplier<String> {

    @Override
    public String get() {
      return "";
    }

    @DistributedLock("a")
    public void beside() {}
  }

  @Test
  void methodBesideAnInterfaceProxy() {
    application()
        .withPropertyValues("spring.aop.proxy-target-class=false")
        .withBean("implementing", Implementing.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("only implements interfaces")
                .hasStackTraceContaining("proxy-target-class=true"));
  }

  @Test
  void disabledAutoProxying_isReplaced() {
    application()
        .withPropertyValues("spring.aop.auto=false")
        .withBean(Fine.class)
        .run(context -> assertThat(context).hasNotFailed());
  }
}
