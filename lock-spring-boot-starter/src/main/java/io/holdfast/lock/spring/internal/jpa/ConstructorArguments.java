package io.holdfast.lock.spring.internal.jpa;

import jakarta.persistence.Tuple;
import jakarta.persistence.TupleElement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.query.spi.DomainQueryExecutionContext;
import org.hibernate.query.spi.SqmQuery;
import org.hibernate.query.sqm.DynamicInstantiationNature;
import org.hibernate.query.sqm.tree.select.SqmDynamicInstantiation;
import org.hibernate.query.sqm.tree.select.SqmSelectStatement;
import org.hibernate.query.sqm.tree.select.SqmSelection;

/** Finds what a query passes to constructors, as in {@code select new Summary(account)}. */
final class ConstructorArguments {

  private static final Set<Class<?>> ROWS = Set.of(Tuple.class, List.class, Map.class);

  private ConstructorArguments() {}

  /** Returns the classes of those arguments; none if the object is not such a query. */
  static List<Class<?>> typesOf(Object query) {
    if (query instanceof SqmQuery<?> parsed
        && parsed.getSqmStatement() instanceof SqmSelectStatement<?> select) {
      return select.getQueryPart().getFirstQuerySpec().getSelectClause().getSelections().stream()
          .map(SqmSelection::getSelectableNode)
          .flatMap(column -> typesIn(column, hasImplicitConstructor(query, column)))
          .toList();
    }
    return List.of();
  }

  /** Hibernate passes the columns to a constructor of the result type if they fit nothing else. */
  private static boolean hasImplicitConstructor(Object query, TupleElement<?> column) {
    Class<?> result =
        query instanceof DomainQueryExecutionContext context ? context.getResultType() : null;
    Class<?> selected = column.getJavaType();
    return result != null
        && selected != null
        && !ROWS.contains(result)
        && !result.isArray()
        && !result.isAssignableFrom(selected)
        && !selected.isAssignableFrom(result);
  }

  private static Stream<Class<?>> typesIn(TupleElement<?> node, boolean isArgument) {
    if (node instanceof SqmDynamicInstantiation<?> call) {
      boolean isClass =
          call.getInstantiationTarget().getNature() == DynamicInstantiationNature.CLASS;
      return call.getArguments().stream()
          .flatMap(argument -> typesIn(argument.getSelectableNode(), isArgument || isClass));
    }
    return isArgument ? Stream.ofNullable(node.getJavaType()) : Stream.empty();
  }
}
