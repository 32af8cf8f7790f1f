package org.larchmq.message;

import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * Names the algorithm that compressed the body of a message of version {@link MessageLayout#COMPRESSED_VERSION}. A
 * number never changes its meaning. Numbers are powers of two, and a set of algorithms is the sum of theirs.
 */
public enum Compression {
    /** One LZ4 block. */
    LZ4(1, "lz4"),
    /** One Zstandard frame. */
    ZSTD(2, "zstd");

    /** The empty set. */
    public static final int NONE = 0;

    /** The set of all algorithms that this release knows. */
    public static final int ALL = LZ4.number | ZSTD.number;

    private static final int FLAGS_SHIFT = 3;
    private static final String NONE_TEXT = "none";

    private final int number;
    private final String text;

    Compression(int number, String text) {
        this.number = number;
        this.text = text;
    }

    /** The algorithm's number in sets, for example in WELCOME. */
    public int number() {
        return number;
    }

    /** The algorithm's name, for example in options. */
    public String text() {
        return text;
    }

    /** The algorithm's bit in the flags of a message. */
    public int flag() {
        return number << FLAGS_SHIFT;
    }

    public boolean isIn(int set) {
        return (set & number) != 0;
    }

    /** Reads the algorithm from the flags of a compressed message; null when they name none, or more than one. */
    static Compression ofFlags(int flags) {
        return switch (flags & ALL << FLAGS_SHIFT) {
            case 1 << FLAGS_SHIFT -> LZ4;
            case 2 << FLAGS_SHIFT -> ZSTD;
            default -> null;
        };
    }

    /** Finds the algorithm of a name. @throws IllegalArgumentException when there is none */
    public static Compression named(String text) {
        for (Compression compression : values()) if (compression.text.equalsIgnoreCase(text)) return compression;
        throw new IllegalArgumentException("'" + text + "' is not a compression algorithm; use lz4 or zstd");
    }

    /** Writes a set as text: {@code lz4,zstd}, or {@code none}. */
    public static String text(int set) {
        if (set == NONE) return NONE_TEXT;
        return Arrays.stream(values())
                .filter(compression -> compression.isIn(set))
                .map(Compression::text)
                .collect(Collectors.joining(","));
    }

    /**
     * Reads a set as {@link #text(int)} writes it, in any order and with spaces.
     *
     * @throws IllegalArgumentException when the text is no set
     */
    public static int set(String text) {
        if (TextValues.isKeyword(text, NONE_TEXT)) return NONE;
        int set = NONE;
        for (String name : TextValues.list(text)) set |= named(name).number;
        if (set == NONE)
            throw new IllegalArgumentException("the list of compression algorithms is empty; use none, lz4 or zstd");
        return set;
    }
}
