/**
 * Multi-locks, which consist of ordinary mutexes. Uses {@code lease} and {@code runtime}.
 *
 * <p>Begin with {@code MultiAcquisition}, whose comment explains why multi-locks cannot deadlock.
 * It gets free mutexes together with a {@code GroupRequest}: a {@code BatchRequest} on one server,
 * or a {@code ProbeRequest} on several. The {@code RequestPlanner} chooses among them, which
 * decides only the speed. The caller gets a {@code MultiLease}.
 */
@NullMarked
package io.holdfast.lock.engine.multi;

import org.jspecify.annotations.NullMarked;
