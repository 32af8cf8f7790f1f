package org.larchmq.jms.options;

import org.jspecify.annotations.NullMarked;

/**
 * The options of the first release.
 *
 * @deprecated set options in the URI string, or with the setters of the connection factory
 */
@Deprecated
@NullMarked
public enum Option {
    USER,
    PASSWORD,
    CLIENT_ID,
    PREFETCH,
    PREFETCH_BYTES,
    AUTO_ACK_WINDOW,
    CONNECT_TIMEOUT,
    REQUEST_TIMEOUT,
    SEND_TIMEOUT,
    CLOSE_TIMEOUT,
    HEARTBEAT,
    SEND_NON_PERSISTENT_ASYNC,
    TRUSTED_PACKAGES,
    COMPRESSION,
    COMPRESSION_MIN_SIZE,
    INITIAL_RECONNECT_DELAY,
    MAX_RECONNECT_DELAY,
    BACK_OFF_MULTIPLIER,
    USE_EXPONENTIAL_BACK_OFF,
    MAX_RECONNECT_ATTEMPTS,
    STARTUP_MAX_RECONNECT_ATTEMPTS,
    FAILOVER_TIMEOUT,
    RANDOMIZE;

    public static Option named(String key) {
        return valueOf(org.larchmq.jms.internal.options.Option.named(key).name());
    }

    public String key() {
        return current().key();
    }

    public String defaultText() {
        return current().defaultText();
    }

    org.larchmq.jms.internal.options.Option current() {
        return org.larchmq.jms.internal.options.Option.valueOf(name());
    }
}
