package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.broker.Placements;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.jms.destination.LarchQueue;
import org.larchmq.jms.destination.LarchTopic;
import org.larchmq.jms.extension.FindResult;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.Schedule;
import org.larchmq.routing.SlotTable;

/**
 * Losing a shard affects only the calls that need it, whatever the client's options. Queues under {@code up.} are on shard b, those
 * under {@code down.} on the lost shard, and those under {@code both.} are partitioned over the two.
 */
@Tag("slow")
@Timeout(120)
class ShardOutageTest {
    private static final long WAIT_MILLIS = 30_000;

    /** Calls that wait for the lost shard would exceed the test's timeout. */
    private static final List<String> URLS = List.of(
            "tcp://UP",
            "tcp://UP?clientId=ID&prefetch=0&sendNonPersistentAsync=true&keepAlive=true&heartbeat=0",
            "failover:(tcp://DOWN,tcp://UP)?randomize=false&timeout=-1&clientId=ID&autoAckWindow=1",
            "failover:(tcp://DOWN,tcp://UP)?randomize=false&maxReconnectAttempts=0&startupMaxReconnectAttempts=0",
            "failover:(tcp://UP)?maxReconnectAttempts=2&initialReconnectDelay=1ms&prefetch=0&deliveryDetails=true");

    @Nested
    class MainIsDown extends Outage {
        MainIsDown() {
            super("main");
        }
    }

