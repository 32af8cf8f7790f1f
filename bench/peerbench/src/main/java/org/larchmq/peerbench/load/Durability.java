package org.larchmq.peerbench.load;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Whether a broker confirms a message after fsync or before it. */
@NullMarked
public enum Durability {
    SYNC,
    ASYNC;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
