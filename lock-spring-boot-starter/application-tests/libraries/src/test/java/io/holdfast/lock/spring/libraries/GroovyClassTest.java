package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import groovy.lang.Binding;
import groovy.lang.GroovyClassLoader;
import groovy.lang.GroovyObject;
import groovy.lang.GroovyShell;
import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.Map;
import org.codehaus.groovy.control.CompilerConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The annotation on a Groovy class, to which the compiler adds public methods. */
class GroovyClassTest extends LockFixture {

  private static ApplicationContextRunner withClass(String attributes, String members) {
    CompilerConfiguration compiler = new CompilerConfiguration();
    compiler.setParameters(true);
    Class<?> type =
        new GroovyClassLoader(GroovyClassTest.class.getClassLoader(), compiler)
            .parseClass(
                """
                import io.holdfast.lock.spring.DistributedLock
                import io.holdfast.lock.spring.core.LockFixture

                @DistributedLock(%s)
                class Orders {
                  %s
                }
                """
                    .formatted(attributes, members));
    return application().withClassLoader(type.getClassLoader()).withBean("orders", type);
  }

  private static Object evaluate(String script, Object orders) {
    return new GroovyShell(new Binding(Map.of("orders", orders))).evaluate(script);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "String currency; boolean open"})
  void classWithAKey_locksItsMethods(String properties) {
    withClass(
            "name = 'order', key = '#{#id}'",
            "boolean pay(String id) { LockFixture.isFree('order:' + id) }\n" + properties)
        .run(context ->
            assertThat(evaluate("orders.pay('7')", context.getBean("orders"))).isEqualTo(false));
  }

  @Test
  void overloadForADefaultArgument_isLocked() {
    withClass(
            "name = 'order', key = '#{#id}'",
            "boolean pay(String id, int amount = 1) { LockFixture.isFree('order:' + id) }")
        .run(context ->
            assertThat(evaluate("orders.pay('7')", context.getBean("orders"))).isEqualTo(false));
  }

  @Test
  void handwrittenMethodWithoutTheKey_failsTheStart() {
    withClass("name = 'order', key = '#{#id}'", "int getTotal() { 0 }")
        .run(
            context -> assertThat(context).getFailure().hasStackTraceContaining("Orders.getTotal"));
  }

  @Test
  void metaClass_needsNoLock() {
    withClass("name = 'orders', waitTime = '0s'", "void pay() {}")
        .run(context -> {
          try (Lease elsewhere = holdElsewhere("orders")) {
            assertThat(((GroovyObject) context.getBean("orders")).getMetaClass()).isNotNull();
            assertThat(elsewhere.isHeld()).isTrue();
          }
        });
  }

  @Test
  void dynamicCall_ofAClassWithoutAKey_isLocked() {
    withClass("'orders'", "boolean pay() { LockFixture.isFree('orders') }")
        .run(context -> {
          GroovyObject orders = (GroovyObject) context.getBean("orders");
          assertThat(orders.invokeMethod("pay", new Object[0])).isEqualTo(false);
        });
  }
}
