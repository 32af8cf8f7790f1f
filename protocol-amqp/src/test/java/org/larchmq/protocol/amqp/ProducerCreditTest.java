package org.larchmq.protocol.amqp;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.JmsSendTimedOutException;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.ShardedCluster;

/** A full destination withholds link credit, and rejects nothing that was sent within it. */
@Tag("slow")
class ProducerCreditTest extends AmqpBroker {
    private void set(String setting, String value) {
        ShardedCluster.get(administrator().submit(admin -> admin.changes().set("queue://" + name, setting, value)));
    }

    private long backlog() {
        return ShardedCluster.get(administrator()
                .submit(admin -> CompletableFuture.completedFuture(
                        admin.listings().destination(false, name).unsettled())));
    }

    private void fill(int count) {
        JMSContext context = larch("");
        for (int i = 0; i < count; i++) context.createProducer().send(context.createQueue(name), "filler");
    }

    private Connection connect(String options) throws JMSException {
        Connection connection =
                closeLater(new JmsConnectionFactory("amqp://127.0.0.1:" + port() + options).createConnection());
        connection.start();
        return connection;
    }

    /** Sends the texts prefix0, prefix1 and so on from another thread. */
    private Future<?> sendAll(Connection connection, boolean isAnonymous, String prefix, int count)
            throws JMSException {
        Session session = connection.createSession();
        Queue queue = session.createQueue(name);
        MessageProducer producer = session.createProducer(isAnonymous ? null : queue);
        FutureTask<?> task = new FutureTask<>(() -> {
            for (int i = 0; i < count; i++) {
                if (isAnonymous) producer.send(queue, session.createTextMessage(prefix + i));
                else producer.send(session.createTextMessage(prefix + i));
            }
            return null;
        });
        new Thread(task).start();
        return task;
    }

