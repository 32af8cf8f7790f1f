package org.larchmq.server.json;

import org.jspecify.annotations.NullMarked;

/**
 * The limits of the readers that hold a whole document in memory, so that they refuse one instead of exhausting the stack or
 * the heap. Those that depend on the heap allow for what a parsed unit of input takes in the worst case.
 */
@NullMarked
public final class InputLimits {
    /** Levels of objects and lists in JSON and YAML. */
    public static final int MAX_DEPTH = 32;

    /** Says how to raise a limit that depends on the heap. */
    public static final String RAISE_HEAP =
            heapRemedy("raise -Xmx, in LARCHMQ_JAVA_OPTS for a broker and in JDK_JAVA_OPTIONS for other commands");

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** A line that becomes one message. */
    public static final int MAX_LINE_BYTES = (int) Math.min(512 << 20, HEAP_BYTES / 12);

    public static final int MAX_YAML_BYTES = (int) Math.min(64 << 20, HEAP_BYTES / 16);

    static final long MAX_YAML_NODES = HEAP_BYTES / 1024;
    static final long MAX_JSON_TOKENS = Math.max(200_000, HEAP_BYTES / 256);

    private InputLimits() {}

    /** Returns the given advice to raise the heap, unless following it could get a broker in the same container killed. */
    public static String heapRemedy(String raise) {
        return Boolean.getBoolean("larchmq.besideBroker")
                ? "run this command outside the broker's container, whose memory it shares (see 'larchmq context add')"
                : raise;
    }

    /** Input that is well-formed as far as it was read, but exceeds the limit that the message names. */
    public static final class ExceededException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        ExceededException(String message) {
            super(message);
        }
    }
}
