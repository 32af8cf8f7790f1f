package org.larchmq.protocol.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Lets a protocol shorten the reads of one connection, and with them its share of the event loop. Confined to that loop. */
@NullMarked
public final class CappedReads implements RecvByteBufAllocator {
    public static final int UNLIMITED = Integer.MAX_VALUE;

    private final RecvByteBufAllocator sizes;
    private int maxBytes = UNLIMITED;

    CappedReads(RecvByteBufAllocator sizes) {
        this.sizes = sizes;
    }

    /** Has no effect on a connection that another broker relays. */
    public static void limit(Channel channel, int maxBytes) {
        if (channel.config().getRecvByteBufAllocator() instanceof CappedReads reads) reads.maxBytes = maxBytes;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty declares the old type, and expects an ExtendedHandle
    public ExtendedHandle newHandle() {
        return new Capped((ExtendedHandle) sizes.newHandle());
    }

    private final class Capped extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle uncapped;

        Capped(ExtendedHandle uncapped) {
            super(uncapped);
            this.uncapped = uncapped;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(Math.min(maxBytes, guess()));
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return uncapped.continueReading(maybeMoreData);
        }
    }
}
