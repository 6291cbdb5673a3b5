package io.holdfast.lock.spring.autoconfigure;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;

/**
 * Creates the {@link io.holdfast.lock.LockClient} of the application, unless the application
 * defines a client. The client uses, in this order, an embedded server, a quorum, or a separate
 * Redis if one of these is configured, or else the application's Redis connection. Without any of
 * these, the startup fails with a description of what is missing.
 *
 * <p>With lazy initialization, the client connects on first use. A job or the {@code locks}
 * endpoint needs the client at startup.
 */
@AutoConfiguration(
    afterName = "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration")
@Import({SwitchCheck.Registrar.class, LockClientConfiguration.class})
public class LockAutoConfiguration {}
