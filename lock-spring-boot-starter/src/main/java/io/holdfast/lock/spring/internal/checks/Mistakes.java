package io.holdfast.lock.spring.internal.checks;

import io.holdfast.lock.spring.MistakePolicy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.PatternMatchUtils;

/** The findings of one application, and what it does about them. Thread-safe. */
public final class Mistakes {

  /** A step of a check that has no result. */
  @FunctionalInterface
  public interface Step {
    void run() throws SQLException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(Mistakes.class);

  /** Limits the memory if places are generated, such as the names of transactions or scripts. */
  static final int MAX_FINDINGS = 1000;

  private final MistakePolicy policy;
  private final List<String> accepted;
  private final Map<String, Finding> findings = new ConcurrentHashMap<>();

  /** The class of a lambda expression identifies its check. */
  private final Set<Class<?>> failedChecks = ConcurrentHashMap.newKeySet();

  /**
   * Creates the findings of an application.
   *
   * @param accepted the {@linkplain Finding#id() IDs} of findings that are ignored, and patterns
   *     for the names of locks whose findings are ignored
   */
  public Mistakes(MistakePolicy policy, List<String> accepted) {
    this.policy = policy;
    this.accepted = List.copyOf(accepted);
  }

  /**
   * Returns the bean of a context. Without the auto-configuration, a new object with the defaults.
   */
  public static Mistakes of(BeanFactory beans) {
    return beans
        .getBeanProvider(Mistakes.class)
        .getIfAvailable(() -> new Mistakes(MistakePolicy.FAIL, List.of()));
  }

  public boolean isEnabled() {
    return policy != MistakePolicy.OFF;
  }

  /**
   * Returns the result of a check. Empty if checks are off, or if the check returns null or fails.
   * The first failure of each check is a warning, because silence would pass for approval.
   */
  public <T> Optional<T> search(Callable<@Nullable T> check) {
    return search(check, check.getClass());
  }

  private <T> Optional<T> search(Callable<@Nullable T> check, Class<?> identity) {
    try {
      return isEnabled() ? Optional.ofNullable(check.call()) : Optional.empty();
    } catch (Exception | LinkageError e) {
      if (failedChecks.add(identity)) {
        LOG.warn("A check for mistakes has failed, so Holdfast may miss a mistake", e);
      } else {
        LOG.debug("A check for mistakes has failed again", e);
      }
      return Optional.empty();
    }
  }

  /** Runs a step of a check as {@link #search(Callable)} does. */
  public void attempt(Step step) {
    search(
        () -> {
          step.run();
          return null;
        },
        step.getClass());
  }

  /**
   * Logs a finding, unless it is accepted or has been logged.
   *
   * @throws IllegalStateException each time, if it is refusable and not accepted, and the policy is
   *     to fail
   */
  public void report(Finding finding) {
    report(List.of(finding));
  }

  /** Does the same for several findings, with one exception that names all of them. */
  public void report(Collection<Finding> found) {
    found.forEach(this::warn);
    if (found.stream().anyMatch(this::refuses)) {
      throw new IllegalStateException(
          found.stream()
              .filter(this::refuses)
              .map(this::message)
              .distinct()
              .collect(Collectors.joining("\n", "Refused by holdfast.lock.mistakes=fail: ", "")));
    }
  }

  /** Logs a finding as {@link #report} does, where nothing can be refused. */
  public void warn(Finding finding) {
    if (counts(finding)
        && findings.size() < MAX_FINDINGS
        && findings.putIfAbsent(finding.key(), finding) == null) {
      LOG.warn(message(finding));
    }
  }

  private boolean counts(Finding finding) {
    return isEnabled() && !accepts(finding);
  }

  private boolean accepts(Finding finding) {
    return accepted.contains(finding.placeId()) || acceptsLocks(finding.lockNames());
  }

  /** Returns whether there are names, and each matches an accepted pattern. */
  public boolean acceptsLocks(List<String> names) {
    return !accepted.isEmpty() && !names.isEmpty() && names.stream().allMatch(this::acceptsLock);
  }

  private boolean acceptsLock(String name) {
    return accepted.stream().anyMatch(pattern -> PatternMatchUtils.simpleMatch(pattern, name));
  }

  /** Returns whether {@link #report} would throw an exception. */
  private boolean refuses(Finding finding) {
    return policy == MistakePolicy.FAIL && finding.isRefusable() && counts(finding);
  }

  /** Returns whether {@link #report} would log or throw anything. */
  public boolean needsReport(Finding finding) {
    return refuses(finding)
        || (counts(finding)
            && findings.size() < MAX_FINDINGS
            && !findings.containsKey(finding.key()));
  }

  /** The line to copy repeats the accepted findings, because it replaces the property. */
  private String message(Finding finding) {
    List<String> ids = new ArrayList<>(accepted);
    ids.add(finding.id());
    String doubt =
        finding.lockNames().isEmpty() ? "" : ", for example because the lock protects no rows";
    return "%s. %s. If this mistake (%s) is harmless here%s, set holdfast.lock.accepted-mistakes=%s"
        .formatted(finding.problem(), finding.cure(), finding.kind(), doubt, String.join(",", ids));
  }

  /** Returns the findings that have been logged, sorted by kind and place. */
  public List<Finding> findings() {
    return findings.values().stream()
        .sorted(Comparator.comparing(Finding::placeId).thenComparingInt(Finding::line))
        .toList();
  }
}
