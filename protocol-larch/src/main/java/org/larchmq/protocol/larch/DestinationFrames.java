package org.larchmq.protocol.larch;

import org.larchmq.broker.session.BrokerSession;
import org.larchmq.message.ByteReader;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.RouteFrames;

/** The frames about destinations and their routes. Shard thread only. */
final class DestinationFrames implements FrameFamily {
    @Override
    public void read(LarchSession session, FrameType type, ByteReader in) {
        BrokerSession broker = session.broker();
        switch (type) {
            case OPEN_DESTINATION -> {
                Frames.OpenDestination open = Frames.OpenDestination.decode(in);
                broker.openDestination(open.requestId(), open.kind(), open.name());
            }
            case OPEN_ROUTED -> {
                RouteFrames.OpenRouted open = RouteFrames.OpenRouted.decode(in);
                broker.openRouted(open.requestId(), open.kind(), open.name(), open.routeVersion());
            }
            case CONFIRM_ROUTES -> {
                long version = in.getLong();
                in.end();
                broker.confirmRoutes(version);
            }
            case RESTORE_DESTINATION -> {
                Frames.RestoreDestination restore = Frames.RestoreDestination.decode(in);
                broker.restoreDestination(restore.requestId(), restore.kind(), restore.name());
            }
            case DELETE_DESTINATION -> {
                int requestId = in.getInt();
                int destination = in.getInt();
                in.end();
                broker.deleteDestination(requestId, destination);
            }
            default -> throw new AssertionError("no rule for " + type);
        }
    }
}
