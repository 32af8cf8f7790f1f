import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;

/** Virtual topics, fully qualified queue names, and the names that LarchMQ refuses. */
final class Names {
    /** A topic and two of its queues, which exist and have no consumers. */
    private record Queues(Session session, Topic topic, Destination a, Destination b) {
        static Queues virtual(Peer peer) throws JMSException {
            Session session = peer.session();
            String topic = "VirtualTopic." + peer.name;
            return create(session, topic, session.createQueue("Consumer.A." + topic), session.createQueue("Consumer.B." + topic));
        }

        static Queues multicast(Peer peer) throws JMSException {
            Session session = peer.session();
            String prefix = peer.name + "::" + peer.name;
            return create(session, peer.name, session.createTopic(prefix + ".a"), session.createTopic(prefix + ".b"));
        }

        private static Queues create(Session session, String topic, Destination a, Destination b) throws JMSException {
            session.createConsumer(a).close();
            session.createConsumer(b).close();
            return new Queues(session, session.createTopic(topic), a, b);
        }

        void publish(String... texts) throws JMSException {
            for (String text : texts) Peer.send(session, topic, text, "text", text);
        }
    }

    @Scenario(on = "classic")
    static void virtualQueuesKeepAndCopyMessages(Peer peer) throws Exception {
        keepAndCopyMessages(peer, Queues.virtual(peer));
    }

    @Scenario(on = "artemis")
    static void multicastQueuesKeepAndCopyMessages(Peer peer) throws Exception {
        keepAndCopyMessages(peer, Queues.multicast(peer));
    }

    @Scenario(on = "classic")
    static void virtualQueuesAreSharedAcrossClientIds(Peer peer) throws Exception {
        shareAcrossClientIds(peer, Queues.virtual(peer));
    }

    @Scenario(on = "artemis")
    static void multicastQueuesAreSharedAcrossClientIds(Peer peer) throws Exception {
        shareAcrossClientIds(peer, Queues.multicast(peer));
    }

    @Scenario(on = "classic")
    static void virtualQueuesHaveASelectorPerConsumer(Peer peer) throws Exception {
        selectPerConsumer(peer, Queues.virtual(peer));
    }

    @Scenario(on = "artemis")
    static void multicastQueuesHaveASelectorPerConsumer(Peer peer) throws Exception {
        selectPerConsumer(peer, Queues.multicast(peer));
    }

    @Scenario(on = "classic")
    static void virtualQueuesRollBackAlone(Peer peer) throws Exception {
        rollBackAlone(peer, Queues.virtual(peer));
    }

    @Scenario(on = "artemis")
    static void multicastQueuesRollBackAlone(Peer peer) throws Exception {
        rollBackAlone(peer, Queues.multicast(peer));
    }

    @Scenario(on = "classic")
    static void virtualQueuesAsTargetsAndInBrowsers(Peer peer) throws Exception {
        sendAndBrowse(peer, Queues.virtual(peer));
    }

    @Scenario(on = "artemis")
    static void multicastQueuesAsTargetsAndInBrowsers(Peer peer) throws Exception {
        sendAndBrowse(peer, Queues.multicast(peer));
    }

    private static void keepAndCopyMessages(Peer peer, Queues queues) throws Exception {
        queues.publish("1", "2");
        Peer.expect(peer.session().createConsumer(queues.a), "1", "2");
        Destination shown = Peer.expect(peer.session().createConsumer(queues.b), "1", "2").getJMSDestination();
        Peer.equal(queues.b instanceof Queue && peer.client.equals("native") ? queues.b : queues.topic, shown);
    }

    private static void shareAcrossClientIds(Peer peer, Queues queues) throws Exception {
        queues.publish("1", "2");
        for (String text : new String[] {"1", "2"}) {
            try (Session session = peer.connect(peer.name + text).createSession(true, Session.SESSION_TRANSACTED)) {
                Peer.expect(session.createConsumer(queues.a), text);
                session.commit();
            }
        }
    }

    private static void selectPerConsumer(Peer peer, Queues queues) throws Exception {
        MessageConsumer tea = peer.session().createConsumer(queues.a, "text = 'tea'");
        MessageConsumer milk = peer.session().createConsumer(queues.a, "text = 'milk'");
        queues.publish("water", "milk", "tea");
        Peer.expect(tea, "tea");
        Peer.expect(milk, "milk");
        Peer.expect(peer.session().createConsumer(queues.a), "water");
    }

