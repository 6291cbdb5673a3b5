package io.holdfast.lock.spring.core.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.core.LockFixture;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.OverridingClassLoader;

/** A locked {@code @Bean} method holds its lock only while it creates the bean. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class BeanMethodTest extends LockFixture {

  private static final String WARNING = " is a @Bean method, so it holds its lock only while";

  /** Has one method, but no annotation that declares it a function. */
  interface Catalog {
    int size();
  }

  record LoadedCatalog(int size) implements Catalog {}

  record Prices(int price) implements Function<String, Integer> {
    @Override
    public Integer apply(String article) {
      return price;
    }
  }

  enum Visibility {
    PUBLIC
  }

  @Retention(RetentionPolicy.RUNTIME)
  @interface Published {
    Visibility value();
  }

  @Published(Visibility.PUBLIC)
  public static class Report {}

  static class Importer implements ApplicationRunner {
    @Override
    public void run(ApplicationArguments arguments) {}
  }

  @Configuration
  static class Callbacks {

    @Bean
    @DistributedLock("a")
    CommandLineRunner runner() {
      return arguments -> {};
    }

    @Bean
    @DistributedLock("a")
    Consumer<String> consumer() {
      return message -> {};
    }

    @Bean
    @DistributedLock("a")
    Importer namedRunner() {
      return new Importer();
    }

    @Bean
    @DistributedLock("a")
    Catalog ownLambda() {
      return () -> 1;
    }

    @Bean
    @DistributedLock("a")
    Catalog anonymous() {
      return new Catalog() {
        @Override
        public int size() {
          return 1;
        }
      };
    }

    @Bean
    @Lazy
    @DistributedLock("a")
    BiConsumer<String, String> lazy() {
      throw new AssertionError("The check has created a lazy bean");
    }
  }

  @Configuration
  static class OwnWork {

    @Bean
    @DistributedLock("a")
    Catalog catalog() {
      LockAssert.assertHeld();
      return new LoadedCatalog(1);
    }

    /** The result implements a functional interface. */
    @Bean
    @DistributedLock("a")
    Instant migratedAt() {
      LockAssert.assertHeld();
      return Instant.EPOCH;
    }

    /** A lookup table can be a function, as Guava's {@code LoadingCache} is. */
    @Bean
    @DistributedLock("a")
    Prices prices() {
      LockAssert.assertHeld();
      return new Prices(1);
    }

    @Bean
    CommandLineRunner runner(Service service) {
      return arguments -> service.load();
    }
  }

  static class Service {
    @DistributedLock("a")
    public Catalog load() {
      return () -> 1;
    }

    @DistributedLock("a")
    public Object echo(Object result) {
      return result;
    }
  }

  private static ApplicationContextRunner failing(Class<?>... beans) {
    return application()
        .withUserConfiguration(beans)
        .withPropertyValues("holdfast.lock.mistakes=fail");
  }

  private static final List<String> CALLBACKS =
      List.of("runner", "consumer", "namedRunner", "ownLambda", "anonymous", "lazy");

  private static ApplicationContextRunner acceptingAllBut(String refused) {
    String entries =
        CALLBACKS.stream()
            .filter(method -> !method.equals(refused))
            .map(method -> "locked-bean-method:" + Callbacks.class.getName() + "." + method)
            .collect(Collectors.joining(","));
    return failing(Callbacks.class)
        .withPropertyValues("holdfast.lock.accepted-mistakes=" + entries);
  }

  @ParameterizedTest
  @ValueSource(strings = {"runner", "consumer", "namedRunner", "ownLambda", "anonymous", "lazy"})
  void callback_failsTheStart(String method) {
    acceptingAllBut(method)
        .run(context ->
            assertThat(context).getFailure().hasMessageContaining("Callbacks." + method + WARNING));
  }

  @Test
  void acceptedMethods_startWithoutAWarning(CapturedOutput log) {
    acceptingAllBut("").run(context -> assertThat(context).hasNotFailed());

    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void workInTheMethodOrInAnotherBean_causesNoWarning(CapturedOutput log) {
    failing(OwnWork.class, Service.class)
        .run(context -> context.getBean(CommandLineRunner.class).run());

    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void resultWhoseAnnotationNeedsAMissingClass_isReturnedWithoutAWarning(CapturedOutput log)
      throws ReflectiveOperationException {
    ClassLoader withoutVisibility =
        new OverridingClassLoader(getClass().getClassLoader()) {
          @Override
          protected boolean isEligibleForOverriding(String name) {
            return name.startsWith(BeanMethodTest.class.getName());
          }

          @Override
          protected Class<?> loadClassForOverriding(String name) throws ClassNotFoundException {
            if (name.equals(Visibility.class.getName())) {
              throw new ClassNotFoundException(name);
            }
            return super.loadClassForOverriding(name);
          }
        };
    Object report =
        withoutVisibility.loadClass(Report.class.getName()).getConstructor().newInstance();

    failing(Service.class)
        .run(context -> assertThat(context.getBean(Service.class).echo(report)).isSameAs(report));

    assertThat(log).doesNotContain("Mistakes");
  }
}
