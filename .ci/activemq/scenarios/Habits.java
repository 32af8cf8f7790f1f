import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import jakarta.jms.XAConnectionFactory;
import java.io.Serializable;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Uses of the API that the old brokers' clients allow, and the specification does not promise. */
final class Habits {
    private static Message roundTrip(Peer peer, Object... properties) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        Peer.send(session, queue, "1", properties);
        return Peer.expect(session.createConsumer(queue), "1");
    }

    /** Returns the result of a callback, or throws what it has thrown. */
    private static Object await(CompletableFuture<?> result) throws Exception {
        try {
            return result.get(Peer.PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw (Exception) e.getCause();
        }
    }

    private static void complete(CompletableFuture<Object> result, Peer.Action callback) {
        try {
            callback.run();
            result.complete(null);
        } catch (Exception e) {
            result.completeExceptionally(e);
        }
    }

    @Scenario(on = "classic", clients = "native")
    static void propertyNames(Peer peer) throws Exception {
        Message received = roundTrip(peer, "X-Request-Id", "42", "tenant.id", 7, "1 a:b", true);
        Peer.equal("42", received.getStringProperty("X-Request-Id"));
        Peer.equal(7, received.getIntProperty("tenant.id"));
        Peer.equal(true, received.getBooleanProperty("1 a:b"));
    }

    @Scenario(clients = "native")
    static void characterProperty(Peer peer) throws Exception {
        Peer.equal('A', roundTrip(peer, "grade", 'A').getObjectProperty("grade"));
    }

    @Scenario(on = "artemis", clients = "native")
    static void bytesProperty(Peer peer) throws Exception {
        Peer.equal("[1, 2]", Arrays.toString((byte[]) roundTrip(peer, "hash", new byte[] {1, 2}).getObjectProperty("hash")));
    }

    @Scenario(on = "classic", clients = "native")
    static void nestedValues(Peer peer) throws Exception {
        String row = "A map or list in a property or `MapMessage`";
        peer.onlyTheOriginalAccepts(row, "convert it to a String", () -> roundTrip(peer, "limits", new HashMap<>(Map.of("a", 1))));
        peer.onlyTheOriginalAccepts(row, "ArrayList", () -> peer.session().createMapMessage().setObject("items", new ArrayList<>(List.of(1))));
    }

    @Scenario(clients = "native")
    static void headerAsProperty(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        Message sent = session.createTextMessage("1");
        sent.setJMSCorrelationID("c");
        session.createProducer(queue).send(sent);
        Message received = Peer.expect(session.createConsumer(queue), "1");
        Peer.equal(peer.differs("`getStringProperty(\"JMSCorrelationID\")`, or another header") ? null : "c",
                received.getStringProperty("JMSCorrelationID"));
    }

    @Scenario(clients = "native")
    static void headerSetAsProperty(Peer peer) throws Exception {
        Peer.equal(peer.differs("`setStringProperty(\"JMSCorrelationID\", id)`, or another header") ? null : "c",
                roundTrip(peer, "JMSCorrelationID", "c").getJMSCorrelationID());
    }

    @Scenario(on = "artemis", clients = "native")
    static void textCorrelationIdAsBytes(Peer peer) throws Exception {
        Message message = peer.session().createMessage();
        message.setJMSCorrelationID("c");
        Peer.equal(peer.differs("`getJMSCorrelationIDAsBytes()` of an ID that was set as text") ? "[99]" : "null",
                Arrays.toString(message.getJMSCorrelationIDAsBytes()));
    }

    @Scenario(on = "artemis", clients = "native")
    static void binaryCorrelationIdAsText(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        Message sent = session.createTextMessage("1");
        sent.setJMSCorrelationIDAsBytes(new byte[] {-1, 0});
        session.createProducer(queue).send(sent);
        boolean isText = peer.differs("`getJMSCorrelationID()` or a selector, on an ID that was set as bytes");
        Peer.equal(isText, session.createBrowser(queue, "JMSCorrelationID = 'ID:ff00'").getEnumeration().hasMoreElements());
        Peer.equal(isText ? "ID:ff00" : null, Peer.expect(session.createConsumer(queue), "1").getJMSCorrelationID());
    }

    @Scenario(on = "artemis", clients = "native")
    static void foreignMessageWithTwoCorrelationIds(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        Message own = session.createTextMessage("1");
        Message foreign = (Message) Proxy.newProxyInstance(Habits.class.getClassLoader(),
                new Class<?>[] {TextMessage.class}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "getJMSCorrelationID" -> "c";
                    case "getJMSCorrelationIDAsBytes" -> new byte[] {1, 2};
                    default -> method.invoke(own, arguments);
                });
        session.createProducer(queue).send(foreign);
        Peer.equal(peer.differs("Sending another provider's message whose correlation ID has both forms") ? "[99]" : "[1, 2]",
                Arrays.toString(Peer.expect(session.createConsumer(queue), "1").getJMSCorrelationIDAsBytes()));
    }

    private record Order(int number) implements Serializable {}

    @Scenario(on = "artemis", clients = "native")
    static void objectOfTheApplication(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        session.createProducer(queue).send(session.createObjectMessage(new Order(7)));
        Message received = session.createConsumer(queue).receive(60_000);
        peer.onlyTheOriginalAccepts("An `ObjectMessage` with a class of the application", "trustedPackages",
                () -> Peer.equal(new Order(7), ((ObjectMessage) received).getObject()));
    }

    @Scenario(on = "artemis", clients = "native")
    static void groupOfArtemis(Peer peer) throws Exception {
        Peer.equal(peer.differs("The property `_AMQ_GROUP_ID`") ? null : "g", roundTrip(peer, "_AMQ_GROUP_ID", "g").getStringProperty("JMSXGroupID"));
    }

    @Scenario(on = "classic", clients = "native")
    static void equality(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        Message sent = session.createTextMessage("1");
        session.createProducer(queue).send(sent);
        Message received = Peer.expect(session.createConsumer(queue), "1");
        Peer.equal(sent.getJMSMessageID(), received.getJMSMessageID());
        Peer.equal(!peer.differs("Comparing messages with `equals`"), received.equals(sent));
    }

    @Scenario(on = "classic", clients = "native")
    static void sendNamesTheDestinationOfItsProducer(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        session.createProducer(queue).send(session.createQueue(peer.name), session.createTextMessage("1"));
        Peer.expect(session.createConsumer(queue), "1");
    }

    @Scenario(on = "classic", clients = "native")
    static void ownImplementationOfQueue(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = () -> peer.name;
        Message sent = session.createTextMessage("1");
        sent.setJMSReplyTo(queue);
        session.createProducer(queue).send(sent);
        Peer.equal(session.createQueue(peer.name), Peer.expect(session.createConsumer(queue), "1").getJMSReplyTo());
    }

    @Scenario(on = "artemis", clients = "native")
    static void messageOfJms11(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        Message content = session.createTextMessage("old");
        Object old = Proxy.newProxyInstance(Message.class.getClassLoader(), new Class<?>[] {TextMessage.class}, (self, method, arguments) -> {
            if (method.getName().endsWith("JMSDeliveryTime")) throw new AbstractMethodError(method.getName());
            return method.invoke(content, arguments);
        });
        session.createProducer(queue).send((Message) old);
        Peer.send(session, queue, "next");
        Peer.expect(session.createConsumer(queue), "old", "next");
    }

    @Scenario(on = "classic", clients = "native")
    static void durableNoLocal(Peer peer) throws Exception {
        try (Connection first = peer.connect(peer.name)) {
            Session session = first.createSession(false, Session.AUTO_ACKNOWLEDGE);
            session.createDurableSubscriber(session.createTopic(peer.name), "s", null, true).close();
        }
        Session session = peer.connect(peer.name).createSession(false, Session.AUTO_ACKNOWLEDGE);
        Topic topic = session.createTopic(peer.name);
        Peer.send(session, topic, "same client ID");
        Peer.send(peer.session(), topic, "no client ID");
        Peer.expect(session.createDurableSubscriber(topic, "s", null, true),
                peer.differs("A durable subscription with `noLocal`") ? "no client ID" : "same client ID");
    }

    @Scenario(on = "classic", clients = "native")
    static void closeInListener(Peer peer) throws Exception {
        Connection connection = peer.connect(null);
        Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        Queue queue = session.createQueue(peer.name);
        var closed = new CompletableFuture<>();
        session.createConsumer(queue).setMessageListener(message -> complete(closed, connection::close));
        Peer.send(peer.session(), queue, "1");
        peer.onlyTheOriginalAccepts("Closing the connection in one of its listeners", "waits for that listener", () -> await(closed));
    }

    @Scenario(on = "artemis", clients = "native")
    static void closeConsumerInItsListener(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        Peer.send(session, queue, "1");
        MessageConsumer consumer = session.createConsumer(queue);
        var closed = new CompletableFuture<>();
        consumer.setMessageListener(message -> complete(closed, consumer::close));
        await(closed);
        session.close();
        Session next = peer.session();
        Peer.send(next, queue, "2");
        Peer.expect(next.createConsumer(queue), peer.differs("Closing a consumer in its `AUTO_ACKNOWLEDGE` listener") ? "2" : "1");
    }

    @Scenario(on = "classic", clients = "native")
    static void disabledMessageId(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        var producer = session.createProducer(queue);
        producer.setDisableMessageID(true);
        producer.send(session.createTextMessage("1"));
        Peer.equal(peer.differs("`setDisableMessageID(true)`"), Peer.expect(session.createConsumer(queue), "1").getJMSMessageID() == null);
    }

    @Scenario(clients = "native")
    static void groupSequence(Peer peer) throws Exception {
        boolean isOurs = peer.differs("Reading `JMSXGroupSeq`");
        Peer.equal(isOurs ? null : 0, roundTrip(peer).getObjectProperty("JMSXGroupSeq"));
    }

    @Scenario(on = "classic", clients = "native")
    static void brokerTimes(Peer peer) throws Exception {
        boolean isOurs = peer.differs("Reading `JMSActiveMQBrokerInTime` or `JMSActiveMQBrokerOutTime`");
        var received = roundTrip(peer);
        Peer.equal(isOurs, received.getObjectProperty("JMSActiveMQBrokerInTime") == null);
        Peer.equal(isOurs, received.getObjectProperty("JMSActiveMQBrokerOutTime") == null);
    }

    @Scenario(on = "classic", clients = "native")
    static void firstOfGroup(Peer peer) throws Exception {
        boolean isOurs = peer.differs("Reading `JMSXGroupFirstForConsumer`, `scheduledJobId`, `dlqDeliveryFailureCause` or `_AMQ_ORIG_ADDRESS`");
        Session session = peer.session();
        var queue = session.createQueue(peer.name);
        Peer.send(session, queue, "1", "JMSXGroupID", "a");
        Peer.equal(!isOurs, Peer.expect(session.createConsumer(queue), "1").getBooleanProperty("JMSXGroupFirstForConsumer"));
    }

    @Scenario(on = "classic", clients = "native")
    static void generatedClientId(Peer peer) throws Exception {
        Connection connection = peer.unusedConnection();
        connection.start();
        Peer.equal(peer.differs("`getClientID()` without a configured ID"), connection.getClientID() == null);
    }

    @Scenario(on = "classic", clients = "native")
    static void priorityAboveNine(Peer peer) throws Exception {
        Session session = peer.session();
        var producer = session.createProducer(session.createQueue(peer.name));
        peer.onlyTheOriginalAccepts("Sending with a priority above 9", "from 0 to 9",
                () -> producer.send(session.createTextMessage("1"), DeliveryMode.PERSISTENT, 10, 0));
    }

    @Scenario(on = "classic", clients = "native")
    static void absentNumberInMap(Peer peer) throws Exception {
        var map = peer.session().createMapMessage();
        var read = new CompletableFuture<>();
        complete(read, () -> Peer.equal(0, map.getInt("absent")));
        Peer.equal(peer.differs("Reading an absent number from a `MapMessage`") ? NumberFormatException.class : null,
                read.handle((none, thrown) -> thrown == null ? null : thrown.getClass()).join());
    }

    @Scenario(on = "classic", clients = "native")
    static void foreignTemporaryReplyTo(Peer peer) throws Exception {
        Session session = peer.session();
        Message request = session.createMessage();
        peer.onlyTheOriginalAccepts("Another provider's temporary destination as `JMSReplyTo`", "replace it", () -> {
            request.setJMSReplyTo(new TemporaryQueue() {
                @Override
                public String getQueueName() {
                    return "ID:other-1:1:1";
                }

                @Override
                public void delete() {}
            });
            session.createProducer(session.createQueue(peer.name)).send(request);
        });
    }

    @Scenario(clients = "native")
    static void deliveryCountAfterClearing(Peer peer) throws Exception {
        Message received = roundTrip(peer);
        received.clearProperties();
        Peer.equal(peer.differs("Reading `JMSXDeliveryCount` after `clearProperties()`") ? null : "1", received.getStringProperty("JMSXDeliveryCount"));
    }

    @Scenario(on = "artemis", clients = "native")
    static void clientIdAfterStop(Peer peer) throws Exception {
        Connection connection = peer.unusedConnection();
        connection.stop();
        peer.onlyTheOriginalAccepts("`setClientID` after `stop()`", "before the connection is used", () -> connection.setClientID(peer.name));
    }

    @Scenario(on = "artemis", clients = "native")
    static void deleteTemporaryQueueInUse(Peer peer) throws Exception {
        Session session = peer.session();
        TemporaryQueue queue = session.createTemporaryQueue();
        session.createConsumer(queue);
        var deleted = new CompletableFuture<>();
        complete(deleted, queue::delete);
        Peer.equal(peer.differs("Deleting a temporary destination that has a consumer") ? JMSException.class : jakarta.jms.IllegalStateException.class,
                deleted.handle((none, thrown) -> thrown.getClass()).join());
    }

    @Scenario(clients = "native")
    static void negativeTimeToLive(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        peer.onlyTheOriginalAccepts("A negative time to live", "negative",
                () -> session.createProducer(queue).send(session.createTextMessage("1"), DeliveryMode.PERSISTENT, 4, -1000));
        Peer.send(session, queue, "2");
        Peer.expect(session.createConsumer(queue), peer.broker.equals("classic") ? "1" : "2");
    }

    @Scenario(on = "artemis", clients = "native")
    static void receiveBesideListener(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        Peer.send(session, queue, "1");
        MessageConsumer consumer = session.createConsumer(queue);
        session.createConsumer(session.createQueue(peer.name + "-other")).setMessageListener(message -> {});
        peer.onlyTheOriginalAccepts("`receive()` in a session that has a listener", "has a message listener", () -> Peer.expect(consumer, "1"));
    }

    @Scenario(on = "artemis", clients = "native")
    static void listenerDuringReceive(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        MessageConsumer consumer = session.createConsumer(queue);
        var received = new CompletableFuture<>();
        Thread receiver = new Thread(() -> complete(received, () -> Peer.expect(consumer, "1")));
        receiver.start();
        // a single observation could be of a short wait for the broker, before the receive has begun to wait
        for (int seen = 0; seen < 100 && receiver.isAlive(); Thread.sleep(10))
            seen = receiver.getState() == Thread.State.TIMED_WAITING ? seen + 1 : 0;
        var heard = new CompletableFuture<>();
        if (peer.differs("`setMessageListener` while another thread is in that consumer's `receive()`")) {
            consumer.setMessageListener(heard::complete);
            Peer.send(peer.session(), queue, "1");
            await(CompletableFuture.anyOf(received, heard));
        } else {
            Peer.refused("in receive", () -> consumer.setMessageListener(heard::complete));
        }
    }

    @Scenario(on = "artemis", clients = "native")
    static void destinationOfSentMessage(Peer peer) throws Exception {
        Session session = peer.session();
        Queue queue = session.createQueue(peer.name);
        Message sent = session.createMessage();
        session.createProducer(queue).send(sent);
        Peer.equal(queue, sent.getJMSDestination());
        Peer.equal(!peer.differs("Comparing a sent message's `getJMSDestination()` with `==`"), sent.getJMSDestination() == queue);
    }

    @Scenario(on = "artemis", clients = "native")
    static void factoryForXa(Peer peer) {
        Peer.equal(!peer.differs("Using the plain factory as an `XAConnectionFactory`"), peer.factory instanceof XAConnectionFactory);
    }

    @Scenario(on = "artemis", clients = "native")
    static void bytesInCompletionListener(Peer peer) throws Exception {
        Session session = peer.session();
        BytesMessage sent = session.createBytesMessage();
        sent.writeInt(7);
        var read = new CompletableFuture<>();
        session.createProducer(session.createQueue(peer.name)).send(sent, new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                complete(read, () -> Peer.equal(7, ((BytesMessage) message).readInt()));
            }

            @Override
            public void onException(Message message, Exception e) {
                read.completeExceptionally(e);
            }
        });
        peer.onlyTheOriginalAccepts("Reading a `BytesMessage` in a `CompletionListener`", "call reset()", () -> await(read));
    }

    @Scenario(on = "artemis", clients = "native")
    static void absentQueue(Peer peer) throws Exception {
        Session session = peer.session();
        if (peer.differs("`createQueue` for an absent queue, with auto-creation off"))
            Peer.equal("habits.absent", session.createQueue("habits.absent").getQueueName());
        else Peer.refused("no queue", () -> session.createQueue("habits.absent"));
    }
}
