package org.larchmq.protocol.mqtt;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.broker.session.MessageBodies;
import org.larchmq.broker.session.Retainer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.SpellingHints;
import org.larchmq.protocol.message.MessageReader;
import org.larchmq.protocol.mqtt.message.OutboundMessage;
import org.larchmq.protocol.mqtt.message.Publication;
import org.larchmq.protocol.mqtt.message.TopicFilter;
import org.larchmq.protocol.mqtt.message.Topics;
import org.larchmq.protocol.mqtt.retained.RetainedMessages;
import org.larchmq.protocol.mqtt.session.Services;
import org.larchmq.protocol.session.DeliveryBody;
import org.larchmq.routing.Routes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the retained message of a producer that asks for one with a property, as those of other protocols must. */
@NullMarked
final class ProducerRetainer implements Retainer {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerRetainer.class);
    private static final int MAX_WARNINGS = 100;

    private final Set<String> warned = new HashSet<>();
    private final Services services;
    private final int maxPayloadBytes;

    ProducerRetainer(Services services, int maxPayloadBytes) {
        this.services = services;
        this.maxPayloadBytes = maxPayloadBytes;
    }

    /** For a shard that does not serve MQTT. Another shard than main could not commit a value together with its message. */
    static void refuseAll(BrokerDoor door) {
        door.mqttRecords().retainWith((topic, message) -> {
            if (door.shard().equals(Routes.MAIN))
                throw new ProtocolException(
                        ErrorCode.LIMIT_REACHED, "MQTT is not ready to retain a message; send it again");
            throw new ProtocolException(
                    ErrorCode.UNSUPPORTED,
                    "only the shard main retains a message by a property, and topic '" + topic + "' is on shard '"
                            + door.shard() + "'; place it on main with `larchmq placement set`, or publish over MQTT");
        });
    }

    @Override
    public Value prepare(String name, MessageRef message) {
        String topic = Topics.topicOf(name);
        if (!Topics.target(topic).name().equals(name))
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION, "MQTT cannot name the topic '" + name + "'; use another one");
        warnOfSlashes(name, topic);
        var reader = new MessageReader(message, null);
        loadBody(message, reader);
        long nowMillis = services.leadership().timeMillis();
        // a subscription recognizes the live copy of a value by its time
        long sentMillis = reader.timestampMillis() > 0 ? Math.min(reader.timestampMillis(), nowMillis) : nowMillis;
        var converted = new OutboundMessage(reader, null, TopicFilter.parse(topic), sentMillis);

        if (converted.payloadBytes() == 0) return services.retained().prepareDeletion(topic);
        ByteBuffer payload = ByteBuffer.allocate(checkSize(converted.payloadBytes()));
        while (converted.hasNextPart()) payload.put(converted.nextPart());
        var retained = new Publication(
                topic,
                payload.flip(),
                converted.qos(),
                true,
                converted.properties(),
                converted.publisher(),
                sentMillis);
        return services.retained()
                .prepare(topic, retained.sentBy(reader.sender()).encode(), reader.expirationMillis());
    }

    /** Only warns, because an MQTT topic may have dots. */
    private void warnOfSlashes(String name, String topic) {
        if (!name.contains("/") || warned.size() >= MAX_WARNINGS || warned.contains(name)) return;
        SpellingHints.hintFor(name).ifPresent(hint -> {
            warned.add(name);
            LOG.warn("LMQ909 A producer retains a message for the MQTT topic '{}': {}", topic, hint);
        });
    }

    private void loadBody(MessageRef message, MessageReader reader) {
        if (message.isLarge()) {
            try (MessageBodies.Body parts =
                    services.leadership().door().bodies().open(message)) {
                ByteBuffer whole = ByteBuffer.allocate(checkSize(parts.bytes()));
                while (parts.hasNext()) whole.put(parts.next().duplicate());
                reader.replaceBody(whole.flip());
            }
        }
        if (!message.isCompressed()) return;
        if (reader.body().remaining() < Integer.BYTES)
            throw ProtocolException.malformed("the compressed body has no size");
        checkSize(Integer.toUnsignedLong(reader.body().getInt(0)));
        reader.replaceBody(DeliveryBody.decompress(message.compression(), reader.body()));
    }

    private int checkSize(long payloadBytes) {
        if (payloadBytes <= maxPayloadBytes) return (int) payloadBytes;
        throw new ProtocolException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "a retained message has " + payloadBytes + " bytes, and mqtt.maxPacket is " + maxPayloadBytes
                        + "; send less, or raise the limit");
    }

    @Override
    public void replaced(String key) {
        services.retainedWrites().supersede(RetainedMessages.topicOf(key));
    }
}
