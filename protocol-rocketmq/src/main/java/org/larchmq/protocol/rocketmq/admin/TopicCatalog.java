package org.larchmq.protocol.rocketmq.admin;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.protocol.rocketmq.admin.BrokerAdministration.TopicSubscription;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.routing.GroupTopicNames;

/**
 * Lists the topics and groups that a user may browse. A group exists while it has a subscription or a member, or has been
 * declared. A declaration is stored as the run-time {@code rocketmq.broadcasting} of the group's retry topic.
 */
@NullMarked
public final class TopicCatalog {
    static final String QUEUES = DestinationSettings.ROCKETMQ_QUEUES.name();
    static final String BROADCASTING = DestinationSettings.ROCKETMQ_BROADCASTING.name();

    private final AdminSession session;

    public TopicCatalog(AdminSession session) {
        this.session = session;
    }

    /** Includes a retry topic for every group, because tools discover groups that way. */
    public List<String> topics() {
        Stream<String> stored =
                session.broker().topics().stream().filter(topic -> !GroupTopicNames.isRetry(topic) && mayBrowse(topic));
        return Stream.concat(stored, groups().stream().map(group -> Topics.RETRY + group))
                .filter(Topics::isValidName)
                .sorted()
                .toList();
    }

    public List<String> groups() {
        Set<String> groups = new TreeSet<>(session.connectedGroups(""));
        for (TopicSubscription each : session.broker().searchSubscriptions("@")) {
            if (isOfGroup(each) && mayBrowse(each.topic())) groups.add(each.group());
        }
        for (String topic : session.broker().topicsWithSetting(BROADCASTING)) {
            if (GroupTopicNames.isRetry(topic) && Topics.isValidName(topic) && mayBrowse(topic))
                groups.add(GroupTopicNames.ownerOf(topic));
        }
        return List.copyOf(groups);
    }

    public List<String> groupsOf(String topic) {
        if (GroupTopicNames.isRetry(Topics.checkName(topic))) {
            String owner = GroupTopicNames.ownerOf(topic);
            return isVisible(owner) ? List.of(owner) : List.of();
        }
        session.require(Permission.BROWSE, topic);
        Set<String> groups = new TreeSet<>(session.connectedGroups(topic));
        for (TopicSubscription each : session.broker().subscriptionsOf(topic)) {
            if (isOfGroup(each)) groups.add(each.group());
        }
        return List.copyOf(groups);
    }

    public List<String> topicsOf(String group) {
        return subscriptions(group).stream()
                .map(TopicSubscription::topic)
                .filter(this::mayBrowse)
                .toList();
    }

    /** Whether {@link #groups} has the group. */
    public boolean isVisible(String group) {
        return !topicsOf(group).isEmpty()
                || !session.members(group).isEmpty()
                || (mayBrowse(Topics.RETRY + group) && isDeclared(group));
    }

    boolean isDeclared(String group) {
        return session.broker().topicsWithSetting(BROADCASTING).contains(Topics.RETRY + group);
    }

    /** All of a group's subscriptions, whoever asks, except that of its retry topic. */
    List<TopicSubscription> subscriptions(String group) {
        return session.broker().searchSubscriptions(Topics.subscription(group, "")).stream()
                .filter(each -> isOfGroup(each) && each.group().equals(group))
                .toList();
    }

    static boolean isOfGroup(TopicSubscription subscription) {
        return Topics.isValidName(subscription.group())
                && Topics.isValidName(subscription.topic())
                && !GroupTopicNames.isRetry(subscription.topic());
    }

    private boolean mayBrowse(String topic) {
        return session.may(Permission.BROWSE, topic);
    }
}
