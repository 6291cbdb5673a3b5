package io.holdfast.lock.spring.actuate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.lock.ForcedRelease;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockQuery;
import io.holdfast.lock.LockType;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.admin.OtherLockType;
import java.net.URLEncoder;
import java.security.Principal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.boot.actuate.audit.AuditEvent;
import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.util.MimeType;

/**
 * What the endpoint offers over HTTP only: the locks of all processes, a page that shows them, and
 * their forced release if the access of the endpoint is unrestricted. Each attempt to release a
 * lock is logged with the name of the operator, and published as an audit event.
 *
 * <p>To release a lock that is not a mutex, send {@code DELETE
 * /actuator/locks?name=...&type=...&owner=...}. With WebFlux and Spring Security, the page's button
 * needs an exemption from CSRF protection.
 */
@EndpointWebExtension(endpoint = LocksEndpoint.class)
// For native images, because the return type of its operation does not name them.
@RegisterReflectionForBinding({LockListDescriptor.class, JobsDescriptor.class})
final class LocksEndpointWebExtension {

  /** The type of the audit events. */
  static final String AUDIT_TYPE = "LOCK_FORCE_RELEASE";

  private static final Logger LOG = LoggerFactory.getLogger(LocksEndpointWebExtension.class);
  private static final int METHOD_NOT_ALLOWED = 405;
  private static final int UNAVAILABLE = 503;
  private static final int DEFAULT_LIMIT = 1_000;
  private static final MimeType HTML = MimeType.valueOf("text/html;charset=UTF-8");

  private final LocksEndpoint endpoint;
  private final LockClient client;
  private final @Nullable String service;
  private final BooleanSupplier writable;
  private final ApplicationEventPublisher events;
  private final LocksPage page = new LocksPage();

  /**
   * Creates the extension.
   *
   * @param service the name of the application; null if it has none
   * @param writable returns whether the endpoint may release locks
   */
  LocksEndpointWebExtension(
      LocksEndpoint endpoint,
      LockClient client,
      @Nullable String service,
      BooleanSupplier writable,
      ApplicationEventPublisher events) {
    this.endpoint = endpoint;
    this.client = client;
    this.service = service;
    this.writable = writable;
    this.events = events;
  }

  /**
   * Returns the locks of this process, or those of all processes, or the jobs, or the page. A
   * parameter without a value counts as {@code true}, but WebFlux does not pass it on.
   *
   * @param all {@code true} for the locks of all processes; 503 if Redis did not reply
   * @param html {@code true} for the page
   * @param jobs {@code true} for the last run of each scheduled job
   * @param prefix the beginning of the lock names, with {@code all}
   * @param limit the maximum number of locks, with {@code all}; default 1000
   * @param filter words that each lock must have in its name or in an owner, with {@code all}
   * @param contended {@code true} for only the locks with waiters, with {@code all}
   */
  @ReadOperation
  WebEndpointResponse<?> locks(
      @Nullable String all,
      @Nullable String html,
      @Nullable String jobs,
      @Nullable String prefix,
      @Nullable Integer limit,
      @Nullable String filter,
      @Nullable String contended) {
    if (isOn(html)) {
      return new WebEndpointResponse<>(page.content(), WebEndpointResponse.STATUS_OK, HTML);
    }
    if (isOn(jobs)) {
      return new WebEndpointResponse<>(endpoint.jobs());
    }
    if (!isOn(all)) {
      return new WebEndpointResponse<>(endpoint.locks());
    }
    try {
      return allLocks(
          LockQuery.of(prefix == null ? "" : prefix, limit == null ? DEFAULT_LIMIT : limit)
              .withText(filter == null ? "" : filter)
              .withOnlyContended(isOn(contended)));
    } catch (IllegalArgumentException e) {
      throw LocksEndpoint.invalidName(e);
    }
  }

  private static boolean isOn(@Nullable String parameter) {
    return parameter != null && !parameter.equalsIgnoreCase("false");
  }

  private WebEndpointResponse<?> allLocks(LockQuery query) {
    try {
      LockList list = client.admin().list(query);
      return new WebEndpointResponse<>(
          LockListDescriptor.of(list, service, writable.getAsBoolean()));
    } catch (LockUnavailableException | UnsupportedOperationException e) {
      return new WebEndpointResponse<>(
          Map.of("unavailable", String.valueOf(e.getMessage())), UNAVAILABLE);
    }
  }

  /**
   * Releases a mutex that another client holds. The status is 200 with the result, 404 if it was
   * not held, or 503 if Redis did not reply; then it may have been released or not. With 404, the
   * reason names any lock of another type that is held under this name, such as an election.
   *
   * @param security the operator
   * @param name the name of the lock; slashes in it are slashes in the path
   */
  @DeleteOperation
  WebEndpointResponse<ForceReleaseDescriptor> forceRelease(
      SecurityContext security, @Selector(match = Selector.Match.ALL_REMAINING) String... name) {
    String lockName = LocksEndpoint.nameIn(name);
    return release(security, LockType.MUTEX, lockName, admin -> admin.forceRelease(lockName));
  }

