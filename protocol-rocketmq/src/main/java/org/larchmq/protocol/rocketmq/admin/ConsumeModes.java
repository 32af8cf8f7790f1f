package org.larchmq.protocol.rocketmq.admin;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.routing.GroupTopicNames;

/** Switches a group between pulling and POP, by editing its topic's {@code rocketmq.popGroups}. One instance serves a broker. */
@NullMarked
public final class ConsumeModes {
    static final String POP_GROUPS = DestinationSettings.ROCKETMQ_POP_GROUPS.name();
    private static final String NONE = DestinationSettings.ROCKETMQ_POP_GROUPS.defaultText();

    /** Returns the mode. Every POP consumer reads all queues, which includes those that the request asks it to share. */
    public String set(AdminSession session, Json request) {
        String topic = TopicAdmin.checkTopic(request.text("topic"));
        String group = Topics.checkName(request.text("consumerGroup"));
        String mode = request.text("mode");
        session.require(Permission.MANAGE, topic);
        if (!mode.matches("POP|PULL")) throw ProtocolException.malformed("the mode must be POP or PULL");
        if (GroupTopicNames.isRetry(topic))
            throw new ProtocolException(
                    ErrorCode.UNSUPPORTED, "a retry topic is always pulled; set the mode of the group's own topic");
        if (group.equals(NONE))
            throw new ProtocolException(
                    ErrorCode.UNSUPPORTED, "'" + NONE + "' is a keyword of " + POP_GROUPS + "; use another group name");
        if (!session.broker().exists(topic))
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION, "the topic '" + topic + "' does not exist; create it first");
        update(session.broker(), topic, group, mode.equals("POP"));
        return mode;
    }

    /** Synchronized, so that requests for two groups of a topic do not overwrite each other. */
    private synchronized void update(BrokerAdministration broker, String topic, String group, boolean isPop) {
        String current = broker.setting(topic, POP_GROUPS);
        Set<String> groups = new TreeSet<>(DestinationSettings.ROCKETMQ_POP_GROUPS.read(current));
        boolean hasChanged = isPop ? groups.add(group) : groups.remove(group);
        if (hasChanged) broker.set(topic, POP_GROUPS, groups.isEmpty() ? NONE : String.join(",", groups));
    }
}
