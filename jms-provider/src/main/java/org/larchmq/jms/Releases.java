package org.larchmq.jms;

import java.util.Objects;
import org.larchmq.wire.Protocol;
import org.larchmq.wire.Release;

/**
 * Compares this jar with the one of the protocol (larchmq-wire) when they are loaded. Jars of two releases on one class
 * path would fail anywhere, with errors that say nothing of the cause. So would the jakarta and javax variants of this
 * jar, whose classes have the same names.
 */
final class Releases {
    /** What the compiler has put in here. */
    private static final String COMPILED_WITH = text(Release.VERSION, Protocol.VERSION);

    private static final String MISMATCH = mismatch();

    private Releases() {}

    /**
     * Returns what it is given.
     *
     * @throws IllegalStateException when the jars are of different releases, or both variants are present
     */
    static <T> T checked(T any) {
        if (MISMATCH != null) throw new IllegalStateException(MISMATCH);
        return any;
    }

    private static String mismatch() {
        String jakarta = marker("jakarta");
        String javax = marker("javax");
        if (jakarta != null && javax != null) {
            return "both variants of the LarchMQ client are on the class path: larchmq-jms-provider (" + jakarta
                    + ") and larchmq-jms-provider-javax (" + javax + "). Remedy: keep only larchmq-jms-provider-javax"
                    + " if the application imports javax.jms, and otherwise only larchmq-jms-provider";
        }
        String loaded = loaded();
        if (loaded.equals(COMPILED_WITH)) return null;
        return "the client's jars are from different releases: larchmq-jms-provider is " + COMPILED_WITH
                + ", larchmq-wire is " + loaded + "; put jars of one release on the class path";
    }

    /** Returns the location, or null. The two files have different names, so a merged jar keeps both. */
    private static String marker(String variant) {
        return Objects.toString(Releases.class.getResource("/META-INF/larchmq/" + variant + ".variant"), null);
    }

    private static String loaded() {
        try {
            ClassLoader loader = Releases.class.getClassLoader();
            Class<?> release = Class.forName("org.larchmq.wire.Release", true, loader);
            Class<?> protocol = Class.forName("org.larchmq.wire.Protocol", true, loader);
            return text(
                    (String) release.getField("VERSION").get(null),
                    protocol.getField("VERSION").getInt(null));
        } catch (ReflectiveOperationException | LinkageError e) {
            return "from another, unknown release";
        }
    }

    private static String text(String release, int protocolVersion) {
        return release + " (protocol " + protocolVersion + ")";
    }
}
