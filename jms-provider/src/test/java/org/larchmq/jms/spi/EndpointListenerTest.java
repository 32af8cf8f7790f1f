package org.larchmq.jms.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.ConnectionConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.ServerSession;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.larchmq.broker.Broker;
import org.larchmq.broker.TestSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.LarchXAConnectionFactory;

/** Endpoints that process messages in distributed transactions, as a resource adapter runs them. */
@Timeout(60)
class EndpointListenerTest {
    private static final int SECONDS = 20;

    private final AtomicInteger branches = new AtomicInteger();
    private final ExecutorService server = Executors.newCachedThreadPool();
    private Broker broker;
    private XAConnection connection;
    private JMSContext other;

    private record TestXid(int number) implements Xid {
        @Override
        public int getFormatId() {
            return 4712;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return new byte[] {(byte) (number >> 8), (byte) number};
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }

    @BeforeEach
    void start() throws Exception {
        broker = TestSettings.startInMemory();
        String uri = "tcp://localhost:" + broker.port();
        LarchXAConnectionFactory factory = new LarchXAConnectionFactory(uri);
        factory.setPrefetch(4);
        connection = factory.createXAConnection();
        connection.start();
        other = new LarchConnectionFactory(uri).createContext();
    }

    @AfterEach
    void stop() throws Exception {
        connection.close();
        other.close();
        server.shutdownNow();
        broker.close();
    }

    /** What an application does with a message. */
    private interface Bean {
        void on(Message message, Session session) throws Exception;
    }

    /** An endpoint whose every delivery is a transaction, which fails if the bean throws. */
    private class Endpoint implements EndpointListener {
        private final XASession session;
        private final Bean bean;
        private Xid branch;

        Endpoint(XASession session, Bean bean) {
            this.session = session;
            this.bean = bean;
        }

        @Override
        public void beforeDelivery() throws Exception {
            branch = new TestXid(branches.incrementAndGet());
            session.getXAResource().start(branch, XAResource.TMNOFLAGS);
        }

        @Override
        public void onMessage(Message message) {
            try {
                boolean done = isDone(message);
                XAResource resource = session.getXAResource();
                resource.end(branch, done ? XAResource.TMSUCCESS : XAResource.TMFAIL);
                if (done && resource.prepare(branch) == XAResource.XA_OK) resource.commit(branch, false);
                if (!done) resource.rollback(branch);
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }

        private boolean isDone(Message message) {
            try {
                bean.on(message, session);
                return true;
            } catch (Exception e) {
                return false;
            }
        }
    }

    /** The sessions of a server, each with an endpoint. */
    private static final class Pool implements ServerSessionPool {
        private final BlockingQueue<ServerSession> free = new LinkedBlockingQueue<>();

        @Override
        public ServerSession getServerSession() throws JMSException {
            try {
                return free.take();
            } catch (InterruptedException e) {
                throw new JMSException("interrupted");
            }
        }
    }

    private void add(Pool pool, Session session, EndpointListener endpoint) throws JMSException {
        session.setMessageListener(endpoint);
        pool.free.add(new ServerSession() {
            @Override
            public Session getSession() {
                return session;
            }

            @Override
            public void start() {
                server.execute(() -> {
                    session.run();
                    pool.free.add(this);
                });
            }
        });
    }

    private void send(Queue queue, int count) {
        for (int i = 0; i < count; i++) other.createProducer().send(queue, "m" + i);
    }

    private List<String> remaining(Queue queue) throws JMSException {
        List<String> texts = new ArrayList<>();
        try (Session session = connection.createSession();
                MessageConsumer consumer = session.createConsumer(queue)) {
            for (Message m = consumer.receiveNoWait(); m != null; m = consumer.receiveNoWait()) {
                texts.add(m.getBody(String.class));
            }
        }
        return texts;
    }

    private static String[] texts(int count) {
        return IntStream.range(0, count).mapToObj(i -> "m" + i).toArray(String[]::new);
    }

    @Test
    void eachMessageIsPartOfTheBranchBegunBeforeIt() throws Exception {
        Queue in = other.createQueue("in");
        Queue out = other.createQueue("out");
        Pool pool = new Pool();
        for (int i = 0; i < 2; i++) {
            XASession session = connection.createXASession();
            AtomicInteger calls = new AtomicInteger();
            add(pool, session, new Endpoint(session, (message, of) -> {
                of.createProducer(out).send(of.createTextMessage(message.getBody(String.class)));
                if (calls.incrementAndGet() % 5 == 0) throw new IllegalStateException("every fifth is rolled back");
            }));
        }
        ConnectionConsumer consumer = connection.createConnectionConsumer(in, null, pool, 3);
        send(in, 40);

        List<String> forwarded = new ArrayList<>();
        try (var results = other.createConsumer(out)) {
            for (int i = 0; i < 40; i++) forwarded.add(results.receiveBody(String.class, SECONDS * 1000));
            assertThat(forwarded).containsExactlyInAnyOrder(texts(40));
            consumer.close();
            assertThat(results.receiveNoWait()).isNull();
        }
        assertThat(remaining(in)).isEmpty();
    }

    @Test
    void aMessageThatNoEndpointTakesGoesBackWithoutAnAttempt() throws Exception {
        Queue in = other.createQueue("in");
        BlockingQueue<Integer> deliveryCounts = new LinkedBlockingQueue<>();
        AtomicInteger refusals = new AtomicInteger();
        Pool pool = new Pool();
        XASession session = connection.createXASession();
        add(
                pool,
                session,
                new Endpoint(
                        session, (message, of) -> deliveryCounts.add(message.getIntProperty("JMSXDeliveryCount"))) {
                    @Override
                    public void beforeDelivery() throws Exception {
                        if (refusals.incrementAndGet() <= 3) throw new IllegalStateException("the server is not ready");
                        super.beforeDelivery();
                    }
                });
        connection.createConnectionConsumer(in, null, pool, 2);
        send(in, 2);

        for (int i = 0; i < 2; i++)
            assertThat(deliveryCounts.poll(SECONDS, TimeUnit.SECONDS)).isEqualTo(1);
        assertThat(refusals).hasValue(5);
    }

    @Test
    void deactivationWaitsForTheEndpointAndLosesNothing() throws Exception {
        Queue in = other.createQueue("in");
        CountDownLatch working = new CountDownLatch(1);
        List<String> processed = new ArrayList<>();
        Pool pool = new Pool();
        XASession session = connection.createXASession();
        add(pool, session, new Endpoint(session, (message, of) -> {
            working.countDown();
            processed.add(message.getBody(String.class));
        }));
        ConnectionConsumer consumer = connection.createConnectionConsumer(in, null, pool, 5);
        send(in, 50);
        assertThat(working.await(SECONDS, TimeUnit.SECONDS)).isTrue();
        consumer.close();
        session.close();

        List<String> all = new ArrayList<>(processed);
        all.addAll(remaining(in));
        assertThat(all).containsExactlyInAnyOrder(texts(50));
    }

    @Test
    void aConsumerTakesNoEndpointListener() throws Exception {
        XASession session = connection.createXASession();
        MessageConsumer consumer = session.createConsumer(session.createQueue("in"));
        assertThatThrownBy(() -> consumer.setMessageListener(new Endpoint(session, (message, of) -> {})))
                .isInstanceOf(JMSException.class)
                .hasMessageContaining("set on a server session");
    }
}
