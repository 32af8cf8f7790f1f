package org.larchmq.broker.query;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.broker.state.Subscription;

/**
 * Messages of a destination that can be listed: its delayed ones, a backlog, or its retained ones.
 *
 * @param key      identifies the list on its shard, also after a restart or failover. Within a destination, keys rise in
 *                 the order in which a message passes through the lists
 * @param source   null for the delayed messages
 * @param messages how many it has; for a queue's retention, an estimate of those that are consumed
 */
@NullMarked
public record MessageList(
        long key, boolean isTopic, String name, @Nullable MessageSource source, long messages) {
    /** Returns no lists for a destination without messages. Shard thread only. */
    static List<MessageList> of(Destination destination) {
        List<MessageList> lists = new ArrayList<>();
        boolean isTopic = destination.isTopic();
        String name = destination.name();
        long firstKey = (long) destination.id() << Integer.SIZE;
        if (destination.delayedMessages() > 0)
            lists.add(new MessageList(firstKey, isTopic, name, null, destination.delayedMessages()));
        for (Subscription each : destination.subscriptions()) {
            if (isTopic && !each.isDurable()) continue;
            MessageSource source = isTopic
                    ? new MessageSource(
                            true,
                            name,
                            each.terms().name(),
                            Optional.of(each.terms().owner()),
                            false)
                    : MessageSource.queue(name);
            lists.add(new MessageList(firstKey + each.id(), isTopic, name, source, each.unsettled()));
        }
        Retention retention = destination.retention();
        if (retention != null) {
            long messages = Math.max(0, retention.messages() - (isTopic ? 0 : destination.unsettledMessages()));
            lists.add(new MessageList(
                    firstKey + Integer.MAX_VALUE, isTopic, name, MessageSource.retained(isTopic, name), messages));
        }
        return lists.stream().anyMatch(list -> list.messages > 0) ? lists : List.of();
    }
}
