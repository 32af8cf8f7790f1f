package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.util.Arrays;

/**
 * A long array of ints outside the Java heap, zero at first. It grows by pages, so that no step copies what is there, and
 * the garbage collector has nothing to look at. Shard thread only.
 */
final class PagedInts {
    private static final int PAGE_BITS = 16;
    private static final int PAGE_INTS = 1 << PAGE_BITS;

    private static final IntBuffer[] NO_PAGES = {};

    private IntBuffer[] pages = NO_PAGES;

    int get(int index) {
        return pages[index >>> PAGE_BITS].get(index & PAGE_INTS - 1);
    }

    void set(int index, int value) {
        pages[index >>> PAGE_BITS].put(index & PAGE_INTS - 1, value);
    }

    /** Makes room for indexes below a number. */
    void reserve(int length) {
        while ((long) pages.length << PAGE_BITS < length) {
            IntBuffer[] more = Arrays.copyOf(pages, pages.length + 1);
            more[pages.length] = newPage();
            pages = more;
        }
    }

    private static IntBuffer newPage() {
        try {
            return ByteBuffer.allocateDirect(PAGE_INTS * Integer.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asIntBuffer();
        } catch (OutOfMemoryError e) { // -XX:MaxDirectMemorySize is used up: what is in the log has to be remembered
            return IntBuffer.allocate(PAGE_INTS);
        }
    }

    /** Gives the memory back when the garbage collector comes by. */
    void clear() {
        pages = NO_PAGES;
    }
}
