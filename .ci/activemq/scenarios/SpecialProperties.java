import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;

/** Message properties that instruct the broker. */
final class SpecialProperties {
    private static final String DELAY = "AMQ_SCHEDULED_DELAY";
    private static final long HOUR = 3_600_000;

    @Scenario(on = "classic")
    static void delayHoldsBackOnlyItsMessage(Peer peer) throws Exception {
        Session session = peer.session(Session.SESSION_TRANSACTED);
        Queue queue = session.createQueue(peer.name);
        Peer.send(session, queue, "long", DELAY, HOUR);
        Peer.send(session, queue, "int", DELAY, (int) HOUR);
        Peer.send(session, queue, "text", DELAY, "" + HOUR);
        Peer.send(session, queue, "soon", DELAY, 100);
        session.commit();
        Peer.expect(session.createConsumer(queue), "soon");
    }

    @Scenario(on = "classic")
    static void delayPostponesTheExpirationAndIsNotForwarded(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        Message sent = session.createTextMessage("1");
        sent.setLongProperty(DELAY, 1000);
        session.createProducer(queue).send(sent, DeliveryMode.PERSISTENT, 4, HOUR);
        MessageConsumer consumer = session.createConsumer(queue);
        Message received = Peer.expect(consumer, "1");
        if (peer.client.equals("qpid") && !peer.differs("`AMQ_SCHEDULED_DELAY` between AMQP clients")) {
            Peer.equal(sent.getJMSExpiration(), received.getJMSExpiration());
            Peer.equal(true, received.propertyExists(DELAY));
            return;
        }
        Peer.equal(true, received.getJMSExpiration() >= sent.getJMSTimestamp() + HOUR + 1000);
        Peer.equal(false, received.propertyExists(DELAY));
        session.createProducer(queue).send(received);
        Peer.send(session, queue, "2");
        Peer.expect(consumer, "1", "2");
    }

    @Scenario(on = "classic", clients = "native")
    static void secondDelay(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        MessageConsumer consumer = session.createConsumer(queue);
        Peer.send(session, queue, "first", DELAY, 1);
        String job = Peer.expect(consumer, "first").getStringProperty("scheduledJobId");
        Peer.send(session, queue, "again", "scheduledJobId", job, DELAY, HOUR);
        Peer.send(session, queue, "plain");
        Peer.expect(consumer, peer.differs("A new delay on a message that was delayed before") ? "plain" : "again");
    }

    @Scenario(on = "classic")
    static void repetition(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        peer.onlyTheOriginalAccepts("A repeated schedule", "AMQ_SCHEDULED_REPEAT is not supported", () -> {
            Peer.send(session, queue, "1", "AMQ_SCHEDULED_PERIOD", 100L, "AMQ_SCHEDULED_REPEAT", 1);
            Peer.expect(session.createConsumer(queue), "1", "1");
        });
    }

    @Scenario
    static void messageThatClosesItsGroupIsDelivered(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        Peer.send(session, queue, "last", "JMSXGroupID", "a", "JMSXGroupSeq", -1);
        Peer.send(session, queue, "next", "JMSXGroupID", "a");
        Peer.expect(session.createConsumer(queue), "last", "next");
    }
}
