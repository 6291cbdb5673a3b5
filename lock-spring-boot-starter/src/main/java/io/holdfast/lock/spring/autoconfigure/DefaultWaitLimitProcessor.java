package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.engine.DefaultLockClient;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Limits how many threads of a servlet container wait for locks. Applies to each lock client that
 * has no limit of its own, also to the application's beans.
 */
final class DefaultWaitLimitProcessor implements BeanPostProcessor {

  /** The default of Tomcat and Jetty. */
  private static final int USUAL_THREADS = 200;

  private final ApplicationContext context;

  DefaultWaitLimitProcessor(ApplicationContext context) {
    this.context = context;
  }

  /** The product of a {@code FactoryBean} gets only this call. */
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    return postProcessBeforeInitialization(bean, name);
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof DefaultLockClient client && hasServletContainer()) {
      int places = Math.max(1, serverThreads() * 3 / 4);
      client.locks().waitLimit().setDefault(places, Requests::isCurrent);
    }
    return bean;
  }

  /**
   * Returns false for the mock environment of a test. Compares simple names, because Spring Boot 4
   * has moved the class.
   */
  private boolean hasServletContainer() {
    return Stream.<Class<?>>iterate(context.getClass(), Objects::nonNull, Class::getSuperclass)
        .anyMatch(type -> type.getSimpleName().equals("ServletWebServerApplicationContext"));
  }

  private int serverThreads() {
    Binder binder = Binder.get(context.getEnvironment());
    return Stream.of("tomcat.threads.max", "jetty.threads.max", "undertow.threads.worker")
        .map(property -> binder.bind("server." + property, Integer.class).orElseGet(() -> 0))
        .filter(threads -> threads > 0)
        .findFirst()
        .orElse(USUAL_THREADS);
  }

  /** Loaded only in a web application, because it needs Spring's web module. */
  private static final class Requests {

    static boolean isCurrent() {
      return RequestContextHolder.getRequestAttributes() != null;
    }
  }
}
