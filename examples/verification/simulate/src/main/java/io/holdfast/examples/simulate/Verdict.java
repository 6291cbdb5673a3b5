package io.holdfast.examples.simulate;

import java.util.List;

/**
 * The result of one schedule.
 *
 * @param violations the violated guarantees
 * @param granted the number of granted leases
 * @param resumed how many of these leases have replaced a reservation
 * @param refusedWrites the number of writes that the resource rejected by their fencing token
 * @param expectedOverlaps how often two clients held the lock because of a fault that no lease can
 *     survive
 * @param trace the events
 */
record Verdict(
    List<Violation> violations,
    int granted,
    int resumed,
    int refusedWrites,
    int expectedOverlaps,
    Trace trace) {}