    private static void rollBackAlone(Peer peer, Queues queues) throws Exception {
        queues.publish("1");
        Session session = peer.session(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = session.createConsumer(queues.a);
        Peer.expect(consumer, "1");
        session.rollback();
        Peer.equal(true, Peer.expect(consumer, "1").getJMSRedelivered());
        session.commit();
        queues.publish("2");
        Peer.expect(consumer, "2");
        Peer.expect(peer.session().createConsumer(queues.b), "1", "2");
    }

    private static void sendAndBrowse(Peer peer, Queues queues) throws Exception {
        Session session = queues.session;
        peer.onlyTheOriginalAccepts("Sending to a subscription queue", "send to the topic", () -> Peer.send(session, queues.a, "a"));
        queues.publish("both");
        Peer.expect(session.createConsumer(queues.b), "both");
        Queue browsed = queues.a instanceof Queue queue ? queue : session.createQueue(((Topic) queues.a).getTopicName());
        peer.onlyTheOriginalAccepts("Browsing a subscription queue", "larchmq message browse",
                () -> Peer.equal(true, session.createBrowser(browsed).getEnumeration().hasMoreElements()));
    }

    @Scenario(on = "artemis", clients = "qpid")
    static void multicastQueueAsASharedSubscription(Peer peer) throws Exception {
        Queues queues = Queues.multicast(peer);
        queues.publish("1");
        Peer.expect(queues.session.createSharedDurableConsumer((Topic) queues.b, peer.name), "1");
    }

    @Scenario(on = "artemis")
    static void multicastQueueAsAQueue(Peer peer) throws Exception {
        Queues queues = Queues.multicast(peer);
        Session session = queues.session;
        queues.publish("1");
        Peer.expect(session.createConsumer(session.createQueue(((Topic) queues.a).getTopicName())), "1");
    }

    @Scenario(on = "classic")
    static void virtualQueueWithAWildcard(Peer peer) throws Exception {
        Session session = peer.session();
        MessageConsumer consumer = session.createConsumer(session.createQueue("Consumer.A.VirtualTopic." + peer.name + ".>"));
        Peer.send(session, session.createTopic("VirtualTopic." + peer.name + ".eu"), "1");
        Peer.expect(consumer, "1");
    }

    @Scenario(on = "artemis")
    static void multicastQueueWithAWildcard(Peer peer) throws Exception {
        Session session = peer.session();
        MessageConsumer consumer = session.createConsumer(session.createTopic(peer.name + ".#::" + peer.name));
        Peer.send(session, session.createTopic(peer.name + ".eu"), "1");
        Peer.expect(consumer, "1");
    }

    @Scenario(on = "artemis")
    static void anycastQueues(Peer peer) throws Exception {
        Session session = peer.session();
        Queue qualified = session.createQueue(peer.name + "::" + peer.name);
        Peer.send(session, session.createQueue(peer.name), "1");
        Peer.send(session, qualified, "2");
        Peer.equal(true, session.createBrowser(qualified).getEnumeration().hasMoreElements());
        Peer.expect(session.createConsumer(qualified), "1", "2");
        peer.onlyTheOriginalAccepts("An anycast queue that is not named like its address", "consume from that queue",
                () -> session.createConsumer(session.createQueue(peer.name + "::" + peer.name + ".eu")));
    }

    @Scenario
    static void options(Peer peer) throws Exception {
        Session session = peer.session();
        String options = peer.broker.equals("artemis") ? "?consumer-priority=5" : "?consumer.priority=5";
        Peer.send(session, session.createQueue(peer.name), "1");
        peer.onlyTheOriginalAccepts("Options in a name", "has options",
                () -> Peer.expect(session.createConsumer(session.createQueue(peer.name + options)), "1"));
    }

    @Scenario(on = "classic")
    static void compositeAndWildcardQueues(Peer peer) throws Exception {
        Session session = peer.session();
        peer.onlyTheOriginalAccepts("A composite name", "composite",
                () -> Peer.send(session, session.createQueue(peer.name + ".a," + peer.name + ".b"), "1"));
        peer.onlyTheOriginalAccepts("A wildcard in a queue's name", "wildcard",
                () -> Peer.expect(session.createConsumer(session.createQueue(peer.name + ".*")), "1", "1"));
    }

    @Scenario
    static void events(Peer peer) throws Exception {
        Session session = peer.session();
        Topic topic = session.createTopic(peer.broker.equals("artemis") ? "activemq.notifications" : "ActiveMQ.Advisory.Connection");
        peer.onlyTheOriginalAccepts("An advisory or notification topic", "HTTP API", () -> {
            MessageConsumer events = session.createConsumer(topic);
            peer.session();
            Peer.equal(true, events.receive(Peer.PATIENCE_MILLIS) != null);
        });
    }
}
