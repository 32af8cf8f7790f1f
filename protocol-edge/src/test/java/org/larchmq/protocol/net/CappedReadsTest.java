package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class CappedReadsTest {
    @Test
    void limitAppliesToAChannelThatIsAlreadyReadingAndCanBeLifted() {
        EmbeddedChannel channel = new EmbeddedChannel();
        CappedReads reads = new CappedReads(new FixedRecvByteBufAllocator(4096));
        channel.config().setRecvByteBufAllocator(reads);
        var handle = reads.newHandle();

        CappedReads.limit(channel, 512);
        ByteBuf capped = handle.allocate(channel.alloc());
        CappedReads.limit(channel, CappedReads.UNLIMITED);
        ByteBuf full = handle.allocate(channel.alloc());

        assertThat(capped.writableBytes()).isEqualTo(512);
        assertThat(full.writableBytes()).isEqualTo(4096);
        capped.release();
        full.release();
    }
}
