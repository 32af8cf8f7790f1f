package org.larchmq.broker.topology;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationPattern;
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
                report(
                        rule.toString(),
                        "in destinations.rules applies to no subscription; write the rule for the topic");
    }

    /** Checks a destination that is about to be created on first use. */
    void checkNew(DestinationKind kind, String name) {
        String problem = ActiveMqName.problemOf(name, false);
        if (settings.names() == NameSyntax.ACTIVEMQ) ActiveMqName.refuseIf(name, problem);
        else if (problem != null) report(name, problem);
        if (kind.isTopic()) return;
        Destination topic = state.find(true, name);
        if (topic == null) return;
        for (Subscription each : topic.subscriptions())
            if (ActiveMqName.isTranslated(each.terms().name()))
                warnOfQueue(name, each.terms().name());
    }

    boolean isActiveMq() {
        return settings.names() == NameSyntax.ACTIVEMQ;
    }

    void warnOfQueue(String queue, String subscription) {
        report(
                "queue://" + queue,
                "and the subscription '" + subscription
                        + "' do not share messages; consume from the queue for what is sent or dead-lettered to it, and from '"
                        + subscription + "' for what is sent to the topic");
    }

    void report(String name, String problem) {
        if (warned.size() >= MAX_WARNINGS || !warned.add(name)) return;
        LOG.warn(
                "LMQ237 A name does not have the meaning that it has in ActiveMQ: '{}' {}{}",
                name,
                problem,
                warned.size() == MAX_WARNINGS ? ". Further names are not logged" : "");
    }
}
