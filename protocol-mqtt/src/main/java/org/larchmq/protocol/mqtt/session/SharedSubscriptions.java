package org.larchmq.protocol.mqtt.session;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.MqttSubscriptions;
import org.larchmq.broker.session.MqttTerms;
import org.larchmq.protocol.mqtt.message.TopicFilter;

/**
 * The sessions of each shared subscription; the last one to leave deletes it. All shared subscriptions are durable, because
 * persistent and other sessions must meet in the same one.
 */
@NullMarked
public final class SharedSubscriptions {
    private final Map<String, Map<String, Session>> byFilter = new HashMap<>();

    void join(TopicFilter filter, Session session) {
        if (filter.isShared())
            byFilter.computeIfAbsent(filter.text(), absent -> new HashMap<>()).put(session.clientId(), session);
    }

    void leave(String filter, String clientId) {
        Map<String, Session> members = byFilter.get(filter);
        if (members != null && members.remove(clientId) != null && members.isEmpty()) byFilter.remove(filter);
    }

    public boolean hasSeveralMembers(String filter) {
        return byFilter.getOrDefault(filter, Map.of()).size() > 1;
    }

    boolean hasMembers(String filter) {
        return byFilter.containsKey(filter);
    }

    boolean uses(MqttSubscriptions.Id subscription) {
        return hasMembers(subscription.likelyFilter())
                || byFilter.keySet().stream().map(MqttTerms::name).anyMatch(subscription.name()::equals);
    }

    /** Returns the members that take the subscription to exist. */
    public List<Session> activeMembers(String filter) {
        return byFilter.getOrDefault(filter, Map.of()).values().stream()
                .filter(member -> member.isSubscribed(filter))
                .toList();
    }
}
