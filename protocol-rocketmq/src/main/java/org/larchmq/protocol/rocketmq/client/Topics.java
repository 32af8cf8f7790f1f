package org.larchmq.protocol.rocketmq.client;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.message.DeliveryProperties;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.message.Address;
import org.larchmq.routing.GroupTopicNames;

/** Maps RocketMQ's topic and group names to destinations and subscriptions. */
@NullMarked
public final class Topics {
    public static final String RETRY = GroupTopicNames.RETRY, DEAD_LETTERS = GroupTopicNames.DEAD_LETTERS;
    /** The SDKs allow neither ':' nor '/' in a name, so this stands for {@code queue://}. */
    private static final String QUEUE = "%QUEUE%";

    private static final Pattern NAME = Pattern.compile("[%|\\w.-]{1,512}");

    private Topics() {}

    public static boolean isValidName(String name) {
        return NAME.matcher(name).matches();
    }

    /** @throws ProtocolException INVALID_DESTINATION */
    public static String checkName(String name) {
        if (isValidName(name)) return name;
        throw new ProtocolException(
                ErrorCode.INVALID_DESTINATION,
                "a topic or group name must have 1 to 512 letters, digits or characters of '%|_.-'");
    }

    public static boolean isQueue(String topic) {
        return topic.startsWith(QUEUE);
    }

    /** Whether the name is that of an ordinary topic. */
    public static boolean isPlain(String topic) {
        return !topic.startsWith(QUEUE) && !topic.startsWith(RETRY) && !topic.startsWith(DEAD_LETTERS);
    }

    public static Address address(String topic) {
        if (isPlain(checkName(topic))) return Address.topic(topic);
        if (topic.startsWith(QUEUE)) return Address.queue(topic.substring(QUEUE.length()));
        throw new ProtocolException(
                ErrorCode.UNSUPPORTED,
                "the broker manages '" + topic + "' itself; fail a message to have it retried or dead-lettered");
    }

    /** Like {@link #address}, for a producer, which may address one group through its retry topic. */
    static Address target(String topic) {
        return topic.startsWith(RETRY) ? Address.topic(checkName(topic)) : address(topic);
    }

    public static String nameOf(DestinationKind kind, String name) {
        return kind.isTopic() ? name : QUEUE + name;
    }

    /** The group's name alone would collide between its topics. */
    public static String subscription(String group, String topic) {
        return GroupTopicNames.subscription(checkName(group), topic);
    }

    /** Without positions, a group's dead-letter topic is its part of the dead-letter queue. */
    static ConsumerRequest.Source source(
            String topic, Filter filter, String deadLetterQueue, boolean supportsPositions) {
        if (checkName(topic).startsWith(DEAD_LETTERS)) {
            if (supportsPositions) return new ConsumerRequest.Source(DestinationKind.TOPIC, topic, filter.selector());
            String ofGroup = DeliveryProperties.SUBSCRIPTION + " "
                    + Filter.like("", topic.substring(DEAD_LETTERS.length()) + "@", "%");
            return new ConsumerRequest.Source(DestinationKind.QUEUE, deadLetterQueue, filter.selectorWith(ofGroup));
        }
        Address address = address(topic);
        return new ConsumerRequest.Source(address.kind(), address.name(), filter.selector());
    }
}
