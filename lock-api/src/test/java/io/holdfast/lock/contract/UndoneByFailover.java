package io.holdfast.lock.contract;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks tests that rely on a write which does not wait for replicas: a place in the queue, a change
 * of a latch, or a new capacity. A failover can undo such a write, and no client reports that.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface UndoneByFailover {}
