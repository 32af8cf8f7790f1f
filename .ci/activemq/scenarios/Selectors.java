import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.List;

/** Selectors beyond the specification, and the rewrites that the manual recommends for them. */
final class Selectors {
    /** A queue with one message. */
    private record Sample(Session session, Queue queue) {
        static Sample of(Peer peer) throws JMSException {
            Session session = peer.session();
            Queue queue = session.createQueue(peer.name);
            Message message = session.createTextMessage("<order/>");
            message.setIntProperty("failed", 7);
            message.setLongProperty("total", 10);
            message.setIntProperty("balance", -7);
            message.setIntProperty("zero", 0);
            message.setDoubleProperty("weight", 7.5);
            message.setStringProperty("code", "x");
            message.setStringProperty("zone", "y");
            message.setStringProperty("decimal", "1.5");
            message.setIntProperty("largest", Integer.MAX_VALUE);
            message.setObjectProperty("grade", 'A');
            message.setJMSReplyTo(queue);
            session.createProducer(queue).send(message);
            return new Sample(session, queue);
        }

        void check(boolean isSelected, String... selectors) throws JMSException {
            for (String selector : selectors) {
                try (QueueBrowser browser = session.createBrowser(queue, selector)) {
                    Peer.equal(selector + ": " + isSelected, selector + ": " + browser.getEnumeration().hasMoreElements());
                }
            }
        }
    }

    @Scenario(clients = "native")
    static void remainder(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        sample.check(true, "failed % 2 = 1", "balance % 2 = -1", "failed % -2 = 1", "-failed % 4 = -3", "1 + failed % 4 = 4",
                "2 * -failed % 4 = -2", "failed % 4 * 2 = 6", "total % failed % 2 = 1", "(failed + total) % (2 + 3) = 2",
                "total - -failed % 4 = 13", "NOT (failed % 2 = 0) AND code LIKE '%x%'", "failed % 5 BETWEEN total % 3 AND total % 8");
        sample.check(false, "failed % 2 = 0", "failed % zero = 0", "absent % 2 = 0", "code % 2 = 0");
        sample.check(!peer.differs("`weight % 2` on a `float` or `double`"), "weight % 2 = 1.5");
    }

    @Scenario(clients = "native")
    static void durableSubscriptionWithRemainderKeepsItsBacklog(Peer peer) throws Exception {
        Session session = peer.connect(peer.name).createSession(false, Session.AUTO_ACKNOWLEDGE);
        Topic topic = session.createTopic(peer.name);
        session.createDurableSubscriber(topic, "odd", "n % 2 = 1", false).close();
        for (int n = 0; n < 4; n++) Peer.send(session, topic, "" + n, "n", n);
        var subscriber = session.createDurableSubscriber(topic, "odd", "n % 2 = 1", false);
        Peer.equal("n % 2 = 1", subscriber.getMessageSelector());
        Peer.expect(subscriber, "1", "3");
    }

    @Scenario(clients = "native")
    static void comments(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        sample.check(true, "/* it's 100% */ failed = /* or\nmore */ 7", "code <> '/*' AND zone <> '*/'");
        sample.check(!peer.differs("A selector comment that begins with `--`"), "failed = 7 -- alarms\n");
    }

    @Scenario(on = "classic", clients = "native")
    static void redelivered(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        peer.onlyTheOriginalAccepts("`JMSRedelivered` in a selector", "JMSXDeliveryCount", () -> sample.check(true, "JMSRedelivered = FALSE"));
        sample.check(true, "JMSXDeliveryCount = 1");
    }

    @Scenario(clients = "native")
    static void absentProperties(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        sample.check(!peer.differs("`a = b` or `a <> b` when a property is absent"), "absent = missing", "failed <> absent", "NOT (failed = absent)");
        sample.check(true, "(absent = missing OR absent IS NULL AND missing IS NULL)",
                "(failed IS NOT NULL AND (absent IS NULL OR NOT (failed = absent)))");
        sample.check(false, "absent <> failed", "absent <> missing", "(absent IS NOT NULL AND (failed IS NULL OR NOT (absent = failed)))");
    }