    private List<String> receive(Connection connection, int count, long maxBacklog) throws JMSException {
        Session session = connection.createSession();
        var consumer = session.createConsumer(session.createQueue(name));
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            assertThat(backlog()).isLessThanOrEqualTo(maxBacklog);
            texts.add(consumer.receive(SOON).getBody(String.class));
        }
        return texts;
    }

    private static List<String> texts(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?jms.forceAsyncSend=true", "?jms.presettlePolicy.presettleProducers=true"})
    void aProducerWaitsAtTheLimitForAConsumerOnItsOwnConnection(String options) throws Exception {
        set("limit.messages", "20");
        Connection connection = connect(options);
        Future<?> sending = sendAll(connection, false, "m", 60);
        ShardedCluster.await("the queue is full", () -> backlog() == 20);

        assertThat(receive(connection, 60, 20)).isEqualTo(texts("m", 60));
        sending.get(SOON, MILLISECONDS);
    }

    @Test
    void anAnonymousLinkCancelsTimersAtAFullQueueButSendsNothingElse() throws Exception {
        JMSContext larch = larch("");
        for (String key : texts("key", 3))
            larch.createProducer()
                    .setProperty("JMS_LARCH_TIMER", key)
                    .setDeliveryDelay(3_600_000)
                    .send(larch.createQueue(name), "timer");
        fill(2);
        set("limit.messages", "2");
        Session session = connect("?jms.sendTimeout=3000&jms.closeTimeout=1000").createSession();
        Queue queue = session.createQueue(name);
        MessageProducer producer = session.createProducer(null);

        for (String key : texts("key", 3)) {
            Message cancel = session.createMessage();
            cancel.setStringProperty("JMS_LARCH_CANCEL_TIMER", key);
            producer.send(queue, cancel);
        }

        long timers = ShardedCluster.get(administrator()
                .submit(admin -> CompletableFuture.completedFuture(
                        admin.listings().destination(false, name).delayed())));
        assertThat(timers).isZero();
        assertThatThrownBy(() -> producer.send(queue, session.createMessage()))
                .isInstanceOf(JmsSendTimedOutException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?jms.forceAsyncSend=true"})
    void aFullForwardingTargetStopsOnlyTheMessagesThatItSelects(String options) throws Exception {
        set("limit.messages", "20");
        ShardedCluster.get(administrator()
                .submit(admin -> admin.changes()
                        .set("queue://in." + name, "forward.copyTo", "queue://" + name + " where JMSPriority = 4")));
        Session session = connect(options).createSession();
        MessageProducer producer = session.createProducer(session.createQueue("in." + name));
        FutureTask<?> sending = new FutureTask<>(() -> {
            for (String text : texts("m", 60).subList(1, 60)) producer.send(session.createTextMessage(text));
            return null;
        });
        producer.send(session.createTextMessage("m0"));
        session.createBrowser(session.createQueue(name)).getEnumeration(); // the target exists from here on
        new Thread(sending).start();
        ShardedCluster.await("the target is full", () -> backlog() >= 20);

        Session other = connect("").createSession();
        MessageProducer unselected = other.createProducer(other.createQueue("in." + name));
        unselected.setPriority(5);
        for (int i = 0; i < 5; i++) unselected.send(other.createMessage());

        // as with a selective subscription, the link learns of the limit from one message beyond it
        assertThat(receive(connect(""), 60, 21)).isEqualTo(texts("m", 60));
        sending.get(SOON, MILLISECONDS);
    }

    @Test
    void activeProducersShareTheSpaceBesideIdleOnes() throws Exception {
        set("limit.messages", "10");
        Session idle = connect("").createSession();
        for (int i = 0; i < 5; i++) idle.createProducer(idle.createQueue(name));
        for (String prefix : List.of("a", "b")) sendAll(connect(""), false, prefix, 30);
        sendAll(connect(""), true, "c", 30);

        List<String> received = receive(connect(""), 90, 20);
        for (String prefix : List.of("a", "b", "c"))
            assertThat(received).filteredOn(text -> text.startsWith(prefix)).isEqualTo(texts(prefix, 30));
    }

    @Test
    void aSendToAFullQueueTimesOutAndIsNotStored() throws Exception {
        set("limit.messages", "2");
        fill(2);
        Session session = connect("?jms.sendTimeout=100").createSession();
        MessageProducer producer = session.createProducer(session.createQueue(name));

        assertThatThrownBy(() -> producer.send(session.createMessage())).isInstanceOf(JmsSendTimedOutException.class);
        assertThat(backlog()).isEqualTo(2);
    }

    @Test
    void aLimitThatIsSetLaterRejectsNothing() throws Exception {
        Session session = connect("").createSession();
        MessageProducer producer = session.createProducer(session.createQueue(name));
        set("limit.messages", "1");
        for (int i = 0; i < 5; i++) producer.send(session.createMessage());

        assertThat(backlog()).isEqualTo(5);
    }

    @Test
    void aTransactionThatIsLargerThanTheLimitCommits() {
        set("limit.messages", "3");
        JMSContext context = qpid("", JMSContext.SESSION_TRANSACTED);
        for (int i = 0; i < 30; i++) context.createProducer().send(context.createQueue(name), "m");
        context.commit();

        assertThat(backlog()).isEqualTo(30);
    }

    @Test
    void largeMessagesExceedAByteLimitByOneAtMost() throws Exception {
        set("limit.bytes", "1MiB");
        Connection connection = connect("?jms.forceAsyncSend=true");
        String prefix = "x".repeat(400_000);
        sendAll(connection, false, prefix, 8);
        ShardedCluster.await("the queue is full", () -> backlog() == 3);

        assertThat(receive(connection, 8, 3).equals(texts(prefix, 8))).isTrue();
    }

    @Test
    void anAnonymousProducerThatHasExactlyFilledAQueueStillReachesOthers() {
        set("limit.messages", "3");
        JMSContext context = qpid();
        for (int i = 0; i < 3; i++) context.createProducer().send(context.createQueue(name), "m");
        Queue other = context.createQueue(name + "-other");
        context.createProducer().send(other, "passes");

        JMSConsumer consumer = context.createConsumer(other);
        assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo("passes");
    }

    @Test
    void aNewAnonymousLinkGetsNeitherOutcomeNorCreditWhileItsDestinationIsFull() throws Exception {
        set("limit.messages", "1");
        fill(1);
        RawClient client = closeLater(new RawClient(port()).open());
        client.send(RawClient.sender(0, null));
        assertThat(client.expect(Flow.class).getLinkCredit()).isOne();
        client.send(client.transfer(0), RawClient.encode(new Properties().setTo(name), new AmqpValue<>("over")));
        ShardedCluster.await("it is stored", () -> backlog() == 2);
        client.send(RawClient.receiver(1, name + "-other"));
        assertThat(client.read()).isInstanceOf(Attach.class);

        set("limit.messages", "10");
        assertThat(List.of(client.read(), client.read()))
                .anyMatch(frame -> frame instanceof Flow flow && flow.getLinkCredit() > 0)
                .anyMatch(frame -> frame instanceof Disposition outcome && outcome.getState() instanceof Accepted);
    }

    /** Qpid JMS awaits no outcome of a non-persistent message, but it awaits the reply to each close. */
    @ParameterizedTest
    @CsvSource({"link,true", "session,true", "connection,true", "link,false", "connection,false"})
    void aNewProducerForEachMessageWaitsAtTheLimit(String scope, boolean isAnonymous) throws Exception {
        set("limit.messages", "2");
        Connection shared = connect("");
        Session sharedSession = shared.createSession();
        Queue queue = sharedSession.createQueue(name);
        sharedSession.createProducer(queue).close(); // creates it
        FutureTask<?> sending = new FutureTask<>(() -> {
            for (String text : texts("m", 5)) {
                Connection connection = scope.equals("connection") ? connect("") : shared;
                Session session = scope.equals("link") ? sharedSession : connection.createSession();
                MessageProducer producer = session.createProducer(isAnonymous ? null : queue);
                producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
                if (isAnonymous) producer.send(queue, session.createTextMessage(text));
                else producer.send(session.createTextMessage(text));
                if (scope.equals("link")) producer.close();
                else if (scope.equals("session")) session.close();
                else connection.close();
            }
            return null;
        });
        new Thread(sending).start();
        int most = isAnonymous ? 3 : 2;
        ShardedCluster.await("the queue is full", () -> backlog() >= most);
        assertThatThrownBy(() -> sending.get(50, MILLISECONDS)).isInstanceOf(TimeoutException.class);

        assertThat(receive(shared, 5, most)).isEqualTo(texts("m", 5));
        sending.get(SOON, MILLISECONDS);
    }

    /** Proton uses a channel again as soon as it has sent the end, as when threads share a connection. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void theEndOfASessionKeepsWaitingWhileAnotherChannelIsFree(int channelMax) throws Exception {
        set("limit.messages", "1");
        fill(1);
        RawClient client = closeLater(
                new RawClient(port()).open(new Open().setContainerId("raw").setChannelMax(channelMax)));
        client.send(RawClient.sender(0, null));
        client.send(client.transfer(0), RawClient.encode(new Properties().setTo(name), new AmqpValue<>("over")));
        client.send(new End());
        client.send(RawClient.begin());
        if (channelMax > 0) {
            assertThat(client.expect(Begin.class).getRemoteChannel()).isZero();
            assertThat(client.channelOfFrame).isOne();
            set("limit.messages", "10");
        }

        assertThat(client.expect(Disposition.class).getState()).isInstanceOf(Accepted.class);
        client.expect(End.class);
        assertThat(client.channelOfFrame).isZero();
        client.send(RawClient.sender(0, name + "-other"));
        client.expect(Attach.class);
        assertThat(client.channelOfFrame).isEqualTo(Math.min(channelMax, 1));
    }

    /** The client uses each handle and channel again at once, so the replies must keep their order. */
    @Test
    void newAnonymousLinksThatAwaitNothingAreRejectedBeyondTheMargin() throws Exception {
        set("limit.messages", "1");
        fill(1);
        RawClient client = closeLater(
                new RawClient(port()).open(new Open().setContainerId("raw").setChannelMax(0)));
        byte[] message = RawClient.encode(new Properties().setTo(name), new AmqpValue<>("over"));
        for (int i = 0; i < 1002; i++) {
            client.send(RawClient.sender(0, null));
            client.send(client.transfer(0), message);
            if (i % 100 != 0) {
                client.send(new Detach().setHandle(0).setClosed(true));
            } else {
                client.send(new End());
                client.send(RawClient.begin());
            }
        }

        for (int i = 0; i < 1002; i++) {
            client.expect(Attach.class);
            DeliveryState outcome = client.expect(Disposition.class).getState();
            if (i < 1000) assertThat(outcome).isInstanceOf(Accepted.class);
            else assertThat(outcome.toString()).contains("resource-limit-exceeded", "limit.messages", "target address");
            assertThat(client.read()).isInstanceOf(i % 100 != 0 ? Detach.class : End.class);
        }
        assertThat(backlog()).isEqualTo(1001);

        client.send(RawClient.sender(0, null));
        client.send(client.transfer(0), message);
        assertThat(client.expect(Disposition.class).getState()).isInstanceOf(Rejected.class);
        client.send(RawClient.receiver(1, name + "-other"));
        assertThat(client.read()).as("a rejected link gets no more credit").isInstanceOf(Attach.class);
        set("limit.messages", "2000");
        client.expect(Flow.class);
        client.send(client.transfer(0), message);
        assertThat(client.expect(Disposition.class).getState()).isInstanceOf(Accepted.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewAnonymousLinkForEachTransactionWaitsAtTheLimit(boolean closesFirst) throws Exception {
        set("limit.messages", "2");
        fill(2);
        Session session = connect("").createSession(Session.SESSION_TRANSACTED);
        MessageProducer producer = session.createProducer(null);
        producer.send(session.createQueue(name), session.createMessage());
        if (closesFirst) producer.close();
        FutureTask<?> commit = new FutureTask<>(() -> {
            session.commit();
            return null;
        });
        new Thread(commit).start();
        ShardedCluster.await("it is committed", () -> backlog() == 3);
        assertThatThrownBy(() -> commit.get(100, MILLISECONDS)).isInstanceOf(TimeoutException.class);

        set("limit.messages", "10");
        commit.get(SOON, MILLISECONDS);
    }

    /** The attach pauses reads, so its credit must not wait for a message that is still being read. */
    @Test
    void aLinkAttachesWhileALargeMessageWaitsForAnother() throws Exception {
        RawClient client = closeLater(new RawClient(port()).open());
        byte[] large = RawClient.encode(new AmqpValue<>("x".repeat(480_000)));
        for (int handle = 0; handle < 2; handle++) {
            client.send(RawClient.sender(handle, name));
            client.expect(Flow.class);
            var transfer = client.transfer(handle);
            int end = handle == 0 ? 420_000 : large.length; // the first one stays incomplete
            for (int at = 0; at < end; at += 60_000) {
                int to = Math.min(at + 60_000, large.length);
                client.send(transfer.setMore(to < large.length), Arrays.copyOfRange(large, at, to));
            }
        }
        client.send(RawClient.sender(2, name));

        assertThat(client.expect(Flow.class).getHandle()).isEqualTo(2);
    }

    @Test
    void aWaitingLinkDetaches() throws Exception {
        set("limit.messages", "1");
        fill(1);
        RawClient client = closeLater(new RawClient(port()).open());
        client.send(RawClient.sender(0, name));
        client.send(new Detach().setHandle(0).setClosed(true));

        assertThat(client.read()).isInstanceOf(Attach.class);
        assertThat(client.read()).isInstanceOf(Detach.class);
    }

    private static final int SELECTED_LIMIT = 5;

    private MessageConsumer selectRed(Session session) throws JMSException {
        return session.createSharedDurableConsumer(session.createTopic(name), name, "color = 'red'");
    }

    private Session withSelectiveSubscription() throws JMSException {
        ShardedCluster.get(administrator()
                .submit(admin -> admin.changes().set("topic://" + name, "limit.messages", "" + SELECTED_LIMIT)));
        Session session = connect("?jms.sendTimeout=" + SOON).createSession();
        selectRed(session).close();
        return session;
    }

    private void sendColor(Session session, MessageProducer producer, String color, int count) throws JMSException {
        for (int i = 0; i < count; i++) {
            var message = session.createTextMessage(color + i);
            message.setStringProperty("color", color);
            if (producer.getDestination() == null) producer.send(session.createTopic(name), message);
            else producer.send(message);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullSubscriptionStopsOnlyTheLinksThatSendWhatItSelects(boolean isAnonymous) throws Exception {
        Session session = withSelectiveSubscription();
        Topic target = isAnonymous ? null : session.createTopic(name);
        MessageConsumer blue = session.createConsumer(session.createTopic(name), "color = 'blue'");
        Session other = connect("?jms.sendTimeout=" + SOON).createSession();
        MessageProducer producer = other.createProducer(target);
        sendColor(other, producer, "red", SELECTED_LIMIT);
        sendColor(other, producer, "green", 20);
        sendColor(other, producer, "red", 1);

        FutureTask<?> stopped = new FutureTask<>(() -> {
            sendColor(other, producer, "red", 2);
            return null;
        });
        new Thread(stopped).start();
        for (int i = 0; i < 10; i++) {
            sendColor(session, session.createProducer(target), "blue", 2);
            for (String text : texts("blue", 2))
                assertThat(blue.receive(SOON).getBody(String.class)).isEqualTo(text);
        }
        assertThat(stopped).isNotDone();

        MessageConsumer red = selectRed(session);
        for (int i = 0; i < SELECTED_LIMIT + 3; i++)
            assertThat(red.receive(SOON)).isNotNull();
        stopped.get(SOON, MILLISECONDS);
    }

    @Test
    void newLinksOverfillASelectiveSubscriptionOnlyUpToABound() throws Exception {
        Session session = withSelectiveSubscription();
        Topic topic = session.createTopic(name);
        sendColor(session, session.createProducer(topic), "red", SELECTED_LIMIT);
        for (int i = 0; i < 1000; i++) {
            try (MessageProducer producer = session.createProducer(topic)) {
                sendColor(session, producer, "blue", 1);
                sendColor(session, producer, "red", 1);
            }
        }

        assertThatThrownBy(() -> sendColor(session, session.createProducer(topic), "red", 1))
                .hasMessageContaining("limit.messages");
        sendColor(session, session.createProducer(topic), "blue", 2);
        sendColor(session, session.createProducer(null), "blue", 2);
    }
}
