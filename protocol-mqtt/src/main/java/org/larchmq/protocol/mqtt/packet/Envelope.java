package org.larchmq.protocol.mqtt.packet;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The fields of a PUBLISH that belong to one delivery.
 *
 * @param subscriptionIds those of the matching filters that have one
 */
@NullMarked
public record Envelope(int qos, int packetId, boolean isDuplicate, boolean retain, List<Integer> subscriptionIds) {
    /** @param subscriptionId 0 for none */
    public Envelope(int qos, int packetId, boolean isDuplicate, boolean retain, int subscriptionId) {
        this(qos, packetId, isDuplicate, retain, subscriptionId == 0 ? List.of() : List.of(subscriptionId));
    }

    /** The envelope of one copy for two filters (MQTT-3.3.4-2 and MQTT-3.3.4-4). */
    public Envelope merge(Envelope other) {
        Envelope higher = qos >= other.qos ? this : other;
        List<Integer> ids = Stream.concat(subscriptionIds.stream(), other.subscriptionIds.stream())
                .toList();
        return new Envelope(higher.qos, packetId, higher.isDuplicate, retain || other.retain, ids);
    }
}
