package org.larchmq.server.operation;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A message in a list.
 *
 * @param place   names it in its queue; empty while its delivery time has not come
 * @param held    whether a consumer has it now
 * @param preview the beginning of its body
 * @param trail   how it came here, when it was not sent here
 * @param time    when the broker first stored it, or its delivery time if that is later
 * @param consumed whether only retention keeps it
 * @param retained whether retention keeps it
 */
public record MessageView(
        String place,
        String id,
        Optional<Instant> sent,
        int priority,
        int deliveries,
        boolean held,
        String type,
        int bodyBytes,
        String preview,
        Optional<TrailView> trail,
        Optional<Instant> time,
        boolean consumed,
        boolean retained) {
    /** See {@link Trail}. The reason is empty for a message that was only moved, copied or brought back. */
    public record TrailView(
            String origin,
            String subscription,
            String reason,
            String cause,
            int attempts,
            Optional<Instant> at,
            String consumer,
            int redriven,
            String rootCause) {}

    /**
     * All of a message, with the beginning of its body.
     *
     * @param text the body as text, or as JSON for a map or a stream; absent for other kinds, which are never deserialized
     * @param cut  whether the body is longer than what is here
     */
    public record MessageDetails(
            MessageView message,
            Map<String, Object> headers,
            Map<String, Object> properties,
            Optional<String> text,
            byte[] base64,
            boolean cut) {}
}
