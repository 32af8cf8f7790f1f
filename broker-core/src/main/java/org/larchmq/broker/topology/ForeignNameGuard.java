package org.larchmq.broker.topology;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ActiveMqName;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.NameSyntax;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses or reports names that would not do what they do in ActiveMQ, whichever client uses them. Shard thread only. */
@NullMarked
final class ForeignNameGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ForeignNameGuard.class);
    private static final int MAX_WARNINGS = 1_000;

    private final BrokerSettings.Destinations settings;
    private final ShardState state;
    private final Set<String> warned = new HashSet<>();

    ForeignNameGuard(BrokerSettings.Destinations settings, ShardState state) {
        this.settings = settings;
        this.state = state;
        for (DestinationPattern rule : settings.rules().values().keySet())
            if (settings.names() == NameSyntax.ACTIVEMQ && ActiveMqName.isTranslated(rule.name()))
                warn(rule.toString(), "in destinations.rules applies to no subscription; write the rule for the topic");
    }

    /** Checks a destination that is about to be created on first use. */
    void checkNew(DestinationKind kind, String name) {
        String problem = ActiveMqName.problemOf(name, false);
        if (settings.names() == NameSyntax.ACTIVEMQ) ActiveMqName.refuseIf(name, problem);
        else if (problem != null) warn(name, problem);
        if (kind.isTopic()) return;
        if (name.equals(ActiveMqName.DEAD_LETTER_QUEUE)
                && !name.equals(settings.ofAll().get(DestinationSettings.DEAD_LETTER_QUEUE)))
            warn(
                    name,
                    "gets dead letters only where redelivery.deadLetterQueue names it; set that, or consume from DLQ");
        Destination topic = state.find(true, name);
        if (topic == null) return;
        for (Subscription each : topic.subscriptions())
            if (ActiveMqName.isTranslated(each.terms().name()))
                warnOfQueue(name, each.terms().name());
    }

    void subscriptionOpened(String topic, String subscription) {
        for (String queue : List.of(topic, subscription))
            if (state.find(false, queue) != null) warnOfQueue(queue, subscription);
    }

    private void warnOfQueue(String queue, String subscription) {
        warn(
                "queue://" + queue,
                "does not feed the subscription '" + subscription + "'; send to its topic, or consume from this queue");
    }

    private void warn(String name, String problem) {
        if (warned.size() >= MAX_WARNINGS || !warned.add(name)) return;
        LOG.warn(
                "LMQ237 A name does not have the meaning that it has in ActiveMQ: '{}' {}{}",
                name,
                problem,
                warned.size() == MAX_WARNINGS ? ". Further names are not logged" : "");
    }
}
