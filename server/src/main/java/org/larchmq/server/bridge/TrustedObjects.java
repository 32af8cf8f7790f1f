package org.larchmq.server.bridge;

import java.io.ObjectInputFilter;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.spi.RelayedMessages;
import org.larchmq.server.config.ConfigException;

/**
 * Decides what the bridge deserializes. The messaging API has no access to the bytes of an object message, so the other broker's
 * client must deserialize it. Only a filter of the whole process restricts that.
 */
@NullMarked
public final class TrustedObjects implements ObjectInputFilter {
    static final String REMEDY =
            "add its package to the option trustedPackages of local.url, and its jar to remote.classpath";

    private static final int MAX_DEPTH = 100;
    private static final long MAX_REFERENCES = 1_000_000;
    private static final long MAX_ARRAY_LENGTH = 128 << 20;

    private final boolean isEmpty;
    private final Predicate<Class<?>> classes;

    TrustedObjects(List<String> packages) {
        isEmpty = packages.isEmpty();
        classes = RelayedMessages.trustedClasses(packages);
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** Makes this the filter of the process, which is possible once. */
    public void install() {
        if (ObjectInputFilter.Config.getSerialFilter() != null)
            throw new ConfigException(
                    "jdk.serialFilter is set, and would replace the filter of the bridge. Remedy: remove"
                            + " it; the bridge deserializes only what the option trustedPackages of local.url allows");
        ObjectInputFilter.Config.setSerialFilter(this);
    }

    @Override
    public ObjectInputFilter.Status checkInput(FilterInfo info) {
        boolean isBounded = info.depth() <= MAX_DEPTH
                && info.references() <= MAX_REFERENCES
                && info.arrayLength() <= MAX_ARRAY_LENGTH;
        boolean isTrusted = !isEmpty && (info.serialClass() == null || classes.test(info.serialClass()));
        return isBounded && isTrusted ? ObjectInputFilter.Status.ALLOWED : ObjectInputFilter.Status.REJECTED;
    }
}
