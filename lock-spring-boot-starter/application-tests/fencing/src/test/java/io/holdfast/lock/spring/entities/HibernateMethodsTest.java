package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;

/**
 * Holdfast recognizes lookups by the names of their methods. So a new method of Hibernate that can
 * return an entity must fail this test, or it would return old values in silence.
 */
class HibernateMethodsTest {

  /** The methods that return no stored entity, by their reason. */
  private static final Map<String, Set<String>> OTHERS =
      Map.of(
          "returns the application's own value",
          Set.of("callWithConnection", "doReturningWork", "fromTransaction", "getParameterValue"),
          "returns a parameter of a stored procedure",
          Set.of("getOutputParameterValue"),
          "returns an ID",
          Set.of("getIdentifier", "getTenantIdentifierValue"),
          "returns Hibernate's own object",
          Set.of("getDelegate", "unwrap"),
          "shows the session as it is, and reads no row in a new session either",
          Set.of("getManagedEntities"),
          "is checked as a write",
          Set.of("merge"));

  @Test
  void everyMethod_thatCanReturnAnEntity_isATestedLookupOrHasItsReason() {
    Set<String> names = new TreeSet<>();
    addMethodsOf(Session.class, names, new HashSet<>());
    assertThat(names).contains("find", "getKeyedResultList", "loadOptional", "multiLoad");

    OTHERS.values().forEach(names::removeAll);

    assertThat(names).isSubsetOf(HibernateLookups.methodNames());
  }

  /** Follows the methods that return a query, a cursor or a loader. */
  private static void addMethodsOf(Class<?> type, Set<String> names, Set<Class<?>> visited) {
    if (!visited.add(type)) {
      return;
    }
    for (Method method : type.getMethods()) {
      Class<?> result = method.getReturnType();
      if (result.getSimpleName().matches("\\w*(Query|LoadAccess|Results)")) {
        addMethodsOf(result, names, visited);
      } else if (!isMetadata(result) && canBeEntity(method.getGenericReturnType())) {
        names.add(method.getName());
      }
    }
  }

  private static boolean isMetadata(Class<?> type) {
    return type.getSimpleName().matches("\\w*(Graph|Parameter|Node)");
  }

  private static boolean canBeEntity(Type type) {
    return switch (type) {
      case TypeVariable<?> _ -> true;
      case ParameterizedType generic ->
          generic.getRawType() != Map.class
              && !isMetadata((Class<?>) generic.getRawType())
              && Arrays.stream(generic.getActualTypeArguments())
                  .anyMatch(HibernateMethodsTest::canBeEntity);
      case Class<?> plain -> List.of(Object.class, Object[].class, List.class).contains(plain);
      default -> true; // A wildcard or an array.
    };
  }
}
