package io.holdfast.lock.spring.internal.method;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of the default options of an application's own client that its annotated methods lack.
 * These methods take their defaults from the properties, and never from the client.
 */
public final class DefaultOptionsCheck {

  private static final Logger LOG = LoggerFactory.getLogger(DefaultOptionsCheck.class);

  private static final String ONLY_IN_CODE =
      "works only in code: pass it to lock(name, options) instead";

  /**
   * An option of a lock.
   *
   * @param matters whether it would change a method, whose annotation does not set it
   */
  private record Option(
      String name,
      Function<LockOptions, @Nullable Object> value,
      Predicate<LockOperation> matters,
      String advice) {

    boolean isLackedBy(LockOperation operation, LockOptions ofClient) {
      Object wanted = value.apply(ofClient);
      return !Objects.equals(wanted, value.apply(LockOptions.defaults()))
          && !Objects.equals(wanted, value.apply(operation.options()))
          && matters.test(operation);
    }
  }

  private static final List<Option> OPTIONS =
      List.of(
          new Option(
              "leaseTime",
              LockOptions::leaseTime,
              each -> omits(each, DistributedLock::leaseTime),
              "set holdfast.lock.lease-time"),
          new Option(
              "waitTime",
              LockOptions::waitTime,
              each -> !each.method().isJob() && omits(each, DistributedLock::waitTime),
              "set holdfast.lock.wait-time"),
          new Option(
              "maxHold",
              LockOptions::maxHold,
              each -> omits(each, DistributedLock::maxHold),
              "set holdfast.lock.max-hold"),
          new Option(
              "retain",
              LockOptions::retain,
              each -> isPlainMutex(each) && omits(each, DistributedLock::retain),
              "set holdfast.lock.retain"),
          new Option(
              "interruptOnLoss",
              LockOptions::isInterruptOnLoss,
              each -> !each.interruptOnLoss(),
              "set it in the annotation"),
          new Option("fixedLease", LockOptions::isRenewed, each -> true, ONLY_IN_CODE),
          new Option("fair", LockOptions::isFair, each -> !each.method().isJob(), ONLY_IN_CODE),
          new Option(
              "localHandover",
              LockOptions::maxLocalHandovers,
              DefaultOptionsCheck::isPlainMutex,
              ONLY_IN_CODE),
          new Option(
              "retryTime",
              LockOptions::retryTime,
              each -> !each.method().isJob() && each.options().waitTime().isZero(),
              ONLY_IN_CODE));

  private DefaultOptionsCheck() {}

  /**
   * Checks one client. Skips the starter's own, and implementations that may connect on demand.
   *
   * @param operations the annotated methods that use that client
   */
  public static void run(String beanName, LockClient client, List<LockOperation> operations) {
    if (client instanceof DefaultLockClient) {
      run(beanName, LockFactory.defaultOptionsOf(client.admin()), operations);
    }
  }

  private static void run(String beanName, LockOptions ofClient, List<LockOperation> operations) {
    String lacked =
        OPTIONS.stream()
            .flatMap(
                option ->
                    operations.stream()
                        .filter(each -> option.isLackedBy(each, ofClient))
                        .limit(1)
                        .map(
                            each ->
                                "%s, as on %s (%s)"
                                    .formatted(option.name, each.method(), option.advice)))
            .collect(Collectors.joining("; "));
    if (!lacked.isEmpty()) {
      LOG.warn(
          "Annotated methods do not use the defaultOptions of the LockClient bean '{}', so they"
              + " lack these options: {}",
          beanName,
          lacked);
    }
  }

  private static boolean isPlainMutex(LockOperation operation) {
    return operation.kind() == LockKind.MUTEX && !operation.method().isJob();
  }

  private static boolean omits(
      LockOperation operation, Function<DistributedLock, String> attribute) {
    LockedMethod locked = operation.method();
    return LockAnnotations.of(locked.method(), locked.method(), locked.type()).stream()
        .map(attribute)
        .allMatch(String::isBlank);
  }
}
