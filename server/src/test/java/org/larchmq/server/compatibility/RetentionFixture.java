package org.larchmq.server.compatibility;

import static org.larchmq.server.compatibility.FixtureBroker.CENTURY;
import static org.larchmq.server.compatibility.FixtureBroker.receive;

import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.Seek;

/** Retention of a queue, a topic and a wildcard pattern, each from a run-time setting and from larchmq.yaml. */
final class RetentionFixture implements FeatureFixture {
    private static final String END = "end";
    private static final List<Source> SOURCES = List.of(
            new Source(true, "ledger.runtime"),
            new Source(true, "ledger.configured"),
            new Source(false, "news.runtime"),
            new Source(false, "news.configured"),
            new Source(false, "rates.runtime.>"),
            new Source(false, "rates.configured.>"));

    /** A queue, or a topic or pattern with a shared durable subscription. */
    private record Source(boolean isQueue, String name) {
        String address() {
            return (isQueue ? "queue://" : "topic://") + name;
        }

        Destination target(JMSContext context, int number) {
            return isQueue
                    ? context.createQueue(name)
                    : context.createTopic(name.replace(">", number % 2 == 0 ? "eur" : "usd"));
        }

        JMSConsumer consume(JMSContext context, String reader) {
            return isQueue
                    ? context.createConsumer(context.createQueue(name))
                    : context.createSharedDurableConsumer(context.createTopic(name), subscription(reader));
        }

        Seek seek(JMSContext context, String reader) {
            LarchExtensions extensions = LarchExtensions.of(context);
            return isQueue
                    ? extensions.seek(context.createQueue(name))
                    : extensions.seek(context.createTopic(name), subscription(reader));
        }

        private String subscription(String reader) {
            return reader + "." + name.replace(".>", "");
        }
    }

    @Override
    public void prepare(FixtureBroker broker) throws IOException {
        broker.set("queue://ledger.runtime", "retention.size", "100MiB");
        broker.set("topic://news.runtime", "retention.time", CENTURY);
        broker.set("topic://rates.runtime.>", "retention.time", CENTURY);
        try (JMSContext context = broker.connect()) {
            for (Source source : SOURCES) source.consume(context, "audit").close();
        }
    }

    /** Sends four messages and consumes three. In the second round it first rewinds the configured sources. */
    @Override
    public void write(FixtureBroker broker, String label) {
        try (JMSContext context = broker.connect()) {
            for (Source source : SOURCES) {
                if (label.equals("new") && source.name.contains("configured"))
                    source.seek(context, "audit").toBeginning();
                for (int n = 0; n < 4; n++)
                    context.createProducer().setPriority(n == 2 ? 7 : 4).send(source.target(context, n), label + n);
                context.commit();
                try (JMSConsumer consumer = source.consume(context, "audit")) {
                    for (int n = 0; n < 3; n++) receive(consumer);
                    context.commit();
                }
            }
        }
    }

    @Override
    public void use(FixtureBroker broker, List<String> transcript) throws IOException, JMSException {
        var ranges = broker.items("destination retention");
        try (JMSContext context = broker.connect()) {
            for (Source source : SOURCES) {
                transcript.add("# retention of " + source.address());
                for (var range : ranges) {
                    if (range.get("destination").equals(source.address()))
                        transcript.add(range.get("messages") + " since " + range.get("since") + ", truncated: "
                                + range.get("truncated"));
                }
                context.createProducer().setPriority(0).send(source.target(context, 0), END);
                context.commit();
                transcript.add("pending:");
                drain(context, source, "audit", transcript);

                transcript.add("from the beginning: "
                        + source.seek(context, "audit").toBeginning().messages());
                List<Message> replayed = drain(context, source, "audit", transcript);

                transcript.add("from a message: "
                        + source.seek(context, "audit")
                                .toMessage(replayed.get(replayed.size() - 3).getJMSMessageID())
                                .messages());
                drain(context, source, "audit", transcript);

                if (source.isQueue) continue;
                source.consume(context, "latecomer").close();
                transcript.add("for a new subscription: "
                        + source.seek(context, "latecomer").toBeginning().messages());
                drain(context, source, "latecomer", transcript);
            }
        }
    }

    /** The end marker has the lowest priority and is retained too, so it also ends each replay. */
    private static List<Message> drain(JMSContext context, Source source, String reader, List<String> transcript)
            throws JMSException {
        List<Message> messages = new ArrayList<>();
        try (JMSConsumer consumer = source.consume(context, reader)) {
            for (Message next = receive(consumer); !END.equals(next.getBody(String.class)); next = receive(consumer)) {
                messages.add(next);
                transcript.add("  " + next.getBody(String.class) + " | " + next.getJMSMessageID() + " | "
                        + next.getJMSDestination() + " | redelivered: " + next.getJMSRedelivered());
            }
            context.commit();
        }
        return messages;
    }
}
