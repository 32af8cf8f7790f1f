package org.larchmq.jms.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.checker.waiting.Await;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.message.ByteReader;
import org.larchmq.wire.FrameType;
import org.slf4j.LoggerFactory;

/** The client warns when it drops a delay or a dead letter that was requested with {@code onReturn}. */
@NullMarked
@Timeout(20)
class DroppedReturnRequestsTest {
    private final FakeBroker broker = new FakeBroker();
    private final Logger log = (Logger) LoggerFactory.getLogger("org.larchmq.jms");
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().startsWith("LMQ627")) warnings.add(event.getFormattedMessage());
        }
    };

    private record Branch(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier) implements Xid {}

    DroppedReturnRequestsTest() throws IOException {}

    @BeforeEach
    void start() {
        broker.start();
        appender.start();
        log.addAppender(appender);
    }

    @AfterEach
    void stop() throws IOException {
        log.detachAppender(appender);
        broker.close();
    }

    private Connection connect(boolean failsOver) throws Exception {
        Connection connection =
                new LarchConnectionFactory(failsOver ? broker.failoverUri("") : broker.uri("")).createConnection();
        connection.start();
        return connection;
    }

    private MessageConsumer consumerWithOneMessage(Session session) throws Exception {
        MessageConsumer consumer = session.createConsumer(session.createQueue("orders"));
        ByteReader creation = broker.expect(FrameType.CREATE_CONSUMER).body();
        creation.getInt();
        broker.deliver(creation.getInt(), 1, 1, Encoded.text("order"));
        return consumer;
    }

    private static void loseConnection(Session session) {
        SessionCore core = ((LarchSession) session).core();
        core.transport().fail(new IOException("cut by the test"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void requestsAfterTheLossAreLoggedOnce(boolean failsOver) throws Exception {
        try (Connection connection = connect(failsOver)) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            Message message = consumerWithOneMessage(session).receive(10_000);
            loseConnection(session);

            LarchMessages.onReturn(message).cause(new IOException("frameworks record this for every failure"));
            assertThat(warnings).isEmpty();
            LarchMessages.onReturn(message).retryAfter(Duration.ofMinutes(1)).deadLetter("malformed");

            assertThat(warnings).singleElement().asString().contains("orders", "connection was lost");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequestBeforeTheLossIsLogged(boolean failsOver) throws Exception {
        try (Connection connection = connect(failsOver)) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            LarchMessages.onReturn(consumerWithOneMessage(session).receive(10_000))
                    .deadLetter("malformed");
            assertThat(warnings).isEmpty();

            loseConnection(session);

            Await.until("the warning is logged", () -> warnings.size() == 1);
        }
    }

    @Test
    void aRequestOfARunningListenerIsLogged() throws Exception {
        CountDownLatch requested = new CountDownLatch(1);
        CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
        try (Connection connection = connect(true)) {
            Session session = connection.createSession();
            consumerWithOneMessage(session).setMessageListener(message -> {
                LarchMessages.onReturn(message).deadLetter("malformed");
                requested.countDown();
                mayReturn.join();
            });
            requested.await();
            try {
                loseConnection(session);

                Await.until("the warning is logged", () -> warnings.size() == 1);
            } finally {
                mayReturn.complete(true);
            }
        }
    }

    @Test
    void aRequestForAnAcknowledgedMessageIsNotLogged() throws Exception {
        try (Connection connection = connect(true)) {
            Session session = connection.createSession();
            LarchMessages.onReturn(consumerWithOneMessage(session).receive(10_000))
                    .deadLetter("malformed");

            loseConnection(session);
            ((LarchSession) session).core().parts().inbox().detachIfLost();

            assertThat(warnings).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"7, before, true", "7, after, true", "7, before a failure, false", "8, before, false", "8, after, false"
    })
    void aRequestForABranchIsLoggedIfTheBrokerIsTooOld(int version, String whenAsked, boolean isLogged)
            throws Exception {
        broker.speaks(version)
                .answers(FrameType.XA_START)
                .answers(FrameType.XA_END)
                .answers(FrameType.XA_ROLLBACK);
        if (whenAsked.equals("after")) broker.answers(FrameType.RETURN);
        try (XAConnection connection = new LarchXAConnectionFactory(broker.uri("")).createXAConnection()) {
            connection.start();
            XASession session = connection.createXASession();
            Xid xid = new Branch(1, new byte[] {1}, new byte[] {1});
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            Message message = consumerWithOneMessage(session).receive(10_000);

            if (whenAsked.startsWith("before")) LarchMessages.onReturn(message).deadLetter("malformed");
            session.getXAResource().end(xid, whenAsked.endsWith("failure") ? XAResource.TMFAIL : XAResource.TMSUCCESS);
            if (whenAsked.equals("after")) LarchMessages.onReturn(message).deadLetter("malformed");
            session.getXAResource().rollback(xid);

            assertThat(warnings).hasSize(isLogged ? 1 : 0).allMatch(line -> line.contains("upgrade the broker"));
        }
    }

    @Test
    void aRequestIsLoggedIfTheConnectionIsLostDuringTheRollback() throws Exception {
        try (Connection connection = connect(true)) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            LarchMessages.onReturn(consumerWithOneMessage(session).receive(10_000))
                    .deadLetter("malformed");
            broker.leavesUnanswered(FrameType.DRAIN);
            var rollback = new FutureTask<>(() -> {
                session.rollback();
                return true;
            });
            Thread.ofPlatform().start(rollback);

            broker.expect(FrameType.RETURN_SAYING);
            broker.answers(FrameType.DRAIN).dropConnection();
            rollback.get();

            assertThat(warnings).singleElement().asString().contains("connection was lost");
        }
    }

    @ParameterizedTest
    @CsvSource({"before, open", "after, open", "before, prepared", "before, committed", "after, rolled back"})
    void aRequestForABranchIsLoggedIfTheConnectionIsLostBeforeItCompletes(String whenAsked, String state)
            throws Exception {
        broker.answers(FrameType.XA_START)
                .answers(FrameType.XA_END)
                .answers(FrameType.XA_PREPARE)
                .answers(FrameType.XA_COMMIT)
                .answers(FrameType.XA_ROLLBACK);
        if (whenAsked.equals("after")) broker.answers(FrameType.RETURN);
        try (XAConnection connection = new LarchXAConnectionFactory(broker.uri("")).createXAConnection()) {
            connection.start();
            XASession session = connection.createXASession();
            XAResource resource = session.getXAResource();
            Xid xid = new Branch(1, new byte[] {1}, new byte[] {1});
            resource.start(xid, XAResource.TMNOFLAGS);
            Message message = consumerWithOneMessage(session).receive(10_000);
            if (whenAsked.equals("before")) LarchMessages.onReturn(message).deadLetter("malformed");
            resource.end(xid, XAResource.TMSUCCESS);
            if (whenAsked.equals("after")) LarchMessages.onReturn(message).deadLetter("malformed");
            if (state.equals("prepared")) resource.prepare(xid);
            if (state.equals("committed")) resource.commit(xid, true);
            if (state.equals("rolled back")) resource.rollback(xid);
            CountDownLatch lost = new CountDownLatch(1);
            connection.setExceptionListener(failure -> lost.countDown());

            broker.dropConnection();
            lost.await();

            assertThat(warnings).hasSize(state.equals("open") || state.equals("prepared") ? 1 : 0);
        }
    }

    @Test
    void aRequestOfASubscriberWithoutAcknowledgementsIsLogged() throws Exception {
        try (Connection connection = connect(false)) {
            Session session = connection.createSession();
            MessageConsumer consumer = session.createConsumer(session.createTopic("prices"));
            ByteReader creation = broker.expect(FrameType.CREATE_CONSUMER).body();
            creation.getInt();
            broker.deliver(creation.getInt(), 1, 1, Encoded.text("price"));

            LarchMessages.onReturn(consumer.receive(10_000)).deadLetter("malformed");

            assertThat(warnings).singleElement().asString().contains("prices", "durable");
        }
    }
}
