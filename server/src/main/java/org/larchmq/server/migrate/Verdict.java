package org.larchmq.server.migrate;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** What has become of a part of the old configuration. Of several verdicts on one part, the last in this order counts. */
@NullMarked
enum Verdict {
    UNNECESSARY,
    TRANSLATED,
    UNSUPPORTED;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
