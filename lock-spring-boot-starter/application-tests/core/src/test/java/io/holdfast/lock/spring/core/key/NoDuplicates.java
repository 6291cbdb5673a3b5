package io.holdfast.lock.spring.core.key;

import io.holdfast.lock.spring.DistributedLock;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** The annotation of docs/frameworks.md. */
@Retention(RetentionPolicy.RUNTIME)
@DistributedLock(
    name = "submit",
    waitTime = "0s",
    minHold = "${duplicates.time:5s}",
    releaseOnException = true,
    key = "#{#digest(@submits.user(), #root.targetClass, #root.method, @submits.json(#root.args))}")
@interface NoDuplicates {}