    @Nested
    class AnotherShardIsDown extends Outage {
        AnotherShardIsDown() {
            super("c");
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Outage {
        private final String lost;
        private final Map<Arguments, Client> connectedBefore = new LinkedHashMap<>();
        private ShardedCluster cluster;
        private String lostAddress;
        private String keyUp;
        private String keyDown;
        private int clients;

        Outage(String lost) {
            this.lost = lost;
        }

        @BeforeAll
        void connectAndLoseTheShard(@TempDir Path directory) throws Exception {
            cluster = new ShardedCluster(
                    directory,
                    settings -> settings.with(DestinationSettings.REDELIVERY_DELAYS, "0")
                            .with(DestinationSettings.RETENTION_TIME, "1h"),
                    List::of);
            Placements placements = new Placements(cluster.addShards("b", "c"));
            placements.set("up.>", SlotTable.By.NAME, "b");
            placements.set("down.>", SlotTable.By.NAME, lost);
            placements.set("both.>", SlotTable.By.KEY, "b", lost);
            keyUp = placements.keyOn("both.any", "b");
            keyDown = placements.keyOn("both.any", lost);
            lostAddress = "127.0.0.1:" + cluster.port(lost);
            for (String url : URLS) {
                for (boolean isXa : List.of(false, true)) {
                    Client client = new Client(url, isXa);
                    connectedBefore.put(Arguments.of(url, isXa), client);
                    client.commitsAndRollsBack(keyDown);
                    client.acknowledges(keyDown);
                    client.session
                            .createSharedDurableConsumer(client.topic, client.id)
                            .close();
                }
            }
            cluster.stop(lost);
        }

        @AfterAll
        void stopCluster() throws JMSException {
            for (Client client : connectedBefore.values()) client.close();
            cluster.close();
        }

        Stream<Arguments> options() {
            return connectedBefore.keySet().stream();
        }

        Stream<Client> openClients() {
            return connectedBefore.values().stream();
        }

        @ParameterizedTest
        @MethodSource("openClients")
        void anOpenConnectionGoesOn(Client client) throws Exception {
            client.makesEveryCall();
            client.assertReceives(client.session.createSharedDurableConsumer(client.topic, client.id), keyUp);
        }

        @ParameterizedTest
        @MethodSource("options")
        void aNewConnectionWorks(String url, boolean isXa) throws Exception {
            try (Client client = new Client(url, isXa)) {
                client.makesEveryCall();
            }
        }

        /** Its sessions use both shards before the outage. */
        final class Client implements AutoCloseable {
            private final String id = "client" + ++clients;
            private final Queue up = new LarchQueue("up." + id);
            private final Queue both = new LarchQueue("both." + id);
            private final Topic topic = new LarchTopic("both." + id);
            private final List<JMSException> reported = new CopyOnWriteArrayList<>();
            private final String url;
            private final boolean isXa;
            private final Connection connection;
            private final Session session;
            private final Session transacted;
            private int branches;

            Client(String url, boolean isXa) throws JMSException {
                this.url = url;
                this.isXa = isXa;
                String real = url.replace("UP", "127.0.0.1:" + cluster.port("b"))
                        .replace("DOWN", lostAddress)
                        .replace("ID", id);
                connection = isXa
                        ? new LarchXAConnectionFactory(real).createXAConnection()
                        : new LarchConnectionFactory(real).createConnection();
                if (isXa && connection.getClientID() == null) connection.setClientID(id);
                connection.setExceptionListener(reported::add);
                session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
                transacted = isXa
                        ? ((XAConnection) connection).createXASession()
                        : connection.createSession(Session.SESSION_TRANSACTED);
                connection.start();
            }

            void makesEveryCall() throws Exception {
                session.createConsumer(both).close(); // makes sure that the client has noticed the loss
                if (isXa || !url.contains("timeout=-1")) failsWhereTheShardIsNeeded();
                connection.stop();
                connection.start();
                acknowledges(keyUp);
                commitsAndRollsBack(keyUp);
                sendsAsynchronouslyToAListener();
                subscribes();
                usesTheExtensions();
                transacted.close();
                assertThat(reported).isEmpty();
            }

            private void failsWhereTheShardIsNeeded() throws JMSException {
                LarchExtensions extensions = LarchExtensions.of(session);
                String scheduled = schedule();
                List<ThrowingCallable> calls = List.of(
                        () -> send(session, both, keyDown),
                        () -> session.createConsumer(new LarchQueue("down." + id)),
                        () -> session.createBrowser(both).getEnumeration(),
                        () -> extensions.seek(both).toBeginning(),
                        () -> extensions.find(scheduled),
                        () -> extensions.schedule().cancelAll(Schedule.Filter.ALL, false));
                for (ThrowingCallable call : calls)
                    assertThatThrownBy(call).hasMessageContaining("shard '" + lost + "'");
                assertThat(extensions.schedule().move(scheduled, Instant.now().plusSeconds(7200)))
                        .isEqualTo(Schedule.Answer.MOVED);
            }

            void acknowledges(String key) throws JMSException {
                try (MessageConsumer consumer = session.createConsumer(both)) {
                    send(session, both, key);
                    assertReceives(consumer, key);
                    session.recover();
                    assertReceives(consumer, key).acknowledge();
                    assertThat(consumer.receiveNoWait()).isNull();
                }
            }

            void commitsAndRollsBack(String key) throws Exception {
                try (MessageConsumer consumer = transacted.createConsumer(both)) {
                    inTransaction(true, () -> send(transacted, both, key));
                    inTransaction(false, () -> assertReceives(consumer, key));
                    inTransaction(true, () -> assertReceives(consumer, key));
                }
            }

            private void inTransaction(boolean commits, Callable<Message> work) throws Exception {
                if (!isXa) {
                    work.call();
                    if (commits) transacted.commit();
                    else transacted.rollback();
                    return;
                }
                XAResource resource = ((XASession) transacted).getXAResource();
                Xid xid = new XaFixture.TestXid(id.getBytes(StandardCharsets.UTF_8), new byte[] {(byte) ++branches});
                resource.start(xid, XAResource.TMNOFLAGS);
                work.call();
                resource.end(xid, XAResource.TMSUCCESS);
                boolean isOnePhase = branches % 3 == 1;
                if (!isOnePhase) resource.prepare(xid);
                if (commits) resource.commit(xid, isOnePhase);
                else resource.rollback(xid);
            }

            private void sendsAsynchronouslyToAListener() throws Exception {
                BlockingQueue<Object> events = new LinkedBlockingQueue<>();
                try (Session listening = connection.createSession(Session.DUPS_OK_ACKNOWLEDGE);
                        MessageProducer producer = session.createProducer(both)) {
                    listening.createConsumer(both).setMessageListener(events::add);
                    producer.send(session.createMessage(), DeliveryMode.NON_PERSISTENT, 4, 0);
                    producer.send(session.createMessage(), new CompletionListener() {
                        @Override
                        public void onCompletion(Message message) {
                            events.add(message);
                        }

                        @Override
                        public void onException(Message message, Exception failure) {
                            events.add(failure);
                        }
                    });
                    for (int i = 0; i < 3; i++)
                        assertThat(events.poll(WAIT_MILLIS, TimeUnit.MILLISECONDS))
                                .isInstanceOf(Message.class);
                }
            }

            private void subscribes() throws JMSException {
                TemporaryQueue temporary = session.createTemporaryQueue();
                List<MessageConsumer> consumers = List.of(
                        session.createConsumer(temporary),
                        session.createConsumer(topic),
                        session.createSharedConsumer(topic, "shared-" + id));
                send(session, temporary, keyUp);
                send(session, topic, keyUp);
                for (MessageConsumer consumer : consumers) {
                    assertReceives(consumer, keyUp).acknowledge();
                    consumer.close();
                }
                temporary.delete();
                if (lost.equals("main")) return;
                session.createSharedDurableConsumer(new LarchTopic("up." + id), "new-" + id)
                        .close();
                session.unsubscribe("new-" + id);
            }

            private void usesTheExtensions() throws JMSException {
                LarchExtensions extensions = LarchExtensions.of(session);
                extensions.send(up, List.of(session.createTextMessage("batch")));
                try (QueueBrowser browser = session.createBrowser(up)) {
                    assertThat(browser.getEnumeration().hasMoreElements()).isTrue();
                }
                try (MessageConsumer consumer = session.createConsumer(up)) {
                    assertReceives(consumer, "batch").acknowledge();
                }
                assertThat(extensions.seek(up).toBeginning().messages()).isOne();

                String scheduled = schedule();
                FindResult found = extensions.findOnReachableShards(scheduled);
                assertThat(found.messages()).hasSize(1);
                assertThat(found.missingShards()).containsExactly(lost);
                Schedule schedule = extensions.schedule();
                Schedule.PartialPage page = schedule.listOnReachableShards(Schedule.Filter.ALL, "");
                assertThat(page.messages())
                        .extracting(Schedule.Waiting::messageId)
                        .contains(scheduled);
                assertThat(page.missingShards()).containsExactly(lost);
                var filter = new Schedule.Filter(up.toString(), null, null);
                int waiting = schedule.list(filter, "").messages().size();
                assertThat(schedule.cancel(scheduled)).isEqualTo(Schedule.Answer.CANCELLED);
                assertThat(schedule.cancelAll(filter, false)).isEqualTo(waiting - 1);
            }

            private String schedule() throws JMSException {
                Message message = session.createMessage();
                try (MessageProducer producer = session.createProducer(up)) {
                    producer.setDeliveryDelay(3_600_000);
                    producer.send(message);
                }
                return message.getJMSMessageID();
            }

            private Message send(Session in, Destination to, String key) throws JMSException {
                Message message = in.createTextMessage(key);
                message.setStringProperty("JMSXGroupID", key);
                try (MessageProducer producer = in.createProducer(to)) {
                    producer.send(message);
                }
                return message;
            }

            Message assertReceives(MessageConsumer consumer, String text) throws JMSException {
                Message message = consumer.receive(WAIT_MILLIS);
                assertThat(message.getBody(String.class)).isEqualTo(text);
                return message;
            }

            @Override
            public void close() throws JMSException {
                connection.close();
            }

            @Override
            public String toString() {
                return isXa ? "XA " + url : url;
            }
        }
    }
}
