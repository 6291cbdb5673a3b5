package io.holdfast.server.junit;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Creates servers for annotated fields and parameters, and lets JUnit close them when the test or
 * the class ends.
 *
 * @param <A> the annotation
 * @param <S> the type of the annotated fields and parameters
 */
abstract class ServerExtension<A extends Annotation, S extends AutoCloseable>
    implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {

  private record Shared(AutoCloseable server, int users) {}

  // Static like the fields: classes that inherit one can run at the same time. They share a server,
  // or each would lose its own when the next class starts.
  private static final Map<Object, Shared> IN_FIELDS = new ConcurrentHashMap<>();

  private final Class<A> annotation;
  private final Class<S> type;
  private final ExtensionContext.Namespace namespace;

  ServerExtension(Class<A> annotation, Class<S> type) {
    this.annotation = annotation;
    this.type = type;
    this.namespace = ExtensionContext.Namespace.create(annotation);
  }

  /** Starts a server as configured by the annotation. */
  abstract S start(A wanted);

  @Override
  public final void beforeAll(ExtensionContext context) throws IllegalAccessException {
    fill(context, context.getRequiredTestClass(), null, field -> isStatic(field));
  }

  @Override
  public final void beforeEach(ExtensionContext context) throws IllegalAccessException {
    for (Object test : context.getRequiredTestInstances().getAllInstances()) {
      fill(context, test.getClass(), test, field -> !isStatic(field));
    }
  }

  private static boolean isStatic(Field field) {
    return Modifier.isStatic(field.getModifiers());
  }

  private void fill(
      ExtensionContext context, Class<?> owner, @Nullable Object test, Predicate<Field> which)
      throws IllegalAccessException {
    for (Field field : AnnotationSupport.findAnnotatedFields(owner, annotation, which)) {
      if (field.getType() != type) {
        throw new ExtensionConfigurationException(
            "@%s on %s: the field must have type %s"
                .formatted(annotation.getSimpleName(), field, type.getSimpleName()));
      }
      // It is not sufficient that the field is set: it may have the closed server of an earlier
      // test or class.
      Object place = List.of(field, System.identityHashCode(test));
      if (context.getStore(namespace).get(place) == null) {
        AutoCloseable server = share(place, field.getAnnotation(annotation));
        context.getStore(namespace).put(place, new Closing(() -> leave(place, server)));
        field.setAccessible(true);
        field.set(test, server);
      }
    }
  }

  private AutoCloseable share(Object place, A wanted) {
    return IN_FIELDS
        .compute(
            place,
            (any, shared) ->
                shared == null
                    ? new Shared(start(wanted), 1)
                    : new Shared(shared.server(), shared.users() + 1))
        .server();
  }

  private static void leave(Object place, AutoCloseable server) throws Exception {
    Shared remaining =
        IN_FIELDS.computeIfPresent(
            place,
            (any, shared) -> shared.users() == 1 ? null : new Shared(server, shared.users() - 1));
    if (remaining == null) {
      server.close();
    }
  }

  @Override
  public final boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.isAnnotated(annotation) && parameter.getParameter().getType() == type;
  }

  @Override
  public final Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    S server = start(parameter.findAnnotation(annotation).orElseThrow());
    context.getStore(namespace).put(parameter.getParameter(), new Closing(server));
    return server;
  }

  /** Closes a server when its test or class ends. */
  @SuppressWarnings({"deprecation", "try"}) // JUnit 5.12 and older close only a CloseableResource.
  private record Closing(AutoCloseable server)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {

    @Override
    public void close() throws Exception {
      server.close();
    }
  }
}
