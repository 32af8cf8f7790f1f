package org.larchmq.store.queue;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keeps a bounded number of pages in memory and gives up the least recently used one first. Frames are reused, so a
 * holder must check which page its frame has.
 */
final class PageCache {
    /** A queue that keeps up frees its pages a few at a time, and reads as many new ones next. */
    private static final int SPARE_FRAMES = 32;

    private final int capacity;
    private final ArrayDeque<Frame> spare = new ArrayDeque<>();
    private final LinkedHashMap<Integer, Frame> frames = new LinkedHashMap<>(16, 0.75f, true);

    PageCache(int capacity) {
        this.capacity = capacity;
    }

    /** Holds one page; {@code pageId} says which one, -1 for none. */
    static final class Frame {
        int pageId = -1;
        final ByteBuffer memory = ByteBuffer.allocate(PageFormat.PAGE_BYTES);
    }

    /** Returns the frame with a page, or null. */
    Frame get(int pageId) {
        return frames.get(pageId);
    }

    /** Returns a frame for a page, to be filled by the caller. */
    Frame add(int pageId) {
        Frame frame = null;
        if (frames.size() >= capacity) {
            Map.Entry<Integer, Frame> eldest = frames.entrySet().iterator().next();
            frame = eldest.getValue();
            frames.remove(eldest.getKey());
        }
        if (frame == null) frame = spare.isEmpty() ? new Frame() : spare.pop();
        frame.pageId = pageId;
        frames.put(pageId, frame);
        return frame;
    }

    void remove(int pageId) {
        Frame frame = frames.remove(pageId);
        if (frame == null) return;
        frame.pageId = -1;
        if (spare.size() < SPARE_FRAMES) spare.push(frame);
    }

    void clear() {
        new HashMap<>(frames).keySet().forEach(this::remove);
    }
}
