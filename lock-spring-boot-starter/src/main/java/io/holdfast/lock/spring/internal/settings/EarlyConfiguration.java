package io.holdfast.lock.spring.internal.settings;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.ApplicationObjectSupport;

/**
 * The base of configurations that declare post-processors, or beans that post-processors need.
 * Those bean methods take no parameters except an {@code ObjectProvider}. To resolve any other
 * parameter, Spring would create each factory bean whose type is still unknown, and the beans that
 * it refers to. These beans would miss their proxies and the application's own post-processors.
 *
 * <p>A subclass needs the infrastructure role, or Spring warns that it was created early.
 */
public abstract class EarlyConfiguration extends ApplicationObjectSupport {

  protected final ConfigurableApplicationContext context() {
    return (ConfigurableApplicationContext) obtainApplicationContext();
  }

  /** Returns the bean of a type. Creates no other bean if this context has only one candidate. */
  protected final <T> T bean(Class<T> type) {
    String[] names = context().getBeanNamesForType(type, true, /* allowEagerInit= */ false);
    return names.length == 1 ? context().getBean(names[0], type) : context().getBean(type);
  }
}
