package org.larchmq.server.operation;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.broker.session.ConsumerRequest.Source;
import org.larchmq.broker.session.ConsumerRequest.Terms;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.Names;
import org.larchmq.message.SpellingHints;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.wire.Protocol;

/** The operation that creates a durable subscription before its first consumer does. */
@NullMarked
final class SubscriptionCreation {
    private enum Kind {
        SHARED,
        UNSHARED,
        GROUP
    }

    static final Parameter<Address> TOPIC = Parameter.text(
                    "topic", "The topic or wildcard pattern, with or without topic://.")
            .map(SubscriptionCreation::topic);
    static final Parameter<String> NAME = Parameter.text("name", "The name of the subscription.");
    static final Parameter<String> CLIENT = Parameter.text("client", "The client id that it belongs to, if any.")
            .or("");
    private static final Parameter<Optional<Kind>> KIND = Parameter.choice(
                    "kind",
                    "How consumers attach; a group is for RocketMQ clients. Default: unshared with a client id, else shared.",
                    Kind.class)
            .optional();
    private static final Parameter<String> SELECTOR = Parameter.text(
                    "selector", "The JMS selector, exactly as its consumers give it.", Protocol.MAX_SELECTOR_BYTES)
            .or("");
    private static final Parameter<List<String>> EARLIER_SELECTORS = Parameter.texts(
                    "earlierSelectors",
                    "Selectors with which consumers attach too, as after 'subscription set'.",
                    Protocol.MAX_SELECTOR_BYTES)
            .or(List.of());
    private static final Parameter<Boolean> NO_LOCAL =
            Parameter.flag("noLocal", "Leave out what its own client publishes; only for an unshared one.");
    private static final Parameter<Boolean> LITERAL =
            Parameter.flag("literal", "Take *, > and # as part of the topic's name, not as wildcards.");

    private SubscriptionCreation() {}

    static List<Operation> all() {
        // by role only: the caller chooses the client id
        return List.of(Operation.changing("subscription create", "Create a durable subscription, unless it exists.")
                .shards(ShardPlan.MAIN)
                .with(TOPIC, NAME, CLIENT, KIND, SELECTOR, EARLIER_SELECTORS, NO_LOCAL, LITERAL, Parameter.DRY_RUN)
                .does(SubscriptionCreation::create));
    }

    private static Address topic(String text) {
        if (text.startsWith("queue://"))
            throw AdminError.BAD_REQUEST.because(
                    text + " is a queue, and only topics have subscriptions", "name a topic");
        return Address.parse(text.startsWith("topic://") ? text : "topic://" + text);
    }

    private static Outcome create(Call call) {
        String client = call.get(CLIENT);
        Kind kind = call.get(KIND).orElse(client.isEmpty() ? Kind.SHARED : Kind.UNSHARED);
        if (kind == Kind.UNSHARED && client.isEmpty())
            throw AdminError.BAD_REQUEST.because("an unshared subscription needs a client id", "give 'client'");
        if (kind == Kind.GROUP && !client.isEmpty())
            throw AdminError.BAD_REQUEST.because("a consumer group has no client id", "leave 'client' out");
        if (kind != Kind.UNSHARED && call.get(NO_LOCAL))
            throw AdminError.BAD_REQUEST.because("only an unshared subscription has noLocal", "leave it out");
        if (kind == Kind.GROUP && !call.get(EARLIER_SELECTORS).isEmpty())
            throw AdminError.BAD_REQUEST.because("a consumer group has no earlier selectors", "leave them out");
        Address topic = call.get(TOPIC);
        if (!call.get(LITERAL) && SpellingHints.isLiteralFilter(topic.name())) {
            throw new IllegalArgumentException(SpellingHints.hintFor(topic.toString())
                            .orElseThrow() + ", or give 'literal' for a topic with exactly this name");
        }
        Source source = new Source(DestinationKind.TOPIC, topic.name(), call.get(SELECTOR), !call.get(LITERAL));
        Terms terms = kind == Kind.GROUP
                ? Terms.ofGroup(call.get(NAME), GroupStart.AUTO)
                : new Terms(call.get(NAME), true, kind == Kind.SHARED, call.get(NO_LOCAL));
        boolean isNew = call.change(
                changes -> changes.subscribe(client, source, terms, call.get(EARLIER_SELECTORS), call.isDryRun()));
        String what = "subscription '" + call.get(NAME) + "' of " + topic;
        String warning = call.get(NAME).startsWith(Names.MQTT_SUBSCRIPTION_PREFIX)
                ? "; its name is reserved for MQTT, so only a session with that filter can read it"
                : "";
        Outcome outcome = isNew
                ? call.outcome("create", "Created", what + warning, 0)
                : Outcome.of("The " + what + " exists already");
        String suffix = "@" + topic.name();
        if (kind != Kind.GROUP || call.get(NAME).endsWith(suffix)) return outcome;
        return outcome.withWarnings(
                List.of("RocketMQ clients do not read it, because their group's subscription is named '"
                        + call.get(NAME) + suffix + "'; create that one, and delete this one"));
    }
}
