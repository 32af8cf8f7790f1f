package org.larchmq.protocol.routing;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * What one client's session needs to reach other shards.
 *
 * @param preamble describes the client's connection
 */
@NullMarked
public record ProxySettings(ShardTransport transport, ResendSlots resends, Supplier<byte[]> preamble) {}
