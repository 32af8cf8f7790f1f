package org.larchmq.protocol.rocketmq.grpc;

import org.jspecify.annotations.NullMarked;

/** The SDKs that need answers of their own, by the header {@code x-mq-language}. */
@NullMarked
enum Sdk {
    PYTHON,
    RUST,
    OTHER;

    static Sdk of(String language) {
        return switch (language) {
            case "PYTHON" -> PYTHON;
            case "RUST" -> RUST;
            default -> OTHER;
        };
    }

    /**
     * Whether the push consumer survives the refusal of a stale receipt handle. Python's never frees the message's place in its
     * cache, and Rust's repeats the call forever, ahead of its other retries.
     */
    boolean toleratesStaleHandles() {
        return this == OTHER;
    }

    /** Python checks an asynchronous send against the route's message types, whereas older SDKs fail on a type that is new to them. */
    boolean needsPriorityInRoutes() {
        return this == PYTHON;
    }
}
