package org.larchmq.message;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The properties that are added to a message on delivery. Consumers and selectors both take them from here. */
@NullMarked
public final class DeliveryProperties {
    public static final String ORIGIN = "JMS_LARCH_ORIGINAL_DESTINATION";
    public static final String REASON = "JMS_LARCH_DEAD_LETTER_REASON";
    public static final String CAUSE = "JMS_LARCH_DEAD_LETTER_CAUSE";
    public static final String ATTEMPTS = "JMS_LARCH_DEAD_LETTER_ATTEMPTS";
    public static final String AT = "JMS_LARCH_DEAD_LETTER_AT";
    public static final String SUBSCRIPTION = "JMS_LARCH_DEAD_LETTER_SUBSCRIPTION";
    public static final String CONSUMER = "JMS_LARCH_DEAD_LETTER_CONSUMER";
    public static final String REDRIVEN = "JMS_LARCH_REDRIVEN";
    public static final String QUEUE_OFFSET = "JMS_LARCH_QUEUE_OFFSET";
    public static final String STORED_AT = "JMS_LARCH_STORED_AT";

    public static final Set<String> NAMES =
            Set.of(ORIGIN, REASON, CAUSE, ATTEMPTS, AT, SUBSCRIPTION, CONSUMER, REDRIVEN, QUEUE_OFFSET, STORED_AT);

    private DeliveryProperties() {}

    /** Returns the properties by name. Each value is a String, an Integer or a Long. */
    public static Map<String, Object> of(@Nullable Trail trail, @Nullable DeliveryDetails details) {
        if (trail == null && details == null) return Map.of();
        Map<String, Object> properties = new LinkedHashMap<>();
        if (trail != null) addTrail(trail, properties);
        if (details != null) {
            properties.put(QUEUE_OFFSET, details.queueOffset());
            if (details.storedAtMillis() != DeliveryDetails.NOT_STORED)
                properties.put(STORED_AT, details.storedAtMillis());
        }
        return properties;
    }

    private static void addTrail(Trail trail, Map<String, Object> properties) {
        DestinationKind kind = trail.originKind();
        String scheme = (kind.isTemporary() ? "temp-" : "") + (kind.isTopic() ? "topic://" : "queue://");
        properties.put(ORIGIN, scheme + trail.originName());
        if (trail.redriven() > 0) properties.put(REDRIVEN, trail.redriven());
        if (!trail.isDeadLetter()) return;
        properties.put(REASON, trail.reason());
        properties.put(ATTEMPTS, trail.attempts());
        properties.put(AT, trail.atMillis());
        if (!trail.cause().isEmpty()) properties.put(CAUSE, trail.cause());
        if (!trail.consumer().isEmpty()) properties.put(CONSUMER, trail.consumer());
        if (!trail.subscription().isEmpty()) properties.put(SUBSCRIPTION, trail.subscription());
    }
}
