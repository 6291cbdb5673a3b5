package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.spring.autoconfigure.LockSetupException;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import io.holdfast.lock.spring.internal.fencing.FencedMethods.FencedMethod;
import io.holdfast.lock.spring.internal.settings.TestLocks;
import io.holdfast.lock.spring.internal.transaction.OpenConnections;
import io.holdfast.lock.spring.internal.transaction.TransactionRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.TransactionManager;
import org.springframework.util.ClassUtils;

/**
 * Fails the start if the transactions of a fenced method could not check its token. Runs when all
 * beans exist, and therefore after migration tools. A method that an interface hides until then, in
 * a lazy bean or a prototype, is verified at its first call. Thread-safe.
 */
public final class FencingVerification
    implements SmartInitializingSingleton, FencedCalls.Databases {

  private enum Phase {
    STARTING,
    /** The start has found nothing to fence, and has left the databases alone. */
    STARTED,
    PREPARED
  }

  private static final Logger LOG = LoggerFactory.getLogger(FencingVerification.class);
  private static final List<String> USERS_OF_DATA_SOURCES =
      List.of(
          "org.springframework.transaction.TransactionManager",
          "org.springframework.jdbc.core.JdbcTemplate");

  private final ConfigurableListableBeanFactory beans;
  private final FencedMethods methods;
  private final Claims claims;
  private final TokenTables tables;
  private final Mistakes mistakes;
  private final boolean tokensAreOff;

  /** The methods that are verified, or will be at the end of the start. */
  private final Set<FencedMethod> known = ConcurrentHashMap.newKeySet();

  private final Map<FencedMethod, MethodDatabase> databases = new ConcurrentHashMap<>();

  private volatile Phase phase = Phase.STARTING;
  private volatile List<String> otherResources = List.of();
  private volatile @Nullable List<Caches> caches;

  public FencingVerification(
      ConfigurableListableBeanFactory beans,
      FencedMethods methods,
      Claims claims,
      TokenTables tables,
      boolean tokensAreOff) {
    this.beans = beans;
    this.methods = methods;
    this.claims = claims;
    this.tables = tables;
    this.mistakes = Mistakes.of(beans);
    this.tokensAreOff = tokensAreOff;
  }

  @Override
  public void afterSingletonsInstantiated() {
    List<FencedMethod> fenced =
        Stream.concat(methods.find().stream(), known.stream()).distinct().toList();
    known.addAll(fenced);
    if (fenced.isEmpty()) {
      phase = Phase.STARTED;
    } else {
      prepareDatabases(fenced);
    }
  }

  @Override
  public void verify(FencedCall call) {
    FencedMethod method = new FencedMethod(call.method().type(), call.method().method());
    if (!known.contains(method)) {
      verifyLate(method, call);
      known.add(method);
    }
  }

  @Override
  public Runnable beforeMethod(FencedCall call, boolean isLate) {
    if (!SpringTransactions.ARE_AVAILABLE) {
      return () -> {};
    }
    Caller caller = Caller.running();
    // Looked up only if needed, because at startup that may create beans.
    Supplier<MethodDatabase> database =
        () -> databaseOf(new FencedMethod(call.method().type(), call.method().method()));
    if (isLate) {
      database.get().checkClaimable(caller, call, mistakes);
    }
    Runnable afterMethod = checkEntities(call, isLate, database);
    for (Caches library : caches()) {
      library.beforeCall(caller, database);
    }
    return afterMethod;
  }

  /** Reports an entity from before a late lock. Returns what runs after the method. */
  private Runnable checkEntities(
      FencedCall call, boolean isLate, Supplier<MethodDatabase> database) {
    if (!OpenConnections.HAS_JPA || !mistakes.isEnabled() || !TransactionRecord.isWriting()) {
      return () -> {};
    }
    LoadedEntities entities = LoadedEntities.ofTransaction();
    if (entities.hasGivenUp()) {
      return () -> {};
    }
    mistakes
        .search(() -> {
          String entity = database.get().watchEntities(entities, call);
          return isLate && entity != null ? MethodDatabase.entityBeforeLock(entity, call) : null;
        })
        .ifPresent(mistakes::report);
    return call.isNested() ? () -> {} : () -> mistakes.attempt(entities::afterCall);
  }

  private MethodDatabase databaseOf(FencedMethod method) {
    MethodDatabase database = databases.get(method);
    if (database == null) {
      try {
        database = new TransactionManagers(beans).databaseOf(method);
      } catch (BeansException e) {
        // At startup, the transaction manager may depend on the bean that calls the method.
        LOG.debug("The transaction manager of {} is not available", method, e);
        return new MethodDatabase(null, MethodDatabase.Participation.UNKNOWN);
      }
      databases.put(method, database);
    }
    return database;
  }

  /**
   * Not found at startup, which would wait for a persistence unit that starts in the background.
   */
  private List<Caches> caches() {
    List<Caches> found = caches;
    if (found == null) {
      boolean isStarted = phase != Phase.STARTING;
      found = findCaches(isStarted);
      caches = isStarted ? found : null;
    }
    return found;
  }

  private List<Caches> findCaches(boolean isStarted) {
    List<Caches> found = new ArrayList<>();
    if (OpenConnections.HAS_JPA) {
      found.add(new JpaCaches(beans, isStarted));
    }
    if (SpringTransactions.HAS_MYBATIS) {
      found.add(new MyBatisCaches(beans, isStarted));
    }
    return found;
  }

  private void verifyLate(FencedMethod method, FencedCall call) {
    if (!methods.expect()) {
      throw TokenTables.withoutProxy(method.toString());
    }
    if (phase == Phase.STARTED) {
      prepareDatabases(List.of(method));
    } else if (phase == Phase.PREPARED) {
      try {
        addManaged(List.of(method), new IdentityHashMap<>());
      } catch (LockSetupException e) {
        call.warn(
            "its transaction manager has no DataSource, so its transactions are not protected");
      }
      warnOfOtherResources(List.of(method));
    }
  }

  private void prepareDatabases(List<FencedMethod> fenced) {
    if (TestLocks.of(beans) != TestLocks.NONE
        && BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, DataSource.class).length
            == 0) {
      LOG.info("This test has no DataSource, so nothing checks the fencing tokens of {}", fenced);
      phase = Phase.STARTED;
      return;
    }
    if (tokensAreOff) {
      throw new LockSetupException(
          "%s is fenced, but the quorum gives no fencing tokens.".formatted(fenced.get(0)),
          "Remove holdfast.lock.redlock.fencing=false, or set fenced = false.");
    }
    IdentityHashMap<DataSource, String> used = new IdentityHashMap<>();
    addManaged(fenced, used);
    Map<String, DataSource> all = beans.getBeansOfType(DataSource.class);
    if (used.isEmpty()) {
      if (all.isEmpty()) {
        throw new LockSetupException(
            "%s is fenced, but there is no DataSource bean.".formatted(fenced.get(0)),
            "Only JDBC transactions check the fencing token. Set fenced = false.");
      }
      all.values().forEach(database -> used.put(database, fenced.get(0).toString()));
    }
    if (!methods.expect()) {
      throw TokenTables.withoutProxy(fenced.get(0).toString());
    }
    all.forEach(tables::offerToTargets);
    used.forEach((database, user) -> tables.require(user, database));
    all.forEach((name, database) -> {
      if (!used.containsKey(database)) {
        offer(name, database);
      }
    });
    claims.primaries(used.keySet());
    claims.others(all.values().stream().filter(database -> !used.containsKey(database)).toList());
    otherResources = findOtherResources(all.values());
    warnOfOtherResources(fenced);
    phase = Phase.PREPARED;
  }

  private void offer(String name, DataSource database) {
    if (AopUtils.isAopProxy(database) || !TokenTables.isUnfenced(database)) {
      tables.offer(name, database);
    } else {
      throw new LockSetupException(
          "The data source '%s' was created before fencing could wrap it, so fencing would not protect it."
              .formatted(name),
          "A BeanPostProcessor probably depends on it. Let that processor get it later, from an"
              + " ObjectProvider.");
    }
  }

  /** A method may use them besides its database, which nothing would notice at the call. */
  private List<String> findOtherResources(Collection<DataSource> fenced) {
    List<String> others = new ArrayList<>(namesOf("io.r2dbc.spi.ConnectionFactory"));
    for (String type : USERS_OF_DATA_SOURCES) {
      for (String name : namesOf(type)) {
        DataSource database = TransactionManagers.dataSourceOf(beans.getBean(name));
        if (database == null || (!fenced.contains(database) && TokenTables.isUnfenced(database))) {
          others.add(name);
        }
      }
    }
    return others;
  }

  private void warnOfOtherResources(List<FencedMethod> fenced) {
    if (!otherResources.isEmpty()) {
      for (FencedMethod method : fenced) {
        LOG.warn(
            "{} is fenced, but only for JDBC through DataSource beans. What it writes through {} is"
                + " not protected",
            method,
            otherResources);
      }
    }
  }

  private List<String> namesOf(String type) {
    ClassLoader loader = beans.getBeanClassLoader();
    return ClassUtils.isPresent(type, loader)
        ? List.of(beans.getBeanNamesForType(ClassUtils.resolveClassName(type, loader), false, true))
        : List.of();
  }

  /** Adds the databases of the transaction managers that the methods use. */
  private void addManaged(List<FencedMethod> fenced, IdentityHashMap<DataSource, String> used) {
    if (!SpringTransactions.ARE_AVAILABLE) {
      return;
    }
    TransactionManagers managers = new TransactionManagers(beans);
    for (FencedMethod method : fenced) {
      TransactionManager manager = managers.managerOf(method);
      if (manager != null) {
        DataSource database = TransactionManagers.dataSourceOf(manager);
        if (database == null) {
          throw new LockSetupException(
              "%s is fenced, but its transaction manager, a %s, has no DataSource."
                  .formatted(method, manager.getClass().getSimpleName()),
              "Choose one for JDBC or JPA with @Transactional(transactionManager = ...), or set"
                  + " fenced = false.");
        }
        used.putIfAbsent(database, method.toString());
      }
    }
  }
}
