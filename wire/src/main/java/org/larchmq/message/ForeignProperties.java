package org.larchmq.message;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reports properties that instruct ActiveMQ Classic or Artemis and are plain data here, once for each name. They are not refused,
 * because earlier releases accepted them. Thread-safe.
 */
@NullMarked
public final class ForeignProperties {
    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private final BiConsumer<String, String> warning;

    /** @param warning takes the name and the remedy */
    public ForeignProperties(BiConsumer<String, String> warning) {
        this.warning = warning;
    }

    /** @param name of a property, or of an AMQP message annotation */
    public void check(String name, @Nullable Object value) {
        String remedy = value == null ? null : remedyFor(name, value);
        if (remedy != null && reported.add(name)) warning.accept(name, remedy);
    }

    private static @Nullable String remedyFor(String name, Object value) {
        return switch (name) {
            case "JMSXGroupSeq", "_AMQ_GROUP_SEQUENCE" ->
                value.toString().startsWith("-")
                        ? "a group need not be closed, because it leaves its consumer when all of its messages are acknowledged"
                        : null;
            case "_AMQ_GROUP_ID" -> "use " + ExtensionRules.GROUP_ID;
            case "AMQ_SCHEDULED_PERIOD", "x-opt-delivery-period", "x-opt-delivery-repeat", "x-opt-delivery-cron" ->
                value.toString().matches("0?") ? null : "schedule one message for each delivery";
            case "AMQ_SCHEDULED_TIME" -> "it works only as a STOMP header, so use " + ExtensionRules.DELIVER_AT;
            case "AMQ_SCHEDULER_ACTION" -> "use 'larchmq schedule'";
            case "_AMQ_ResourceName", "_AMQ_OperationName", "_AMQ_Attribute" -> "use the HTTP API";
            case "_AMQ_ROUTE_TO", "_AMQ_ROUTING_TYPE" -> "the destination alone decides where a message goes";
            case "JMSCorrelationID",
                    "JMSDeliveryMode",
                    "JMSExpiration",
                    "JMSPriority",
                    "JMSRedelivered",
                    "JMSReplyTo",
                    "JMSTimestamp",
                    "JMSType" ->
                "set the header of this name instead (in STOMP: correlation-id, persistent, expires,"
                        + " priority, reply-to, timestamp or type)";
            default -> null;
        };
    }
}
