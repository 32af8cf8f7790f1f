import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.List;

/** Which messages a consumer gets, in the cases where it could miss some without an error. */
final class Routing {
    private static final String SECOND_NAME = "A second name for a subscription";

    private interface Subscriber {
        MessageConsumer subscribe(String topic) throws JMSException;
    }

    private record Late(Topic topic, MessageConsumer consumer, long delayMillis) {
        /** Subscribes while a message is delayed. The delay grows until it is long enough for this machine. */
        static Late subscribe(Session session, String prefix, Subscriber subscriber) throws JMSException {
            for (long delay = 1_000; delay < Peer.PATIENCE_MILLIS; delay *= 2) {
                Topic topic = session.createTopic(prefix + delay);
                long start = System.currentTimeMillis();
                Peer.send(session, topic, "early", "AMQ_SCHEDULED_DELAY", delay);
                MessageConsumer consumer = subscriber.subscribe(topic.getTopicName());
                if (System.currentTimeMillis() - start < delay / 2) return new Late(topic, consumer, delay);
            }
            throw new AssertionError("could not subscribe during the delay");
        }
    }

    @Scenario(on = "classic")
    static void finalWildcardMatchesItsParent(Peer peer) throws Exception {
        Session session = peer.connect(peer.name).createSession(false, Session.AUTO_ACKNOWLEDGE);
        String parent = "VirtualTopic." + peer.name;
        List<MessageConsumer> consumers = List.of(
                session.createConsumer(session.createQueue("Consumer.A." + parent + ".>")),
                session.createConsumer(session.createTopic(parent + ".>")));
        MessageConsumer durable = session.createDurableSubscriber(session.createTopic(parent + ".>"), "all");
        for (String topic : List.of(parent, parent + ".eu")) {
            Peer.send(session, session.createTopic(topic), topic);
            for (MessageConsumer consumer : consumers) Peer.expect(consumer, topic);
        }
        Peer.expect(durable, peer.differs("A durable JMS subscription to `prices.>`") ? parent + ".eu" : parent);
    }

    @Scenario(on = "classic")
    static void virtualQueueCreatedDuringADelay(Peer peer) throws Exception {
        Session session = peer.session();
        Subscriber subscriber = topic -> session.createConsumer(session.createQueue("Consumer.A." + topic));
        Peer.expect(Late.subscribe(session, "VirtualTopic." + peer.name, subscriber).consumer, "early");
    }

    @Scenario(on = "classic")
    static void subscriptionCreatedDuringADelay(Peer peer) throws Exception {
        Session session = peer.session();
        Late late = Late.subscribe(session, peer.name, topic -> session.createConsumer(session.createTopic(topic)));
        Peer.send(session, late.topic, "later", "AMQ_SCHEDULED_DELAY", late.delayMillis);
        Peer.expect(late.consumer, peer.differs("A JMS subscription that is created during a delay") ? "later" : "early");
    }

    @Scenario(on = "artemis")
    static void selectorOfTheFirstConsumer(Peer peer) throws Exception {
        Session session = peer.session();
        Topic queue = session.createTopic(peer.name + "::" + peer.name + ".a");
        session.createConsumer(queue, "n = 1").close();
        for (int n = 0; n < 2; n++) Peer.send(session, session.createTopic(peer.name), "" + n, "n", n);
        Peer.expect(session.createConsumer(queue), peer.differs("The selector of the consumer that creates `prices::audit`") ? "0" : "1");
    }

    @Scenario(on = "artemis", clients = "native")
    static void multicastQueueByItsBareName(Peer peer) throws Exception {
        Session session = peer.session();
        String bare = peer.name + "-staff", qualified = fill(peer, session, bare);
        peer.onlyTheOriginalAccepts(SECOND_NAME, "consume from '" + qualified + "'",
                () -> Peer.expect(session.createConsumer(session.createQueue(bare)), "1"));
    }

    @Scenario(on = "artemis")
    static void multicastQueueAsADurableSubscription(Peer peer) throws Exception {
        Session session = peer.connect(peer.name).createSession(false, Session.AUTO_ACKNOWLEDGE);
        String qualified = fill(peer, session, peer.name + ".sub");
        peer.onlyTheOriginalAccepts(SECOND_NAME, "consume from '" + qualified + "'",
                () -> Peer.expect(session.createDurableSubscriber(session.createTopic(peer.name), "sub"), "1"));
    }

    /** Creates a multicast queue with one message, and returns its full name. */
    private static String fill(Peer peer, Session session, String queue) throws JMSException {
        String qualified = peer.name + "::" + queue;
        session.createConsumer(session.createTopic(qualified)).close();
        Peer.send(session, session.createTopic(peer.name), "1");
        return qualified;
    }

    @Scenario(on = "artemis")
    static void durableSubscriptionAsAMulticastQueue(Peer peer) throws Exception {
        Session session = peer.connect(peer.name).createSession(false, Session.AUTO_ACKNOWLEDGE);
        session.createDurableSubscriber(session.createTopic(peer.name), "sub").close();
        Peer.send(session, session.createTopic(peer.name), "1");
        peer.onlyTheOriginalAccepts(SECOND_NAME, "subscription 'sub' of client id '" + peer.name,
                () -> Peer.expect(session.createConsumer(session.createTopic(peer.name + "::" + peer.name + ".sub")), "1"));
    }

    @Scenario(on = "artemis")
    static void deadLetterQueueWithItsAddress(Peer peer) throws Exception {
        Session session = peer.session(Session.SESSION_TRANSACTED);
        String queue = "failing." + peer.client, dead = "DLQ." + queue;
        MessageConsumer letters;
        if (peer.differs("A dead-letter queue with its address")) {
            Peer.refused("queue://" + dead + ";", () -> session.createConsumer(session.createTopic("DLA::" + dead)));
            letters = peer.session().createConsumer(session.createQueue(dead));
        } else {
            letters = peer.session().createConsumer(session.createTopic("DLA::" + dead));
        }
        Peer.send(session, session.createQueue(queue), "1");
        session.commit();
        Peer.expect(session.createConsumer(session.createQueue(queue)), "1");
        session.rollback();
        Peer.expect(letters, "1");
    }
}
