package org.larchmq.protocol.larch;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.FrameType;

/**
 * Outgoing bytes of one connection, collected in pooled direct buffers until they are taken. A frame lies in one buffer, and
 * only the frame that was begun last can be patched. Big-endian. One thread.
 */
final class FrameBuffer {
    private static final int SMALLEST = 1024;
    /** Frames after so many bytes go into another buffer, which spares copying all of them into a larger one. */
    private static final int FULL_BYTES = 96 << 10;
    /** The largest size that a buffer gets in advance: room for a full DELIVER frame of small messages. */
    private static final int FORESEEN_BYTES = 160 << 10;

    private final ByteBufAllocator allocator;
    private ByteBuf buffer;
    private ByteBuffer memory;
    /** Bytes in {@link #buffer}. */
    private int size;
    /** The full buffers before it; null for none. */
    private CompositeByteBuf earlier;

    private int earlierBytes;
    private int earlierMemoryBytes;
    /** Bytes that were taken last: a buffer that has a tenth of the foreseen size gets as large at once. */
    private int takenBytes;

    FrameBuffer(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    int size() {
        return earlierBytes + size;
    }

    /** What the collected bytes take outside of the heap, which is more than they are. */
    int memoryBytes() {
        return earlierMemoryBytes + (memory == null ? 0 : memory.capacity());
    }

    int beginFrame(FrameType type) {
        if (size >= FULL_BYTES) setAside();
        int mark = size();
        putInt(0);
        putByte(type.code());
        return mark;
    }

    void endFrame(int mark) {
        patchInt(mark, size() - mark - 4);
    }

    void patchInt(int at, int value) {
        memory.putInt(at - earlierBytes, value);
    }

    void patchByte(int at, int value) {
        memory.put(at - earlierBytes, (byte) value);
    }

    void putByte(int value) {
        room(1);
        memory.put(size, (byte) value);
        size += 1;
    }

    void putShort(int value) {
        room(2);
        memory.putShort(size, (short) value);
        size += 2;
    }

    void putInt(int value) {
        room(4);
        memory.putInt(size, value);
        size += 4;
    }

    void putLong(long value) {
        room(8);
        memory.putLong(size, value);
        size += 8;
    }

    void putString(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        putInt(bytes.length);
        put(bytes);
    }

    /** At most 65,535 encoded bytes. */
    void putShortString(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        putShort(bytes.length);
        put(bytes);
    }

    void put(ByteBuffer source, int at, int length) {
        room(length);
        memory.put(size, source, at, length);
        size += length;
    }

    private void put(byte[] bytes) {
        room(bytes.length);
        memory.put(size, bytes);
        size += bytes.length;
    }

    /** The collected bytes, owned by the caller from now on. */
    ByteBuf take() {
        takenBytes = size();
        if (earlier != null) setAside();
        ByteBuf taken = earlier != null ? earlier : buffer.writerIndex(size);
        forget();
        return taken;
    }

    void release() {
        if (buffer != null) buffer.release();
        if (earlier != null) earlier.release();
        forget();
    }

    private void forget() {
        buffer = null;
        memory = null;
        size = 0;
        earlier = null;
        earlierBytes = 0;
        earlierMemoryBytes = 0;
    }

    private void setAside() {
        if (earlier == null) earlier = allocator.compositeDirectBuffer(Integer.MAX_VALUE);
        earlier.addComponent(true, buffer.writerIndex(size));
        earlierBytes += size;
        earlierMemoryBytes += memory.capacity();
        buffer = null;
        memory = null;
        size = 0;
    }

    private void room(int more) {
        if (memory == null || size + more > memory.capacity()) grow(more);
    }

    /** A method of its own: compiled into each put method, the allocator would be a hundred times as long as the rest. */
    private void grow(int more) {
        if (buffer == null) {
            use(allocator.directBuffer(Math.max(earlier == null ? SMALLEST : FORESEEN_BYTES, more)));
        } else {
            int foreseen = size < FORESEEN_BYTES / 10 ? 0 : takenBytes >= FULL_BYTES ? FORESEEN_BYTES : takenBytes;
            ByteBuf larger = allocator.directBuffer(Math.max(Math.max(memory.capacity() * 2, foreseen), size + more));
            larger.setBytes(0, buffer, 0, size);
            buffer.release();
            use(larger);
        }
    }

    private void use(ByteBuf chosen) {
        buffer = chosen;
        memory = chosen.nioBuffer(0, chosen.capacity());
    }

    /** Ends a frame whose last fields are an error code and its text. */
    void endWithError(int mark, ErrorCode code, String why) {
        putShort(code.number());
        putString(why);
        endFrame(mark);
    }
    /** Appends a value that encodes itself. */
    void putEncoded(Consumer<ByteWriter> value) {
        ByteWriter encoded = new ByteWriter(256);
        value.accept(encoded);
        put(encoded.toByteBuffer(), 0, encoded.size());
    }
}
