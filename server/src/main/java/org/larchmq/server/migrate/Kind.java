package org.larchmq.server.migrate;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Queue or topic. */
@NullMarked
enum Kind {
    QUEUE,
    TOPIC;

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    String address(Object name) {
        return word() + "://" + name;
    }
}
