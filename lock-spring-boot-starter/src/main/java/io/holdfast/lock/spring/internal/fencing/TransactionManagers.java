package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.spring.internal.fencing.FencedMethods.FencedMethod;
import io.holdfast.lock.spring.internal.fencing.MethodDatabase.Participation;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.util.StringUtils;

/** Finds the transaction managers of methods. Only loaded if the application has spring-tx. */
final class TransactionManagers {

  private final ConfigurableListableBeanFactory beans;

  TransactionManagers(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  /**
   * Returns the manager that {@code @Transactional} chooses, or else the application's only or
   * primary one; null if there is none.
   */
  @Nullable TransactionManager managerOf(FencedMethod fenced) {
    String qualifier =
        attributesOf(fenced)
            .map(TransactionAttribute::getQualifier)
            .filter(StringUtils::hasText)
            .findFirst()
            .orElse(null);
    return qualifier == null
        ? beans.getBeanProvider(TransactionManager.class).getIfUnique()
        : BeanFactoryAnnotationUtils.qualifiedBeanOfType(
            beans, TransactionManager.class, qualifier);
  }

  private Stream<TransactionAttribute> attributesOf(FencedMethod fenced) {
    return beans
        .getBeanProvider(TransactionAttributeSource.class)
        .orderedStream()
        .map(source -> source.getTransactionAttribute(fenced.method(), fenced.type()))
        .filter(Objects::nonNull);
  }

  MethodDatabase databaseOf(FencedMethod fenced) {
    TransactionManager manager = managerOf(fenced);
    return new MethodDatabase(
        manager == null
            ? beans.getBeanProvider(DataSource.class).getIfUnique()
            : dataSourceOf(manager),
        attributesOf(fenced)
            .findFirst()
            .map(TransactionManagers::participation)
            .orElse(Participation.UNKNOWN));
  }

  private static Participation participation(TransactionAttribute declared) {
    return switch (declared.getPropagationBehavior()) {
      case TransactionDefinition.PROPAGATION_REQUIRES_NEW,
          TransactionDefinition.PROPAGATION_NOT_SUPPORTED ->
          Participation.SUSPENDS;
      default -> Participation.JOINS;
    };
  }

  /** Returns the data source of a manager or a template; null for JTA, R2DBC, MongoDB etc. */
  static @Nullable DataSource dataSourceOf(Object manager) {
    if (manager instanceof ResourceTransactionManager resource
        && resource.getResourceFactory() instanceof DataSource dataSource) {
      return dataSource;
    }
    // Those of JPA and Hibernate have this property, too.
    BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(manager);
    return properties.isReadableProperty("dataSource")
            && properties.getPropertyValue("dataSource") instanceof DataSource dataSource
        ? dataSource
        : null;
  }
}
