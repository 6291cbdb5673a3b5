package io.holdfast.lock.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * Annotates a test that is not about locking: every lock is granted without a server. Annotated
 * methods run, {@link io.holdfast.lock.spring.LockAssert} passes in these methods, and each lease
 * has a fencing token. Other processes are not excluded. For real locks without a Redis, see {@link
 * AutoConfigureInMemoryLocks}.
 *
 * <p>Works with {@code @SpringBootTest} and with test slices.
 *
 * <p>In a {@code @Transactional} test, a fenced method can join a transaction that has already
 * executed statements, on any database. That transaction does not check the method's token. In a
 * test without a {@code DataSource}, such as a web slice, a fenced method only takes its lock.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration
public @interface AutoConfigureNoOpLocks {}
