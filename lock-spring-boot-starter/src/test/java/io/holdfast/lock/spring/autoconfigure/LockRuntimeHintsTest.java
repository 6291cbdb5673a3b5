package io.holdfast.lock.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

class LockRuntimeHintsTest {

  private final RuntimeHints hints = new RuntimeHints();

  LockRuntimeHintsTest() {
    new LockRuntimeHints().registerHints(hints, getClass().getClassLoader());
    new LookupHints().registerHints(hints, getClass().getClassLoader());
  }

  @ParameterizedTest
  @ValueSource(strings = {"liquibase.sql", "flyway/postgresql/R__holdfast_fence.sql"})
  void migrations_areIncluded(String file) {
    assertThat(RuntimeHintsPredicates.resource().forResource("io/holdfast/lock/fencing/" + file))
        .accepts(hints);
  }

  @Test
  void lettuceClient_canBeCreated() {
    assertThat(
            RuntimeHintsPredicates.reflection()
                .onMethodInvocation(LettuceConnectionFactory.class, "createClient"))
        .accepts(hints);
  }
}
