package org.larchmq.protocol.larch;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.larchmq.message.ByteReader;
import org.larchmq.wire.FrameType;

class FrameBufferTest {
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final FrameBuffer out = new FrameBuffer(allocator);

    @AfterEach
    void everyBufferIsGivenBack() {
        out.release();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    @Test
    void aFrameHasItsLengthTypeAndFields() {
        int mark = out.beginFrame(FrameType.REPLY);
        out.putByte(200);
        out.putShort(60_000);
        out.putInt(-5);
        out.putLong(Long.MIN_VALUE);
        out.putShortString("ä");
        out.putString("");
        out.endFrame(mark);
        ByteBuf taken = out.take();
        ByteReader in = new ByteReader().reset(taken.nioBuffer(), 0, taken.readableBytes());
        assertThat(in.getInt()).isEqualTo(taken.readableBytes() - 4);
        assertThat(in.getByte()).isEqualTo(FrameType.REPLY.code());
        assertThat(in.getUnsignedByte()).isEqualTo(200);
        assertThat(in.getUnsignedShort()).isEqualTo(60_000);
        assertThat(in.getInt()).isEqualTo(-5);
        assertThat(in.getLong()).isEqualTo(Long.MIN_VALUE);
        assertThat(in.getShortString()).isEqualTo("ä");
        assertThat(in.getString()).isEmpty();
        in.end();
        taken.release();
    }

    private void frames(int count, int bodyBytes) {
        for (int i = 0; i < count; i++) {
            int mark = out.beginFrame(FrameType.DELIVER);
            int numberAt = out.size();
            out.putInt(0);
            out.put(ByteBuffer.allocate(bodyBytes), 0, bodyBytes);
            out.patchInt(numberAt, i);
            out.endFrame(mark);
        }
    }

    @Test
    void framesInSeveralBuffersLeaveAsOneStream() {
        frames(20, 40_000);
        assertThat(out.size()).isEqualTo(20 * 40_009);
        assertThat(out.memoryBytes()).isBetween(out.size(), 2 * out.size());
        ByteBuf taken = out.take();
        for (int i = 0; i < 20; i++) {
            assertThat(taken.readInt()).isEqualTo(40_005);
            assertThat(taken.skipBytes(1).readInt()).isEqualTo(i);
            taken.skipBytes(40_000);
        }
        assertThat(taken.isReadable()).isFalse();
        taken.release();
        frames(20, 40_000); // never taken, and given back all the same
    }

    @Test
    void littleOutputTakesLittleMemoryAfterMuch() {
        frames(20, 40_000);
        out.take().release();
        frames(3, 1_000);
        assertThat(out.memoryBytes()).isLessThanOrEqualTo(4_096);
    }

    @Test
    void itGrowsWithoutLosingAByteAndBeginsAnewWhenItIsTaken() {
        byte[] bytes = new byte[700];
        for (int i = 0; i < 100; i++) {
            bytes[0] = (byte) i;
            out.put(ByteBuffer.wrap(bytes), 0, bytes.length);
        }
        assertThat(out.size()).isEqualTo(70_000);
        assertThat(out.memoryBytes()).isGreaterThanOrEqualTo(70_000);
        ByteBuf taken = out.take();
        for (int i = 0; i < 100; i++) assertThat(taken.getByte(700 * i)).isEqualTo((byte) i);
        taken.release();
        assertThat(out.size()).isZero();
        assertThat(out.memoryBytes()).isZero();
        out.putByte(1);
        assertThat(out.size()).isEqualTo(1);
        out.release();
        out.release();
    }
}
