package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Identifies the web request that a thread serves. Thread-safe. */
public final class CurrentRequest {

  private static final boolean HAS_WEB =
      OptionalClasses.isPresent("org.springframework.web.context.request.RequestContextHolder");

  private CurrentRequest() {}

  /**
   * Returns the container's own object, because filters, the servlet and each forward see other
   * attributes and wrappers for the same request. Returns null outside a request.
   */
  public static @Nullable Object get() {
    return HAS_WEB ? Web.request() : null;
  }

  /** Only loaded if the application has Spring's web module. */
  private static final class Web {

    private static final @Nullable Class<?> WRAPPER =
        OptionalClasses.find("jakarta.servlet.ServletRequestWrapper");

    static @Nullable Object request() {
      RequestAttributes attributes = RequestContextHolder.getRequestAttributes();
      if (WRAPPER == null || !(attributes instanceof ServletRequestAttributes)) {
        return attributes;
      }
      Object request = attributes.resolveReference(RequestAttributes.REFERENCE_REQUEST);
      while (WRAPPER.isInstance(request)) {
        request = Getters.get(request, "getRequest");
      }
      return request;
    }
  }
}
