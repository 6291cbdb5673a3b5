package io.holdfast.lock.spi;

import java.util.List;

/**
 * The reply to a request for several mutexes.
 *
 * @param grants the grants of the first mutexes, in their order
 * @param free the number of mutexes before the first one that was not free
 * @param isRetained whether a client retains that mutex, and may hand it over on request
 */
public record BatchReply(List<AcquireReply.Granted> grants, int free, boolean isRetained) {}
