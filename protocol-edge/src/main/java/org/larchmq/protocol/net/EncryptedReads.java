package org.larchmq.protocol.net;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Decides how much of a TLS connection is read in a turn of its loop. Small records cost the most time for their size, so a
 * read is short, and another follows only while the records were large. On the connection's loop.
 */
final class EncryptedReads implements RecvByteBufAllocator {
    private static final int LARGEST_READ_BYTES = 32 << 10;
    private static final int READS_PER_TURN = 6;

    /** No further read follows in a turn that has had so many records. */
    private static final int MANY_RECORDS = 32;

    private final ChannelPipeline pipeline;

    EncryptedReads(ChannelPipeline pipeline) {
        this.pipeline = pipeline;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty declares the old type, and expects an ExtendedHandle
    public ExtendedHandle newHandle() {
        var sizes = new AdaptiveRecvByteBufAllocator(2048, 16 << 10, LARGEST_READ_BYTES);
        return new Turn(
                (ExtendedHandle) sizes.maxMessagesPerRead(READS_PER_TURN).newHandle());
    }

    private boolean hadFewRecords() {
        return pipeline.get(TlsGate.HANDLER) instanceof MeteredSslHandler tls && tls.recordsInTurn() < MANY_RECORDS;
    }

    private final class Turn extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle sizes;

        Turn(ExtendedHandle sizes) {
            super(sizes);
            this.sizes = sizes;
        }

        @Override
        public boolean continueReading() {
            return sizes.continueReading() && hadFewRecords();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return sizes.continueReading(maybeMoreData) && hadFewRecords();
        }
    }
}
