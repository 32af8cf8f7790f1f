package org.larchmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;
import jakarta.jms.Queue;
import jakarta.jms.ServerSession;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.jms.LarchConnectionFactory;

/** Idle consumers get the messages that a competing consumer has only prefetched. */
@Timeout(60)
@Tag("slow")
class IdleConsumersTest {
    private final EmbeddedLarchMQ broker = EmbeddedLarchMQ.inMemory();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Connection> connections = new ArrayList<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final Map<String, List<Integer>> handledByGroup = new ConcurrentHashMap<>();

    enum Kind {
        LISTENER,
        DUPS_OK_LISTENER,
        CLIENT_ACK_LISTENER,
        TRANSACTED_LISTENER,
        SELECTOR_LISTENER,
        NO_PREFETCH_LISTENER,
        SHARED_SUBSCRIBER,
        RECEIVER,
        POLLER,
        CONNECTION_CONSUMER
    }

    @AfterEach
    void stop() throws JMSException {
        release.complete(null);
        for (Connection connection : connections) connection.close();
        threads.shutdownNow();
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({"LISTENER, 0", "LISTENER, 8", "TRANSACTED_LISTENER, 20", "SHARED_SUBSCRIBER, 20", "RECEIVER, 20"})
    void fourConsumersShareABacklog(Kind kind, int groups) throws Exception {
        send(kind, 200, groups);
        var shares = new AtomicIntegerArray(4);
        var done = new CountDownLatch(200);
        var allHaveWork = new CountDownLatch(4);
        for (int i = 0; i < 4; i++) {
            int worker = i;
            start(kind, message -> {
                if (shares.incrementAndGet(worker) == 1) allHaveWork.countDown();
                unchecked(() -> allHaveWork.await(30, TimeUnit.SECONDS)); // a slow start must not decide the shares
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                done.countDown();
            });
        }
        done.await();
        for (int i = 0; i < 4; i++) assertThat(shares.get(i)).as("%s", shares).isGreaterThanOrEqualTo(20);
        assertGroupsHandled(kind, groups, 200);
    }

    @ParameterizedTest
    @EnumSource
    void stuckConsumerKeepsOnlyTheGroupItWorksOn(Kind kind) throws Exception {
        send(kind, 40, 8);
        var all = new CountDownLatch(40);
        startStuck(kind, message -> all.countDown());
        var otherGroups = new CountDownLatch(35);
        start(kind, message -> {
            otherGroups.countDown();
            all.countDown();
        });
        otherGroups.await();
        release.complete(null);
        all.await();
        assertGroupsHandled(kind, 8, 40);
    }

    private void assertGroupsHandled(Kind kind, int groups, int messages) {
        assertThat(handledByGroup.values())
                .hasSize(groups)
                .allSatisfy(group -> assertThat(group).hasSize(messages / groups));
        // receive() acknowledges before the work, so the broker cannot hold the group for it
        if (kind == Kind.RECEIVER || kind == Kind.POLLER) return;
        assertThat(handledByGroup.values())
                .allSatisfy(group -> assertThat(group).isSorted());
    }

    @Test
    void listenerGetsMessagesAgainAfterItsWholeBufferWasRecalled() throws Exception {
        send(Kind.LISTENER, 40, 0);
        var own = new CountDownLatch(11);
        startStuck(Kind.LISTENER, message -> own.countDown());
        var recalled = new CountDownLatch(39);
        start(Kind.LISTENER, message -> recalled.countDown());
        recalled.await();
        connections.get(1).close();
        release.complete(null);
        send(Kind.LISTENER, 10, 0);
        assertThat(own.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void steadyTrafficDoesNotHideAStuckConsumer() throws Exception {
        send(Kind.LISTENER, 2, 2);
        startStuck(Kind.LISTENER, message -> {});
        try (JMSContext context = broker.connectionFactory().createContext()) {
            start(Kind.LISTENER, message -> {});
            while (handledByGroup.size() < 2) {
                context.createProducer().send(context.createQueue("jobs"), "more");
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
                assertThat(Thread.interrupted()).isFalse();
            }
        }
        assertThat(handledByGroup.get("g1")).containsExactly(1);
    }

    private void send(Kind kind, int messages, int groups) {
        try (JMSContext context = broker.connectionFactory().createContext(JMSContext.SESSION_TRANSACTED)) {
            Topic topic = context.createTopic("jobs");
            if (kind == Kind.SHARED_SUBSCRIBER)
                context.createSharedDurableConsumer(topic, "workers").close();
            for (int i = 0; i < messages; i++) {
                JMSProducer producer = context.createProducer().setProperty("n", i);
                if (groups > 0) producer.setProperty("JMSXGroupID", "g" + i % groups);
                producer.send(kind == Kind.SHARED_SUBSCRIBER ? topic : context.createQueue("jobs"), "job");
            }
            context.commit();
        }
    }

    private void startStuck(Kind kind, MessageListener afterRelease) throws Exception {
        var entered = new CountDownLatch(1);
        start(kind, message -> {
            entered.countDown();
            release.join();
            afterRelease.onMessage(message);
        });
        entered.await();
    }

    private void start(Kind kind, MessageListener work) throws JMSException {
        String options = kind == Kind.NO_PREFETCH_LISTENER && !connections.isEmpty() ? "?prefetch=0" : "";
        Connection connection = new LarchConnectionFactory(broker.uri() + options).createConnection();
        connections.add(connection);
        Session session = connection.createSession(
                switch (kind) {
                    case DUPS_OK_LISTENER -> Session.DUPS_OK_ACKNOWLEDGE;
                    case CLIENT_ACK_LISTENER -> Session.CLIENT_ACKNOWLEDGE;
                    case TRANSACTED_LISTENER -> Session.SESSION_TRANSACTED;
                    default -> Session.AUTO_ACKNOWLEDGE;
                });
        MessageListener listener = message -> unchecked(() -> {
            String group = message.getStringProperty("JMSXGroupID");
            if (group != null) {
                handledByGroup
                        .computeIfAbsent(group, unused -> new CopyOnWriteArrayList<>())
                        .add(message.getIntProperty("n"));
            }
            work.onMessage(message);
            if (session.getTransacted()) session.commit();
            else message.acknowledge();
            return null;
        });
        Queue queue = session.createQueue("jobs");
        switch (kind) {
            case SHARED_SUBSCRIBER ->
                session.createSharedDurableConsumer(session.createTopic("jobs"), "workers")
                        .setMessageListener(listener);
            case SELECTOR_LISTENER -> session.createConsumer(queue, "n >= 0").setMessageListener(listener);
            case RECEIVER, POLLER -> receive(session.createConsumer(queue), kind == Kind.POLLER ? 1 : 0, listener);
            case CONNECTION_CONSUMER -> {
                session.setMessageListener(listener);
                connection.createConnectionConsumer(queue, null, poolOf(session), 1);
            }
            default -> session.createConsumer(queue).setMessageListener(listener);
        }
        connection.start();
    }

    /** Receives until the closed consumer throws. */
    private void receive(MessageConsumer consumer, long timeoutMillis, MessageListener listener) {
        threads.submit(() -> {
            while (true) {
                Message message = consumer.receive(timeoutMillis);
                if (message != null) listener.onMessage(message);
            }
        });
    }

    private ServerSessionPool poolOf(Session session) {
        var free = new LinkedBlockingQueue<ServerSession>();
        free.add(new ServerSession() {
            @Override
            public Session getSession() {
                return session;
            }

            @Override
            public void start() {
                threads.execute(() -> {
                    session.run();
                    free.add(this);
                });
            }
        });
        return () -> unchecked(free::take);
    }

    private static <T> T unchecked(Callable<T> action) {
        try {
            return action.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