    @Scenario(clients = "native")
    static void conversions(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        boolean isOurs = peer.differs("The selector prefix `convert_string_expressions:`");
        sample.check(!isOurs, "convert_string_expressions:failed = '7'");
        sample.check(isOurs, "convert_string_expressions:decimal > 1");
        sample.check(peer.differs("`NOT (code IN ('a'))` on a property that is not a string"), "NOT (failed IN ('a'))");
        sample.check(false, "failed NOT IN ('a')");
        sample.check(peer.differs("`count + 1` beyond the range of `int`"), "largest + 1 > 0");
        sample.check(!peer.differs("`a = b` on `Character` properties"), "grade = grade");
    }

    @Scenario(on = "artemis", clients = "native")
    static void durableDeliveryMode(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        sample.check(!peer.differs("`JMSDeliveryMode = 'DURABLE'`"), "JMSDeliveryMode = 'DURABLE'");
        sample.check(true, "JMSDeliveryMode = 'PERSISTENT'");
    }

    @Scenario(on = "artemis", clients = "native")
    static void artemisIdentifiers(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        sample.check(!peer.differs("`AMQPriority`, `AMQDurable`, `AMQSize` or a similar identifier in a selector"),
                "AMQPriority = 4", "AMQDurable = 'DURABLE'", "AMQSize > 0");
        sample.check(true, "JMSPriority = 4");
        peer.onlyTheOriginalAccepts("The selector prefix `hyphenated_props:`", "underscores", () -> sample.check(true, "hyphenated_props:a-b IS NULL"));
    }

    @Scenario(clients = "native")
    static void division(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        sample.check(!peer.differs("`failed / total > 0.5` on integers"), "failed / total > 0.5");
        sample.check(true, "failed * 1.0 / total > 0.5");
    }

    @Scenario(clients = "native")
    static void unlikeTypes(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        sample.check(!peer.differs("`code <> 5` or `NOT LIKE` on a property of another type"),
                "code <> 5", "failed <> 'x'", "code <> TRUE", "failed NOT LIKE 'x'");
        sample.check(true, "NOT (code = 5)", "NOT (failed = 'x')", "NOT (failed LIKE 'x')");
        sample.check(false, "absent <> 5", "NOT (absent = 5)");
    }

    @Scenario(clients = "native")
    static void strings(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        String row = "`+`, `<` or `>` on strings in a selector";
        peer.onlyTheOriginalAccepts(row, "compare each part", () -> sample.check(true, "code + 'y' = 'xy'"));
        sample.check(!peer.differs(row), "zone > code", "code + zone = code + zone");
    }

    @Scenario(clients = "native")
    static void headers(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        for (String selector : List.of("JMSExpiration = 0", "JMSReplyTo IS NOT NULL"))
            peer.onlyTheOriginalAccepts("`JMSExpiration` or `JMSReplyTo` in a selector", "into a property", () -> sample.check(true, selector));
    }

    @Scenario(on = "classic", clients = "native")
    static void classicOnly(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        peer.onlyTheOriginalAccepts("`JMSDestination` in a selector", "wildcard", () -> sample.check(true, "JMSDestination IS NOT NULL"));
        peer.onlyTheOriginalAccepts("`XPATH`, or a function such as `REGEX`, in a selector", "use LIKE", () -> sample.check(true, "REGEX('^x$', code)"));
        peer.onlyTheOriginalAccepts("`JMSActiveMQBrokerInTime` in a selector", "JMSTimestamp", () -> sample.check(true, "JMSActiveMQBrokerInTime > 0"));
        sample.check(!peer.differs("`JMSXGroupSeq = 0` on a message without that property"), "JMSXGroupSeq = 0");
        sample.check(true, "JMSXGroupSeq = 0 OR JMSXGroupSeq IS NULL");
    }

    @Scenario(on = "artemis", clients = "native")
    static void xpath(Peer peer) throws Exception {
        Sample sample = Sample.of(peer);
        peer.onlyTheOriginalAccepts("`XPATH`, or a function such as `REGEX`, in a selector", "into a property", () -> sample.check(true, "XPATH '/order'"));
    }
}
