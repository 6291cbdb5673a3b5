package io.holdfast.lock.spring.internal.jpa;

import jakarta.persistence.TupleElement;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.query.spi.SqmQuery;
import org.hibernate.query.sqm.DynamicInstantiationNature;
import org.hibernate.query.sqm.tree.select.SqmDynamicInstantiation;
import org.hibernate.query.sqm.tree.select.SqmSelectStatement;

/** Finds what a query passes to constructors, as in {@code select new Summary(account)}. */
final class ConstructorArguments {

  private ConstructorArguments() {}

  /** Returns the classes of those arguments; none if the object is not such a query. */
  static List<Class<?>> typesOf(Object query) {
    if (query instanceof SqmQuery parsed
        && parsed.getSqmStatement() instanceof SqmSelectStatement<?> select) {
      return select.getQueryPart().getFirstQuerySpec().getSelectClause().getSelections().stream()
          .flatMap(column -> typesIn(column.getSelectableNode(), /* isArgument= */ false))
          .toList();
    }
    return List.of();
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
