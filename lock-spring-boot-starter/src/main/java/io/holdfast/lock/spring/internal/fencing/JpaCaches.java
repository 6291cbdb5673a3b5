package io.holdfast.lock.spring.internal.fencing;

import jakarta.persistence.Cache;
import jakarta.persistence.EntityManagerFactory;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;

/**
 * Handles what JPA reads without a statement.
 *
 * <p>Only loaded if the application has spring-orm and JPA. Thread-safe.
 */
final class JpaCaches implements Caches {

  private static final String REGIONS = "cacheRegionNames";

  private final List<DataSource> cached;
  private final boolean hasOtherCache;

  /**
   * Finds the persistence units with a cache.
   *
   * @param isStarted false if only the beans that exist may be used
   */
  JpaCaches(ConfigurableListableBeanFactory beans, boolean isStarted) {
    List<EntityManagerFactory> units =
        Stream.of(beans.getBeanNamesForType(EntityManagerFactory.class, true, isStarted))
            .filter(name -> isStarted || beans.containsSingleton(name))
            .map(name -> beans.getBean(name, EntityManagerFactory.class))
            .filter(unit -> isEnabled(unit.getCache()))
            .toList();
    this.hasOtherCache = units.stream().anyMatch(unit -> !isOfHibernate(unit.getCache()));
    this.cached =
        units.stream()
            .map(
                unit -> unit instanceof EntityManagerFactoryInfo info ? info.getDataSource() : null)
            .filter(Objects::nonNull)
            .toList();
  }

  /** Hibernate has an object for the cache even if nothing is cached. */
  private static boolean isEnabled(@Nullable Cache cache) {
    if (cache == null) {
      return false;
    }
    return !isOfHibernate(cache)
        || (PropertyAccessorFactory.forBeanPropertyAccess(cache).getPropertyValue(REGIONS)
                instanceof Collection<?> regions
            && !regions.isEmpty());
  }

  /** Locked code reads past Hibernate's caches, but not past those of another provider. */
  private static boolean isOfHibernate(Cache cache) {
    return PropertyAccessorFactory.forBeanPropertyAccess(cache).isReadableProperty(REGIONS);
  }

  @Override
  public void beforeCall(Caller caller, Supplier<MethodDatabase> own) {
    if (hasOtherCache) {
      caller.warn(
          "JPA has a second-level or query cache. If each process has a cache of its own, the"
              + " method can read outdated entities, and their updates are not protected: share"
              + " the cache, or do not cache what fenced methods change");
    }
    for (DataSource database : cached) {
      own.get().claimAhead(database, caller, "JPA");
    }
  }
}
