package org.larchmq.protocol.mqtt.session;

import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.mqtt.packet.Packet;

/**
 * The settings that apply to each session.
 *
 * @param expirySeconds replaces the interval of a session that would never expire; {@link Packet#NEVER} keeps it
 * @param dropsForbidden whether a forbidden publication is dropped where its refusal would end the connection
 * @param mergesOverlapping whether a message that matches several filters is sent once
 */
@NullMarked
public record SessionPolicy(int maxFilters, long expirySeconds, boolean dropsForbidden, boolean mergesOverlapping) {
    public static final SessionPolicy DEFAULT = new SessionPolicy(5_000, Packet.NEVER, false, false);

    public SessionPolicy {
        if (maxFilters < 0) throw new IllegalArgumentException("mqtt.maxFilters must not be negative");
        if (expirySeconds < 1 || expirySeconds > Packet.NEVER)
            throw new IllegalArgumentException("mqtt.sessionExpiry must be none, or from 1s to 49710d");
    }
}
