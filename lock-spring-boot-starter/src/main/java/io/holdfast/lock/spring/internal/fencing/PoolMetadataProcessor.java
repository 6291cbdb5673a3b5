package io.holdfast.lock.spring.internal.fencing;

import java.util.function.Supplier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;

/**
 * Shows Spring Boot's metrics the pool behind the proxy of a data source. They read a field of
 * HikariCP, which is empty in the proxy, so {@code jdbc.connections.active} would vanish.
 */
public record PoolMetadataProcessor(Supplier<FencedMethods> methods) implements BeanPostProcessor {

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof DataSourcePoolMetadataProvider provider && methods.get().exist()) {
      return (DataSourcePoolMetadataProvider)
          dataSource ->
              provider.getDataSourcePoolMetadata(
                  FencedDataSourceProcessor.withoutProxy(dataSource));
    }
    return bean;
  }
}
