package org.larchmq.server.migrate;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Translates an activemq.xml. */
@NullMarked
final class ClassicBroker {
    private static final Pattern CONSUMER_QUEUE = Pattern.compile("Consumer\\.[^.]+\\.(VirtualTopic\\..+)");

    private ClassicBroker() {}

    static void translate(Sources sources, Item root, Plan plan, Listeners listeners) {
        Item broker = SpringBeans.findBroker(sources, root);
        virtualTopics(broker);
        for (Kind kind : Kind.values()) {
            for (Item destination : broker.take("destinations", kind.word())) {
                Item names = destination.find("@physicalName").orElseGet(() -> destination.require("@name"));
                for (String name : names.list()) declare(kind, name, names, plan);
            }
        }
        new ClassicPolicies(broker).translate(plan);
        new ClassicSecurity(sources, broker, plan).translate();
        for (Item connector : broker.take("transportConnectors", "transportConnector"))
            listeners.connector(connector, broker);
        plan.remarks().add("LarchMQ publishes no advisory messages, and always delivers higher priorities first.");
    }

    private static void declare(Kind kind, String name, Item source, Plan plan) {
        Matcher consumer = CONSUMER_QUEUE.matcher(name);
        if (kind == Kind.QUEUE && consumer.matches())
            plan.declare(Kind.TOPIC, consumer.group(1), source)
                    .ifPresent(topic -> plan.subscribe(topic, name, "", source));
        else plan.declare(kind, name, source);
    }

    private static void virtualTopics(Item broker) {
        for (Item topic : broker.take(
                "destinationInterceptors", "virtualDestinationInterceptor", "virtualDestinations", "virtualTopic")) {
            boolean isStandard = topic.find("@name")
                            .filter(name -> name.value().startsWith("VirtualTopic."))
                            .isPresent()
                    && topic.find("@prefix")
                            .map(Item::value)
                            .orElse("Consumer.*.")
                            .equals("Consumer.*.");
            if (isStandard) {
                topic.note("Sets destinations.names.").take("@name");
                topic.take("@prefix");
            } else {
                topic.unsupported(
                        "Only Consumer.NAME.VirtualTopic.TOPIC is recognized; any other consumer queue would stay empty."
                                + " Let its consumers open TOPIC::NAME instead.");
            }
        }
    }
}
