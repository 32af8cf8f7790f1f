package org.larchmq.wire;

import org.jspecify.annotations.NullMarked;

/**
 * The former name of the compression algorithms.
 *
 * @deprecated use {@link org.larchmq.message.Compression}
 */
@Deprecated
@NullMarked
public enum Compression {
    LZ4,
    ZSTD;

    public static final int NONE = 0;
    public static final int ALL = LZ4.number() | ZSTD.number();

    public static Compression named(String text) {
        return valueOf(org.larchmq.message.Compression.named(text).name());
    }

    public static int set(String text) {
        return org.larchmq.message.Compression.set(text);
    }

    public static String text(int set) {
        return org.larchmq.message.Compression.text(set);
    }

    public String text() {
        return current().text();
    }

    public int number() {
        return current().number();
    }

    public int flag() {
        return current().flag();
    }

    public boolean isIn(int set) {
        return current().isIn(set);
    }

    private org.larchmq.message.Compression current() {
        return org.larchmq.message.Compression.valueOf(name());
    }
}
