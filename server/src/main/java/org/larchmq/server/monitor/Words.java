package org.larchmq.server.monitor;

import java.util.Locale;

/** Rounds figures for people. */
public final class Words {
    private Words() {}

    public static String count(long count, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
    }

    public static String size(long bytes) {
        if (bytes < 1024) return bytes + " B";
        int power = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        return String.format(Locale.ROOT, "%.1f %siB", bytes / (double) (1L << 10 * power), "KMGTPE".charAt(power - 1));
    }

    public static String age(long seconds) {
        if (seconds < 120) return seconds + " s";
        if (seconds < 2 * 3600) return seconds / 60 + " min";
        return seconds < 2 * 86_400 ? seconds / 3600 + " h" : seconds / 86_400 + " d";
    }
}
