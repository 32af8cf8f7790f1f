package org.larchmq.broker.settings;

import org.jspecify.annotations.NullMarked;

/** The limits of one destination, each {@link DestinationSettings#NO_LIMIT} when it is not set. Not for applications. */
@NullMarked
public record BacklogLimits(long messages, long bytes, long ageMillis, boolean dropsOldest, long mqttMessages) {
    /** The effective settings of a destination. */
    public interface Settings {
        <T> T get(DestinationSetting<T> setting);
    }

    public static BacklogLimits of(boolean isTopic, Settings settings) {
        return new BacklogLimits(
                settings.get(DestinationSettings.LIMIT_MESSAGES),
                settings.get(DestinationSettings.LIMIT_BYTES),
                settings.get(DestinationSettings.LIMIT_AGE),
                isTopic && settings.get(DestinationSettings.WHEN_FULL) == DestinationSettings.WhenFull.DROP_OLDEST,
                settings.get(DestinationSettings.MQTT_MAX_QUEUED));
    }

    /** Whether a subscription drops its oldest messages at these limits, instead of stopping senders. */
    public boolean drops(boolean isMqtt) {
        return dropsOldest || (isMqtt && mqttMessages != DestinationSettings.NO_LIMIT);
    }

    public long messagesOf(boolean isMqtt) {
        return isMqtt ? Math.min(messages, mqttMessages) : messages;
    }

    /** The setting that gives {@link #messagesOf(boolean)} its value. */
    public DestinationSetting<Long> messageSetting(boolean isMqtt) {
        return messagesOf(isMqtt) < messages ? DestinationSettings.MQTT_MAX_QUEUED : DestinationSettings.LIMIT_MESSAGES;
    }

    /** Whether a subscription has any limit. */
    public boolean applyTo(boolean isMqtt) {
        return hasAny() || messagesOf(isMqtt) != DestinationSettings.NO_LIMIT;
    }

    public boolean hasAny() {
        return messages != DestinationSettings.NO_LIMIT || hasBytes() || hasAge();
    }

    public boolean hasBytes() {
        return bytes != DestinationSettings.NO_LIMIT;
    }

    public boolean hasAge() {
        return ageMillis != DestinationSettings.NO_LIMIT;
    }
}