  /**
   * Releases a lock of any type, whose name may have characters that a path cannot have. The status
   * is that of the other method.
   *
   * @param security the operator
   * @param name the name of the lock
   * @param type its type; null for a mutex
   * @param owner releases only what this owner holds; null for all holders
   */
  @DeleteOperation
  WebEndpointResponse<ForceReleaseDescriptor> forceReleaseOf(
      SecurityContext security, String name, @Nullable LockType type, @Nullable String owner) {
    LockType released = type == null ? LockType.MUTEX : type;
    return release(security, released, name, admin -> admin.forceRelease(released, name, owner));
  }

  private WebEndpointResponse<ForceReleaseDescriptor> release(
      SecurityContext security,
      LockType type,
      String lockName,
      Function<LockAdmin, ForcedRelease> release) {
    if (!writable.getAsBoolean()) {
      return new WebEndpointResponse<>(METHOD_NOT_ALLOWED);
    }
    String operator = operator(security);
    ForcedRelease forced;
    try {
      forced = release.apply(client.admin());
    } catch (IllegalArgumentException e) {
      throw LocksEndpoint.invalidName(e);
    } catch (LockUnavailableException e) {
      LOG.warn("{} tried to force-release lock '{}': {}", operator, lockName, e.getMessage());
      ForceReleaseDescriptor unknown =
          new ForceReleaseDescriptor(lockName, Outcome.UNKNOWN, null, null, e.getMessage());
      audit(operator, unknown);
      return new WebEndpointResponse<>(unknown, UNAVAILABLE);
    }
    String hint = forced.wasHeld() ? null : hintAtOtherType(type, lockName);
    ForceReleaseDescriptor taken = ForceReleaseDescriptor.of(forced, hint);
    if (forced.wasHeld()) {
      LOG.warn(
          "{} force-released lock '{}' held by {}: {}, fencing token {}",
          operator,
          lockName,
          forced.owner(),
          taken.outcome(),
          taken.fencingToken());
    } else {
      LOG.warn(
          "{} tried to force-release lock '{}', but it was not held{}",
          operator,
          lockName,
          hint == null ? "" : ". " + hint);
    }
    audit(operator, taken);
    return new WebEndpointResponse<>(
        taken,
        forced.wasHeld() ? WebEndpointResponse.STATUS_OK : WebEndpointResponse.STATUS_NOT_FOUND);
  }

  private @Nullable String hintAtOtherType(LockType tried, String lockName) {
    return OtherLockType.find(client.admin(), tried, lockName)
        .map(held ->
            "%s. To free it, send DELETE to this endpoint with ?name=%s&type=%s"
                .formatted(held.description(), URLEncoder.encode(lockName, UTF_8), held.type()))
        .orElse(null);
  }

  private static String operator(SecurityContext security) {
    Principal principal = security.getPrincipal();
    return principal == null ? "anonymous" : principal.getName();
  }

  private void audit(String operator, ForceReleaseDescriptor taken) {
    Map<String, Object> entries = new LinkedHashMap<>();
    entries.put("lock", taken.lock());
    entries.put("outcome", taken.outcome().name());
    if (taken.owner() != null) {
      entries.put("owner", taken.owner());
    }
    if (taken.fencingToken() != null) {
      entries.put("fencingToken", taken.fencingToken());
    }
    events.publishEvent(new AuditApplicationEvent(new AuditEvent(operator, AUDIT_TYPE, entries)));
  }

  /** The result of a forced release. */
  enum Outcome {
    /** The longest waiting client has acquired it. */
    HANDED_OVER,
    /** It is free, because no client was waiting. */
    FREED,
    /** It was not held. */
    NOT_HELD,
    /** Redis did not reply. */
    UNKNOWN
  }

  /**
   * The response.
   *
   * @param lock its name
   * @param outcome the result
   * @param owner the owner name of the former holder
   * @param fencingToken greater than the token of the former holder, and smaller than that of the
   *     next one
   * @param reason why the outcome is unknown, or how to free a lock of another type with this name
   */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  record ForceReleaseDescriptor(
      String lock,
      Outcome outcome,
      @Nullable String owner,
      @Nullable Long fencingToken,
      @Nullable String reason)
      implements OperationResponseBody {

    static ForceReleaseDescriptor of(ForcedRelease forced, @Nullable String hint) {
      if (!forced.wasHeld()) {
        return new ForceReleaseDescriptor(forced.lockName(), Outcome.NOT_HELD, null, null, hint);
      }
      return new ForceReleaseDescriptor(
          forced.lockName(),
          forced.handedOver() ? Outcome.HANDED_OVER : Outcome.FREED,
          forced.owner(),
          forced.fencingToken(),
          null);
    }
  }
}
