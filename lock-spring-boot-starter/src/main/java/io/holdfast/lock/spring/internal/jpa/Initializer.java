package io.holdfast.lock.spring.internal.jpa;

import jakarta.persistence.EntityManager;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;

/**
 * Runs an action for each new entity manager of a persistence unit.
 *
 * @param earlier the initializer that the unit had before, such as the application's own
 */
record Initializer(@Nullable Consumer<EntityManager> earlier, Consumer<EntityManager> action)
    implements Consumer<EntityManager> {

  /** Adds the action if the bean is a persistence unit, and has no action of that class yet. */
  @SuppressWarnings("unchecked") // The type of the setter's parameter. Spring has no getter.
  static void add(Object bean, Consumer<EntityManager> action) {
    if (bean instanceof AbstractEntityManagerFactoryBean unit) {
      Object present = new DirectFieldAccessor(unit).getPropertyValue("entityManagerInitializer");
      for (Object each = present; each instanceof Initializer added; each = added.earlier) {
        if (added.action.getClass() == action.getClass()) {
          return;
        }
      }
      unit.setEntityManagerInitializer(new Initializer((Consumer<EntityManager>) present, action));
    }
  }

  @Override
  public void accept(EntityManager manager) {
    if (earlier != null) {
      earlier.accept(manager);
    }
    action.accept(manager);
  }
}
