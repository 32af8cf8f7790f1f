package org.larchmq.protocol.rocketmq.grpc;

import org.jspecify.annotations.NullMarked;

/** The SDKs that need answers of their own, by the header {@code x-mq-language}. */
@NullMarked
enum Sdk {
    /** Java, Go, C# and Node.js, which calls itself HTTP. */
    NEW_ID_PER_SEND,
    PYTHON,
    RUST,
    OTHER;

    static Sdk of(String language) {
        return switch (language) {
            case "PYTHON" -> PYTHON;
            case "RUST" -> RUST;
            case "JAVA", "GO", "DOTNET", "HTTP" -> NEW_ID_PER_SEND;
            default -> OTHER;
        };
    }

    /**
     * Whether the push consumer survives the refusal of a stale receipt handle. Python's never frees the message's place in its
     * cache, and Rust's repeats the call forever, ahead of its other retries.
     */
    boolean toleratesStaleHandles() {
        return this != PYTHON && this != RUST;
    }

    /** Python checks an asynchronous send against the route's message types, whereas older SDKs fail on a type that is new to them. */
    boolean needsPriorityInRoutes() {
        return this == PYTHON;
    }
}
