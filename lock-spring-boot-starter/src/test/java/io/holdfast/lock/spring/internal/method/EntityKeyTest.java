package io.holdfast.lock.spring.internal.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.internal.call.CallFixture;
import jakarta.persistence.Entity;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The text of an entity changes with its fields, so it is no key. */
class EntityKeyTest extends CallFixture {

  @Entity
  public static class Account {
    public String getId() {
      return "a";
    }

    @Override
    public String toString() {
      return "Account(id=a, balance=100)";
    }
  }

  static class Methods {
    @DistributedLock(name = "lock", key = "#{#account}")
    public void byEntity(Object account) {}

    @DistributedLock(name = "lock", key = "#{#account.id}")
    public void byId(Account account, Runnable body) {
      body.run();
    }
  }

  private final Methods methods = proxy(new Methods());

  @Test
  void entity_alsoAsAProxyOrInAList_isRefused() {
    for (Object key : List.of(new Account(), new Account() {}, List.of(new Account()))) {
      assertThatIllegalStateException()
          .isThrownBy(() -> methods.byEntity(key))
          .withMessageContainingAll("entity-as-key:", "#{#account.id}");
    }
  }

  @Test
  void idOfTheEntity_namesTheLock() {
    methods.byId(new Account(), () -> assertThat(held()).isEqualTo("a"));
  }
}
