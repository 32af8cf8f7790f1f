package org.larchmq.server.compatibility;

import static org.larchmq.server.compatibility.FixtureBroker.receive;

import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;

/** Deduplication windows of a queue and a topic, with the IDs of consumed, pending and rolled-back messages. */
final class DeduplicationFixture implements FeatureFixture {
    private static final String END = "end";
    /** More than the 256 IDs of one block. */
    private static final int BULK_IDS = 300;

    private static final List<String> KINDS = List.of("consumed", "pending", "artemis", "rolled back");

    @Override
    public void prepare(FixtureBroker broker) throws IOException {
        broker.set("queue://payments", "deduplication.window", "1000");
        try (JMSContext context = broker.connect()) {
            subscribe(context).close();
        }
    }

    @Override
    public void write(FixtureBroker broker, String label) {
        try (JMSContext context = broker.connect();
                JMSContext plain = context.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            Destination payments = context.createQueue("payments");
            send(context, payments, label, "rolled back", "original");
            context.rollback();
            for (int n = 0; n < BULK_IDS; n++) send(context, payments, label, "bulk " + n, "original");
            send(context, payments, label, "consumed", "original");
            context.commit();
            try (JMSConsumer consumer = context.createConsumer(payments, "kind = 'consumed' OR kind LIKE 'bulk%'")) {
                for (int n = 0; n <= BULK_IDS; n++) receive(consumer);
                context.commit();
            }
            send(plain, payments, label, "pending", "original");
            send(plain, payments, label, "artemis", "original");
            send(plain, context.createTopic("receipts"), label, "pending", "original");
        }
    }

    @Override
    public void use(FixtureBroker broker, List<String> transcript) throws JMSException {
        try (JMSContext context = broker.connect()) {
            Destination payments = context.createQueue("payments");
            Destination receipts = context.createTopic("receipts");
            for (String label : List.of("old", "new", "unseen")) {
                for (String kind : KINDS) send(context, payments, label, kind, "resent");
                for (int n : List.of(0, BULK_IDS - 1)) send(context, payments, label, "bulk " + n, "resent");
                send(context, receipts, label, "pending", "resent");
            }
            context.createProducer().send(payments, END).send(receipts, END);
            context.commit();
            drain("# deduplicated queue", context.createConsumer(payments), transcript);
            drain("# deduplicated topic", subscribe(context), transcript);
            context.commit();
        }
    }

    private static JMSConsumer subscribe(JMSContext context) {
        return context.createSharedDurableConsumer(context.createTopic("receipts"), "receipts");
    }

    private static void send(JMSContext context, Destination destination, String label, String kind, String attempt) {
        String id = label + " " + kind;
        context.createProducer()
                .setProperty(kind.equals("artemis") ? "_AMQ_DUPL_ID" : "JMS_LARCH_DEDUP_ID", id)
                .setProperty("kind", kind)
                .send(destination, id + ": " + attempt);
    }

    private static void drain(String heading, JMSConsumer consumer, List<String> transcript) throws JMSException {
        transcript.add(heading);
        try (consumer) {
            String body;
            while (!(body = receive(consumer).getBody(String.class)).equals(END)) transcript.add(body);
        }
    }
}
