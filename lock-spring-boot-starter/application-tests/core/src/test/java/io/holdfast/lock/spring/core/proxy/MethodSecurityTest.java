package io.holdfast.lock.spring.core.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.core.context.SecurityContextHolder;

/** A call that is denied does not acquire a lock. */
@Tag("ci")
class MethodSecurityTest extends LockFixture {

  @Configuration(proxyBeanMethods = false)
  @EnableMethodSecurity
  static class Secured {}

  /** Allows only one role. */
  static class Safe {

    @PreAuthorize("hasRole('BOSS')")
    @DistributedLock(name = "safe", waitTime = "0s")
    public boolean isFreeInside() {
      return isFree("safe");
    }
  }

  private static ApplicationContextRunner secured() {
    return application().withUserConfiguration(Secured.class).withBean(Safe.class);
  }

  private static void logIn(String role) {
    SecurityContextHolder.getContext()
        .setAuthentication(new TestingAuthenticationToken("user", "", role));
  }

  @AfterEach
  void logOut() {
    SecurityContextHolder.clearContext();
  }

  @Test
  void deniedCall_doesNotWaitForTheLock() {
    logIn("ROLE_CLERK");
    secured()
        .run(context -> {
          Safe safe = context.getBean(Safe.class);
          try (Lease elsewhere = holdElsewhere("safe")) {
            assertThat(elsewhere.isHeld()).isTrue();
            assertThat(catchThrowable(safe::isFreeInside))
                .isInstanceOf(AccessDeniedException.class);
          }
        });
  }

  @Test
  void allowedCall_isLocked() {
    logIn("ROLE_BOSS");
    secured().run(context -> assertThat(context.getBean(Safe.class).isFreeInside()).isFalse());
  }
}
