package org.larchmq.jms.internal.message;

import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.Topic;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.jms.destination.LarchQueue;
import org.larchmq.jms.destination.LarchTopic;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.message.ExtensionRules;
import org.larchmq.message.NameSyntax;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what the client accepts beyond the specification, for applications that were written for Artemis or ActiveMQ Classic.
 * It accepts only what it would otherwise refuse, because released programs rely on every other result. Where such a result
 * differs from the old broker's, it warns once and names the rewrite. Thread-safe.
 */
@NullMarked
public enum Leniency {
    NONE,
    ACTIVEMQ;

    private static final Logger LOG = LoggerFactory.getLogger(Leniency.class);
    private static final int MAX_WARNINGS = 100;
    /** For all connections, because some applications open one for each message. */
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private static final Set<String> HEADERS = Set.of(
            "JMSCorrelationID",
            "JMSDeliveryMode",
            "JMSDestination",
            "JMSExpiration",
            "JMSMessageID",
            "JMSPriority",
            "JMSRedelivered",
            "JMSReplyTo",
            "JMSTimestamp",
            "JMSType");

    /** Properties that those brokers add to messages, and what to use instead. */
    private static final Map<String, String> ADDED_BY_THE_OLD_BROKERS = Map.of(
            "JMSActiveMQBrokerInTime", "call getJMSTimestamp()",
            "JMSActiveMQBrokerOutTime", "call getJMSTimestamp()",
            "JMSXGroupFirstForConsumer", "do not keep a group's state in its consumer",
            "scheduledJobId", "call getJMSMessageID()",
            "dlqDeliveryFailureCause", "read JMS_LARCH_DEAD_LETTER_CAUSE",
            "_AMQ_ORIG_ADDRESS", "read JMS_LARCH_ORIGINAL_DESTINATION");

    public static Leniency of(NameSyntax names) {
        return names == NameSyntax.ACTIVEMQ ? ACTIVEMQ : NONE;
    }

    // What is accepted.

    /** Whether a property name may be any text, as in the other protocols. */
    boolean acceptsAnyPropertyName() {
        return this == ACTIVEMQ;
    }

    /** The old brokers also allow characters and bytes. A property that may instruct the broker keeps its standard types. */
    boolean acceptsProperty(String name, @Nullable Object value) {
        if (Conversions.isProperty(value)) return true;
        return this == ACTIVEMQ && Conversions.isBodyValue(value) && !ExtensionRules.isReserved(name);
    }

    /** Whether a send may name the destination that its producer already has. */
    public boolean acceptsRepeatedDestination() {
        return this == ACTIVEMQ;
    }

    /** Whether {@code createSession(false, SESSION_TRANSACTED)} means AUTO_ACKNOWLEDGE, as in Artemis. */
    public boolean acceptsTransactedAsAcknowledgeMode() {
        return this == ACTIVEMQ;
    }

    /** Whether the session mode 4 means individual acknowledgement, as in Classic. */
    public boolean acceptsClassicIndividualMode() {
        return this == ACTIVEMQ;
    }

    /** Replaces another implementation of a queue or topic with ours of the same name. Returns any other argument as it is. */
    public @Nullable Destination destination(@Nullable Destination given) throws JMSException {
        if (this == NONE || LarchDestination.behind(given) != null) return given;
        if (given instanceof TemporaryQueue || given instanceof TemporaryTopic) return given;
        if (given != null && hasOptions(given))
            throw JmsErrors.invalidDestination("the destination " + given
                    + " has options, which are not supported; use destination settings or client options");
        String queue = given instanceof Queue named ? named.getQueueName() : null;
        String topic = given instanceof Topic named ? named.getTopicName() : null;
        if (queue != null && topic == null) return new LarchQueue(checked(queue, false));
        if (topic != null && queue == null) return new LarchTopic(checked(topic, true));
        return given;
    }

    /** The destinations of Classic and Artemis keep the options of {@code orders?exclusive=true} apart from their names. */
    private static boolean hasOptions(Destination given) {
        return hasValue(given, "getOptions") || hasValue(given, "getQueueConfiguration");
    }

    private static boolean hasValue(Destination given, String getter) {
        try {
            Object value = given.getClass().getMethod(getter).invoke(given);
            return value != null && !Map.of().equals(value);
        } catch (NoSuchMethodException e) {
            return false;
        } catch (ReflectiveOperationException unreadable) {
            return true;
        }
    }

    private static String checked(String name, boolean isTopic) throws JMSException {
        try {
            Names.checkName(Names.withoutPrefix(name, isTopic));
            return name;
        } catch (ProtocolException e) {
            throw JmsErrors.refused(e.code(), e.getMessage());
        }
    }

    /** Returns the selector to send to the broker; see {@link ActiveMqSelector}. */
    public @Nullable String selector(@Nullable String written) throws JMSException {
        if (this == NONE || written == null) return written;
        ActiveMqSelector selector = new ActiveMqSelector(written);
        String standard = selector.toStandard();
        selector.differences().forEach(Leniency::warn);
        return standard;
    }

    // What keeps its result, with a warning.

    void propertyIsMissing(@Nullable String name) {
        if (this == NONE || name == null) return;
        if (HEADERS.contains(name)) warn("the header " + name + " is not a property; call get" + name + "()");
        if (name.equals("JMSXGroupSeq")) warn("JMSXGroupSeq is absent unless the producer sets it; treat that as 0");
        String remedy = ADDED_BY_THE_OLD_BROKERS.get(name);
        if (remedy != null) warn(name + " is absent; " + remedy);
    }

    public void disablesMessageIds() {
        if (this == ACTIVEMQ)
            warn(
                    "setDisableMessageID(true) makes JMSMessageID null, whereas Classic ignores it; remove the call if IDs are read");
    }

    /** Whether {@link #sameIdIsUnequal} is of interest. */
    boolean watchesEquality() {
        return this == ACTIVEMQ;
    }

    void sameIdIsUnequal() {
        warn("two message objects with one ID are not equal; compare their getJMSMessageID()");
    }

    public void subscribesDurablyWithNoLocal() {
        if (this == ACTIVEMQ)
            warn("a durable subscription with noLocal also misses what later connections with its client ID publish;"
                    + " publish those messages without that client ID");
    }

    private static void warn(String difference) {
        if (WARNED.size() < MAX_WARNINGS && WARNED.add(difference))
            LOG.warn("LMQ663 A result can differ from ActiveMQ's: {}", difference);
    }
}
