package org.larchmq.server.migrate;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.Units;
import org.larchmq.protocol.mqtt.MqttSettings;

/** Translates the limits of the listeners that serve MQTT, and reports what changes for their clients. */
@NullMarked
final class MqttListeners {
    private MqttListeners() {}

    /** @param urls the listeners, with their parameters as children */
    static void translate(Plan plan, List<Item> urls) {
        if (urls.isEmpty()) return;
        limitPackets(plan, urls);
        plan.settings().put("mqtt.maxQueued", "none");
        plan.remarks()
                .add(
                        "mqtt.maxQueued is none, so that an absent MQTT client keeps all its messages. Set a number to drop the oldest instead.");
        plan.remarks().add("MQTT sessions and retained messages are not migrated; see docs/migrate/configuration.md.");
        if (plan.product() == Product.ARTEMIS)
            plan.remarks()
                    .add(
                            "MQTT clients publish only to topics, whereas Artemis also routes their messages to an anycast queue."
                                    + " Consumers of such a queue need a subscription instead.");
    }

    /** All MQTT ports have one limit, so the strictest counts. */
    private static void limitPackets(Plan plan, List<Item> urls) {
        List<Item> given = urls.stream()
                .flatMap(url -> sizeParameters(plan.product()).flatMap(name -> url.take(name).stream()))
                .toList();
        long smallest = given.stream()
                .mapToLong(Item::bytes)
                .filter(bytes -> bytes > 0)
                .min()
                .orElse(Long.MAX_VALUE);
        for (Item item : given) {
            // MQTT cannot express a longer packet
            if (item.bytes() == smallest)
                plan.set("mqtt.maxPacket", Units.size(Math.min(smallest, MqttSettings.MAX_PACKET_BYTES)), item);
            else item.unsupported("All MQTT ports have the lower limit mqtt.maxPacket. Raise it if clients need more.");
        }
        plan.remarks()
                .add("MQTT packets are limited to "
                        + plan.settings()
                                .getOrDefault("mqtt.maxPacket", Units.size(MqttSettings.DEFAULT.maxPacketBytes()))
                        + " on all ports by mqtt.maxPacket.");
    }

    private static Stream<String> sizeParameters(Product product) {
        return product == Product.ARTEMIS
                ? Stream.of("?maximumPacketSize")
                : Stream.of("?wireFormat.maxFrameSize", "?wireFormat.mqtt.maxFrameSize", "?maxFrameSize");
    }
}
