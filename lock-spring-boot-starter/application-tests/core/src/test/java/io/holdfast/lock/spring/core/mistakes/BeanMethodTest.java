package io.holdfast.lock.spring.core.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.core.LockFixture;
import java.time.Instant;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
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

/** A locked {@code @Bean} method holds its lock only while it creates the bean. */
@ExtendWith(OutputCaptureExtension.class)
class BeanMethodTest extends LockFixture {

  private static final String WARNING = " is a @Bean method, so it holds its lock only while";

  /** Has one method, but no annotation that declares it a function. */
  interface Catalog {
    int size();
  }

  record LoadedCatalog(int size) implements Catalog {}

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
  }

  private static ApplicationContextRunner failing(Class<?>... beans) {
    return application()
        .withUserConfiguration(beans)
        .withPropertyValues("holdfast.lock.mistakes=fail");
  }

  @ParameterizedTest
  @ValueSource(strings = {"runner", "consumer", "namedRunner", "ownLambda", "anonymous", "lazy"})
  void callback_causesOneWarningAndNoFailure(String method, CapturedOutput log) {
    failing(Callbacks.class).run(context -> assertThat(context).hasNotFailed());

    assertThat(log.getAll()).containsOnlyOnce("Callbacks." + method + WARNING);
  }

  @Test
  void acceptedMethod_causesNoWarning(CapturedOutput log) {
    failing(Callbacks.class)
        .withPropertyValues(
            "holdfast.lock.accepted-mistakes=locked-bean-method:%s.runner"
                .formatted(Callbacks.class.getName()))
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(log).doesNotContain("runner" + WARNING).contains("consumer" + WARNING);
  }

  @Test
  void workInTheMethodOrInAnotherBean_causesNoWarning(CapturedOutput log) {
    failing(OwnWork.class, Service.class)
        .run(context -> context.getBean(CommandLineRunner.class).run());

    assertThat(log).doesNotContain(WARNING);
  }
}
