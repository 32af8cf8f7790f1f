package org.larchmq.jms.internal.link;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.wire.Frames;
import org.larchmq.wire.RouteFrames;

/**
 * A destination together with the version of the route by which its shard was chosen. A handle is opened for one version, so
 * that the shard can refuse messages that were routed before a placement change.
 *
 * @param routeVersion 0 if no placement rule applies
 */
@NullMarked
public record SendTarget(LarchDestination destination, long routeVersion) {
    public static SendTarget unplaced(LarchDestination destination) {
        return new SendTarget(destination, 0);
    }

    public DestinationKind kind() {
        return destination.kind();
    }

    /** Writes the request for the handle. */
    void encodeOpen(int requestId, ByteWriter out) {
        if (routeVersion == 0) new Frames.OpenDestination(requestId, kind(), destination.name()).encode(out);
        else new RouteFrames.OpenRouted(requestId, kind(), destination.name(), routeVersion).encode(out);
    }

    @Override // the generated methods would have to be bootstrapped during the first send
    public boolean equals(@Nullable Object other) {
        return other instanceof SendTarget that
                && routeVersion == that.routeVersion
                && destination.equals(that.destination);
    }

    @Override
    public int hashCode() {
        return 31 * destination.hashCode() + Long.hashCode(routeVersion);
    }

    @Override
    public String toString() {
        return destination.toString();
    }
}
