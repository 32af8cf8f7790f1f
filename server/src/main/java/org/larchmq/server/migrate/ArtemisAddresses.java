package org.larchmq.server.migrate;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.selector.SelectorSyntaxException;
import org.larchmq.broker.selector.Selectors;

/** Translates the addresses and queues that an Artemis configuration declares. */
@NullMarked
final class ArtemisAddresses {
    private static final Pattern CORE_IDENTIFIER = Pattern.compile("\\b(AMQ[A-Z]|_AMQ_)");

    private final Plan plan;
    private final ArtemisSyntax syntax;
    private final Map<NameSet, Item> queues = new HashMap<>();
    private final Map<String, String> addressesOfQueues = new TreeMap<>();

    ArtemisAddresses(Plan plan, ArtemisSyntax syntax) {
        this.plan = plan;
        this.syntax = syntax;
    }

    /** The element that declares each queue. */
    Map<NameSet, Item> queues() {
        return queues;
    }

    /** The address of each anycast queue that is named differently from it. */
    Map<String, String> addressesOfQueues() {
        return addressesOfQueues;
    }

    void translate(Item root, Item core) {
        for (Item address : core.take("addresses", "address")) {
            Item name = address.require("@name").translated();
            for (Item anycast : address.take("anycast")) {
                if (!anycast.has("queue")) plan.declare(Kind.QUEUE, name.value(), name);
                for (Item queue : anycast.take("queue")) queue(name.value(), queue);
            }
            if (address.has("multicast") || !address.has("anycast"))
                plan.declare(Kind.TOPIC, name.value(), name)
                        .ifPresent(topic ->
                                address.take("multicast", "queue").forEach(queue -> subscription(topic, queue)));
            if (address.has("multicast") && address.has("anycast"))
                address.note("The queue and the topic are separate: a message goes to only one of them.");
        }
        for (Item queue : core.take("queues", "queue"))
            queue(
                    queue.find("address")
                            .orElse(queue.require("@name"))
                            .translated()
                            .value(),
                    queue);
        for (Kind kind : Kind.values()) {
            for (Item destination : root.take("jms", kind.word())) {
                Item name = destination.require("@name");
                plan.declare(kind, name.value(), name);
            }
        }
    }

    private void queue(String address, Item queue) {
        Item name = queue.require("@name");
        if (name.value().equals(address)) {
            plan.declare(Kind.QUEUE, syntax.queueName(address), name).ifPresent(names -> queues.put(names, queue));
        } else {
            addressesOfQueues.put(name.value(), address);
            queue.unsupported(
                    "It is named differently from its address, and is not created. Let producers and consumers use one name.");
        }
    }

    private void subscription(NameSet topic, Item queue) {
        String filter = queue.take("filter", "@string").stream()
                .map(Item::value)
                .findFirst()
                .orElse("");
        if (isSelector(filter))
            plan.subscribe(
                    topic, topic + "::" + queue.require("@name").translated().value(), filter, queue);
        else
            queue.unsupported(
                    "Its filter is not a standard selector, so it is not created. Rewrite the filter, for example with JMSPriority in place of AMQPriority.");
    }

    private static boolean isSelector(String filter) {
        if (filter.isEmpty()) return true;
        try {
            new Selectors().parse(filter);
            return !CORE_IDENTIFIER.matcher(filter.replaceAll("'[^']*'", "")).find();
        } catch (SelectorSyntaxException e) {
            return false;
        }
    }
}
