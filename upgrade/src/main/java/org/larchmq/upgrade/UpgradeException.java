package org.larchmq.upgrade;

import org.jspecify.annotations.NullMarked;

/** A data directory cannot be converted. The message gives the cause and the remedy. */
@NullMarked
public final class UpgradeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UpgradeException(String message) {
        super(message);
    }

    UpgradeException(String message, Throwable cause) {
        super(message, cause);
    }
}
