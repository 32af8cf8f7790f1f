package org.larchmq.wire;

import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.routing.Routes;

/** The frames with which a client follows the routes of a sharded cluster. */
@NullMarked
public final class RouteFrames {
    private static final long UNORDERED = 1L << Integer.SIZE;

    private RouteFrames() {}

    /** requestId 4, kind 1, name, routeVersion 8: opens a handle for the sends that were routed with this version. */
    public record OpenRouted(int requestId, DestinationKind kind, String name, long routeVersion) {
        public void encode(ByteWriter out) {
            int mark = FrameType.OPEN_ROUTED.begin(out);
            out.putInt(requestId).putByte(kind.number()).putShortString(name).putLong(routeVersion);
            FrameType.end(out, mark);
        }

        public static OpenRouted decode(ByteReader in) {
            var frame = new OpenRouted(
                    in.getInt(), DestinationKind.of(in.getUnsignedByte()), in.getShortString(), in.getLong());
            in.end();
            return frame;
        }
    }

    /** Returns the value of the reply to OPEN_ROUTED. Its low 4 bytes are the handle. */
    public static long openedValue(int handle, boolean isUnordered) {
        return isUnordered ? UNORDERED | handle : handle;
    }

    /** Whether a reply says that the destination has {@code ordering: none}, so that any owner takes any message. */
    public static boolean isUnordered(long openedValue) {
        return openedValue >= UNORDERED;
    }

    public static void encodeConfirm(long version, ByteWriter out) {
        int mark = FrameType.CONFIRM_ROUTES.begin(out);
        out.putLong(version);
        FrameType.end(out, mark);
    }

    public static void encodeRoutes(Routes routes, ByteWriter out) {
        int mark = FrameType.ROUTES.begin(out);
        routes.encode(out);
        FrameType.end(out, mark);
    }
}
